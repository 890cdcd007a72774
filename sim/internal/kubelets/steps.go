package kubelets

import (
	"math"
	"time"
)

// A Step is a point within a container run at which its work changes, although its status does not.
type Step struct {
	Namespace, Pod, Container string
	// At is the virtual time of the point. The run may be stopped before then.
	At time.Duration
}

// maxAnnouncedSaves is about how many checkpoints of one run are announced. They are evenly spread.
const maxAnnouncedSaves = 2000

// announceSteps calls OnStep for the end of the step that begins now, if the run has several steps.
// For a run with checkpoints, it calls OnStep just before and at the end of each save.
func (c *container) announceSteps() {
	onStep := c.worker.kubelets.OnStep
	if onStep == nil {
		return
	}
	now := c.loop().Elapsed()
	length := min(max(0, c.outcome.After), math.MaxInt64-now)
	announce := func(after time.Duration) {
		onStep(Step{Namespace: c.attempt.Namespace, Pod: c.attempt.Pod, Container: c.attempt.Container, At: now + after})
	}
	if c.outcome.Next != nil || c.steps > 1 {
		announce(length)
	}
	if c.outcome.Checkpoint <= 0 {
		return
	}
	cycle := c.progress.cycle
	lead := min(time.Second, cycle/2) // how long before the end of a save it is announced
	if c.outcome.Saving > 0 {
		lead = min(lead, c.outcome.Saving/2)
	}
	saves := (length - 1) / cycle
	stride := saves/maxAnnouncedSaves + 1
	for n := time.Duration(1); n <= saves; n += stride {
		announce(n*cycle - lead)
		announce(n * cycle)
	}
}
