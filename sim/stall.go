package sim

import (
	"fmt"
	"time"

	"github.com/jobsim/jobsim/internal/k8s/field"
)

// A Job controller without a back-off replaces a failed pod at once. If the pods also take no
// time, the Job loops without virtual time advancing, so no deadline or time bound ever ends it.

// A Job has stalled once it has created stallPods pods, plus stallPodsPerSlot for each pod that it
// may run in parallel, at one instant and without completing or giving up any work.
const (
	stallPods        = 10_000
	stallPodsPerSlot = 10
)

// podBurst counts the pods that a Job has created since time advanced or the Job made progress.
type podBurst struct {
	since progressMark
	pods  int64
}

// progressMark changes whenever time advances or a Job gets closer to its end.
type progressMark struct {
	at            time.Duration
	succeeded     int32
	failedIndexes string
}

// noteNewPod counts a new pod of the Job, and sets c.stalled if the Job has stalled.
func (c *Cluster) noteNewPod(r *jobRow) {
	j, burst := r.get(), &r.derived.burst
	mark := progressMark{at: c.now, succeeded: j.Status.Succeeded}
	if j.Status.FailedIndexes != nil {
		mark.failedIndexes = *j.Status.FailedIndexes
	}
	if mark != burst.since {
		*burst = podBurst{since: mark}
	}
	if burst.pods++; burst.pods <= stallPods {
		return
	}
	slots := field.ValueOr(j.Spec.Parallelism, 1)
	slots = min(slots, field.ValueOr(j.Spec.Completions, slots))
	if burst.pods >= stallPods+stallPodsPerSlot*int64(slots) {
		c.stalled = r
	}
}

// stallBound returns the error for c.stalled, and resets the count so that the caller can fix the
// cause and run again.
func (c *Cluster) stallBound() error {
	j, burst := c.stalled.get(), c.stalled.derived.burst
	c.stalled.derived.burst, c.stalled = podBurst{}, nil
	return c.bounded(StallBound, fmt.Sprintf("%d pods of job %s/%s at one instant", burst.pods, j.Namespace, j.Name))
}
