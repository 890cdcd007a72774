package jobcontroller

import (
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// expectations holds the controller's writes for a Job that its cache does not show yet. A cache
// without a lag shows every write immediately.
type expectations struct {
	// creations and deletions count the pod changes that the controller has requested but not yet
	// seen; since is the time of the request. Every observed creation or deletion is subtracted, even
	// an unexpected one (upstream: ControllerExpectations).
	creations, deletions int
	since                time.Duration
	// releasing holds the pods whose tracking finalizer was removed (upstream:
	// uidTrackingExpectations).
	releasing map[jobsim.UID]bool
	// finished is set if the Job was marked Complete or Failed (upstream: finishedJobExpectations).
	finished bool
}

// expectationsTimeout is the time after which expected creations and deletions expire (upstream:
// ExpectationsTimeout).
const expectationsTimeout = 5 * time.Minute

// begin forgets the creations and deletions of earlier syncs (upstream: SetExpectations).
func (e *expectations) begin(now time.Duration) { e.creations, e.deletions, e.since = 0, 0, now }

// pods returns the number of creations and deletions that are still expected (upstream:
// SatisfiedExpectations).
func (e *expectations) pods(now time.Duration) int {
	if now-e.since > expectationsTimeout {
		return 0
	}
	return max(0, e.creations) + max(0, e.deletions)
}

// release records that the removal of a pod's tracking finalizer is expected.
func (e *expectations) release(uid jobsim.UID) { field.Put(&e.releasing, uid, true) }

// observe clears the expectations that a change of one of the Job's pods fulfills (upstream:
// addPod, updatePod, deletePod).
func (e *expectations) observe(change store.Change[pod.Pod]) {
	p := change.Row.Get()
	switch {
	case change.Type == store.Deleted || p.DeletionTimestamp != nil:
		e.deletions--
	case change.Type == store.Added:
		e.creations--
	}
	if len(e.releasing) > 0 && (change.Type == store.Deleted || !p.HasFinalizer(job.TrackingFinalizer)) {
		delete(e.releasing, p.UID)
	}
}
