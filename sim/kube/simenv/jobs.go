package simenv

import (
	"cmp"
	"slices"
	"time"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
)

// A jobRecord follows one Job that Scenario.Run has created. Use it only while the cluster is locked.
type jobRecord struct {
	*job.Job            // the latest version before its deletion
	pods     []*pod.Pod // the pods that exist, until the Job's deletion

	// isDeleted is set once the deletion has begun, and isGone once it is complete.
	isDeleted, isGone bool
	deletedByRun      bool
	removedPods       []*pod.Pod // the latest versions of the pods that were deleted, but not by Run

	// These fields are set when the Job is deleted or when Run returns, whichever comes first.
	outcome  job.ConditionType // job.Complete, job.Failed, or empty if the Job has no outcome
	progress string            // what a Job without an outcome was doing, such as "was suspended"
	result   sim.Result
}

// hasEnded reports whether the Job has finished or is gone.
func (r *jobRecord) hasEnded() bool { return r.isGone || r.Status.Finished() }

// observeJob records the watch event e, which shows the Job as j. byRun says whether Run is deleting something.
func (r *jobRecord) observeJob(c *sim.Cluster, e sim.WatchEvent, j *job.Job, byRun bool) {
	r.isGone = e.Type == sim.Deleted
	switch {
	case r.isDeleted:
	case r.isGone || j.DeletionTimestamp != nil:
		r.isDeleted = true
		r.deletedByRun = byRun
		r.conclude(c)
	default:
		r.Job = j
	}
}

// observePod records the watch event e, which shows a pod of the Job as p. byRun says whether Run is deleting something.
func (r *jobRecord) observePod(e sim.WatchEvent, p *pod.Pod, byRun bool) {
	if r.isDeleted {
		return
	}
	isSamePod := func(other *pod.Pod) bool { return other.UID == p.UID }
	i := slices.IndexFunc(r.pods, isSamePod)
	if i < 0 {
		r.pods = append(r.pods, p)
		return
	}
	isDeleted := e.Type == sim.Deleted || p.DeletionTimestamp != nil
	if removed := slices.IndexFunc(r.removedPods, isSamePod); removed >= 0 {
		r.removedPods[removed] = p // a pod can still succeed while it is being deleted
	} else if isDeleted && r.pods[i].DeletionTimestamp == nil && !byRun {
		r.removedPods = append(r.removedPods, p)
	}
	r.pods[i] = p
	if e.Type == sim.Deleted {
		r.pods = slices.Delete(r.pods, i, i+1)
	}
}

// conclude records the outcome that the Job has now.
func (r *jobRecord) conclude(c *sim.Cluster) {
	r.outcome = cmp.Or(outcomeIn(&r.Status), r.outcomeOfNextSync(c.Now()))
	r.progress = r.describeProgress()
	r.result = c.Result(r.Namespace, r.Name)
	if r.outcome != "" && !r.Status.Finished() {
		r.result.Status = r.outcome
		r.result.Explanation = append(r.result.Explanation, "It is already certain to get the condition "+string(r.outcome)+".")
	} else if r.outcome == "" && r.isDeleted {
		r.result.Status = sim.JobDeleted
	}
}

// outcomeIn returns job.Complete or job.Failed if a Job with that status can only end that way, and otherwise "".
// status may be nil.
func outcomeIn(status *job.Status) job.ConditionType {
	switch {
	case status == nil:
		return ""
	case status.IsTrue(job.Failed) || status.IsTrue(job.FailureTarget):
		return job.Failed
	case status.IsTrue(job.Complete) || status.IsTrue(job.SuccessCriteriaMet):
		return job.Complete
	}
	return ""
}

// outcomeOfNextSync returns the outcome that the Job controller is about to give the Job, or "" if there is none. A
// function that watches the pods knows the outcome before the Job's status shows it.
func (r *jobRecord) outcomeOfNextSync(now time.Time) job.ConditionType {
	observed := job.Observation{Now: now, Job: r.Job}
	for _, p := range r.pods {
		decided := *p
		decided.Status.Phase = decidedPhase(p)
		observed.Pods = append(observed.Pods, &decided)
	}
	decision := job.Controller{}.Reconcile(observed)
	return cmp.Or(outcomeIn(decision.Final), outcomeIn(decision.Outcome.Status))
}

// decidedPhase returns the phase in which p must end, given the containers that have exited. If that is still open, it
// returns the current phase.
func decidedPhase(p *pod.Pod) pod.Phase {
	if p.Status.Phase != pod.Running {
		return p.Status.Phase
	}
	phase := pod.Succeeded
	for _, s := range p.Status.ContainerStatuses {
		exit := s.State.Terminated
		hasFailed := exit != nil && exit.ExitCode != 0
		if hasFailed && p.Spec.RestartPolicy == pod.RestartNever {
			return pod.Failed
		}
		if exit == nil || hasFailed {
			phase = pod.Running
		}
	}
	return phase
}

// describeProgress returns a phrase that says what the unfinished Job is doing.
func (r *jobRecord) describeProgress() string {
	hasPod := func(phase pod.Phase) bool {
		return slices.ContainsFunc(r.pods, func(p *pod.Pod) bool { return p.Status.Phase == phase })
	}
	switch {
	case r.Spec.Suspend != nil && *r.Spec.Suspend:
		return "was suspended"
	case hasPod(pod.Running):
		return "was still running"
	case hasPod(pod.Pending):
		return "was waiting for a pod to start"
	case hasPod(pod.Failed) || r.Status.Failed > 0:
		return "was waiting to retry"
	}
	return "was waiting for a pod"
}
