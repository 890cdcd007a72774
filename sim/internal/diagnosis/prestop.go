package diagnosis

import (
	"time"

	"github.com/jobsim/jobsim/sim/internal/history"
)

// FinishedInHook reports whether a pod that was being stopped ended before any of its regular containers got SIGTERM,
// because preStop hooks delayed that signal.
func FinishedInHook(h *history.Pod) bool {
	var stop Stop
	stop.At, stop.Grace = h.StopOrdered, h.StopGrace
	if stop.At.IsZero() { // the pod comes from an export
		stop.At, stop.Grace = h.Stopping, h.Grace
	}
	if stop.At.IsZero() {
		return false
	}
	stop.At = stop.At.Truncate(time.Second) // a pod's status has whole seconds
	wasInHook := false
	for i, c := range h.Containers {
		if c.Init || c.Sidecar || len(c.Runs) == 0 {
			continue
		}
		finished := c.Last().Finished
		if signal := stop.At.Add(stop.hookTime(h.Spec.Container(i))); !finished.Before(signal) {
			return false
		}
		wasInHook = wasInHook || !finished.Before(stop.At)
	}
	return wasInHook
}
