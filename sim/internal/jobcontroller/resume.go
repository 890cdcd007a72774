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
		if listed || !p.HasFinalizer(job.TrackingFinalizer) && (p.IsTerminal() || failed > 0) {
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
		n := 1
		for n < len(counted) && counted[n].Status.Latest().Sub(counted[0].Status.Latest()) <= (job.Controller{}).SyncDelay() {
			n++
		}
		o := job.Observation{Now: c.opts.Loop.Now(), Job: &j, Pods: counted[:n], Backoff: record}
		record, counted = job.Controller{}.Plan(o).Findings.Backoff, counted[n:]
	}
	if succeeded == 0 { // without a success, failed pods that no longer exist also count toward the back-off
		record.Failures = max(record.Failures, failed)
	}
	c.jobOf(r).backoff = record
}
