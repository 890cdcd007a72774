package results

import (
	"time"

	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// A Job controller without a back-off replaces a failed pod at once. If the pods also take no
// time, the Job loops without virtual time advancing, so no deadline or time bound ever ends it.
//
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

// A progressMark holds the time and a Job's finished work. It is compared to detect progress.
type progressMark struct {
	at            time.Duration
	succeeded     int32
	failedIndexes string
}

// countBurst counts a Job's new pod, and records a stall if too many were created at one instant.
func (c *Counter) countBurst(r *store.Job) {
	j, burst := r.Get(), &c.jobs.Of(r).burst
	mark := progressMark{c.opts.Loop.Elapsed(), j.Status.Succeeded, field.ValueOr(j.Status.FailedIndexes, "")}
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

// TakeStall returns a Job that has stalled and the number of pods in its burst, or nil if there is
// none. It resets the count, so that the user can fix the cause and continue.
func (c *Counter) TakeStall() (stalled *store.Job, pods int64) {
	if c.stalled == nil {
		return nil, 0
	}
	stalled, c.stalled = c.stalled, nil
	burst := &c.jobs.Of(stalled).burst
	pods, *burst = burst.pods, podBurst{}
	return stalled, pods
}
