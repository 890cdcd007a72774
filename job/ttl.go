package job

import (
	"errors"
	"fmt"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/apitime"
)

// Cleanup is the result of [CleanUp]. It says whether and when to delete a
// finished Job. The zero value means that nothing needs to be done until the
// Job changes.
type Cleanup struct {
	// Delete is true if the Job's TTL has expired. Delete the Job with
	// foreground propagation, so that its pods do not outlive it. Use its UID
	// as a precondition, so that a newer Job with the same name is not deleted.
	Delete bool
	// RequeueAfter is the time left until the TTL expires. If it is 0, check
	// again only when the Job changes.
	RequeueAfter time.Duration
	// Why lists the reasons for deleting or keeping the Job.
	Why []jobsim.Reason
}

// CleanUp decides whether to delete a Job because of its
// ttlSecondsAfterFinished. The TTL starts at the last transition of the
// Complete or Failed condition, and applies regardless of spec.managedBy
// (upstream: processTTL in pkg/controller/ttlafterfinished).
//
// CleanUp returns the zero Cleanup if the Job is unfinished, has no TTL or is
// being deleted. It returns an error if the condition has no transition time.
//
// If j comes from a cache, its TTL may be stale. Before deleting the Job, read
// it from the API server and call CleanUp again.
func CleanUp(now time.Time, j *Job) (Cleanup, error) {
	if j == nil {
		return Cleanup{}, errors.New("job: CleanUp: the Job is nil")
	}
	ttl := j.Spec.TTLSecondsAfterFinished
	finished := j.Status.FinishedCondition()
	if j.DeletionTimestamp != nil || ttl == nil || finished == nil {
		return Cleanup{}, nil
	}
	if finished.LastTransitionTime.IsZero() {
		return Cleanup{}, fmt.Errorf("unable to find the time when the Job %s/%s finished", j.Namespace, j.Name)
	}
	wait := apitime.Seconds(int64(*ttl))
	expires := finished.LastTransitionTime.Add(wait)
	if left := expires.Sub(now); left > 0 {
		why := ruleTTL.Standing("the Job has finished: it is deleted {0s} later", num(wait))
		why.Until = expires
		return Cleanup{RequeueAfter: left, Why: []jobsim.Reason{why}}, nil
	}
	expired := ruleTTL.Reason("the Job has been finished for {0s}: deleting its pods, and then the Job", num(wait))
	return Cleanup{Delete: true, Why: []jobsim.Reason{expired}}, nil
}
