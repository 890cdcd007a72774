package jobcontroller

import (
	"slices"

	"github.com/jobsim/jobsim/backoff"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// Resume rebuilds an imported Job's record of recent pod failures. It replays the pods that the
// Job's status has already counted; the first sync adds the others.
func (c *Controller) Resume(r *store.Job, pods []*pod.Pod) {
	j := *r.Get()
	uncounted := field.ValueOr(j.Status.UncountedTerminatedPods, job.UncountedTerminatedPods{})
	failed := j.Status.Failed + int32(len(uncounted.Failed))
	var counted []*pod.Pod
	for _, p := range pods {
		listed := slices.Contains(uncounted.Failed, p.UID) || slices.Contains(uncounted.Succeeded, p.UID)
		// If the Job has no failures, a terminating pod must have been deleted by the controller,
		// so it does not count.
		mayCount := p.IsTerminal() || failed > 0
		wasReleased := !p.HasFinalizer(job.TrackingFinalizer)
		if listed || (wasReleased && mayCount) {
			tracked := *p
			tracked.Finalizers = []string{job.TrackingFinalizer}
			counted = append(counted, &tracked)
		}
	}
	succeeded := j.Status.Succeeded + int32(len(uncounted.Succeeded))
	j.Status = job.Status{StartTime: j.Status.StartTime}
	slices.SortStableFunc(counted, func(a, b *pod.Pod) int { return a.Status.Latest().Compare(b.Status.Latest()) })
	var record backoff.Record
	for len(counted) > 0 { // replay as one sync the pods that ended within one batching delay
		n := podsInOneSync(counted)
		o := job.Observation{Now: c.opts.Loop.Now(), Job: &j, Pods: counted[:n], Backoff: record}
		record = job.Controller{}.Plan(o).Findings.Backoff
		counted = counted[n:]
	}
	if succeeded == 0 { // without a success, failed pods that no longer exist also count toward the back-off
		record.Failures = max(record.Failures, failed)
	}
	c.jobOf(r).backoff = record
}

// podsInOneSync returns how many of the pods ended within one batching delay of the first. The pods
// must be in order of their ends, and there must be at least one.
func podsInOneSync(pods []*pod.Pod) int {
	first := pods[0].Status.Latest()
	delay := job.Controller{}.SyncDelay()
	n := 1
	for n < len(pods) && pods[n].Status.Latest().Sub(first) <= delay {
		n++
	}
	return n
}
