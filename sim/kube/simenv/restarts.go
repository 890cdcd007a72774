package simenv

import (
	"regexp"
	"slices"
	"sync/atomic"
	"time"

	"github.com/jobsim/jobsim/internal/util/traceback"
)

// planRestarts restarts the operator at the times in m.restarts, until cancel is called. If one restart is impossible, it
// leaves out the later ones. cancel gives a Reconcile of the restarted operator time to end.
func (m *monitor) planRestarts() (cancel func()) {
	canceled := make(chan struct{})
	start := time.Now()
	var hasRestarted atomic.Bool
	go func() { // unlike time.AfterFunc, a goroutine keeps the label that names the case in a stack trace
		for _, at := range m.restarts {
			if !waitForPause(start.Add(at), canceled) {
				return
			}
			m.process.Load().crash()
			hasRestarted.Store(true)
		}
	}()
	return func() {
		close(canceled)
		if hasRestarted.Load() && isReconciling() {
			time.Sleep(quietPeriod)
		}
	}
}

// reconciling matches the stack of a goroutine that is in a Reconcile, or sleeps in a worker that wait.Until has started.
var reconciling = regexp.MustCompile(`(?s)\.Reconcile\(|\ntime\.Sleep\(.*/wait\.BackoffUntil`)

// isReconciling reports whether the operator of the caller's case is blocked in the middle of its work.
func isReconciling() bool {
	waitUntilIdle()
	return slices.ContainsFunc(traceback.InBubble(traceback.CurrentBubbleID()), reconciling.MatchString)
}

// waitForPause waits for a moment soon after from at which the operator is not reconciling, and reports whether it found one.
//
// A restart cannot stop a Reconcile that sleeps. The old Manager would fail to shut down. If the new operator waited for a
// mutex that the Reconcile holds, virtual time would stop. The disruption crash ends a Reconcile by failing its write.
func waitForPause(from time.Time, canceled <-chan struct{}) bool {
	for _, delay := range []time.Duration{0, 5 * time.Second, 20 * time.Second} {
		select {
		case <-time.After(time.Until(from) + delay):
		case <-canceled:
			return false
		}
		if !isReconciling() {
			return true
		}
	}
	return false
}
