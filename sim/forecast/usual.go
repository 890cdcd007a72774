package forecast

import (
	"slices"
	"time"

	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/diagnosis"
	"github.com/jobsim/jobsim/sim/learn"
	"github.com/jobsim/jobsim/sim/workload"
)

// This file learns how containers usually end, from the past runs in the export.

// maxExitCode is the largest exit code that a simulated container can have.
const maxExitCode = 255

// usualRuns returns the typical outcome of each container in the pods, by name. mixed is true if a
// container has both succeeded and failed.
func usualRuns(pods []*pod.Pod) (usual map[string]workload.Outcome, mixed bool) {
	usual = map[string]workload.Outcome{}
	for _, r := range learn.From(pods).Rules {
		if r.IsSidecar { // the kubelet stops a sidecar, so its exit says nothing about the Job
			continue
		}
		if 0 < r.Failures && r.Failures < r.Runs {
			mixed = true
		}
		if o, ok := typicalOutcome(r); ok {
			usual[r.Container] = o
		}
	}
	return usual, mixed
}

// typicalOutcome returns a container's most frequent exit code, with the median run time for that
// code. ok is false if no run of the container has ended.
func typicalOutcome(r learn.Rule) (o workload.Outcome, ok bool) {
	var mostFrequent learn.End
	for _, stretch := range r.Stretches {
		for _, end := range stretch.Ends {
			if len(end.Times) >= len(mostFrequent.Times) {
				mostFrequent = end
				ok = true
			}
		}
	}
	if !ok {
		return o, false
	}
	code := mostFrequent.ExitCode
	if code < 0 || code > maxExitCode { // Windows has such exit codes
		code = maxExitCode
	}
	median := mostFrequent.Quantile(50).Value
	return workload.Outcome{ExitCode: code, Reason: mostFrequent.Reason, After: median}, true
}

// learnFromOwnPods sets j.usual and j.mixed from the past runs in the Job's pods.
func (j *exportedJob) learnFromOwnPods() {
	j.usual = map[int]map[string]workload.Outcome{}
	j.usual[wholeJob], j.mixed = usualRuns(j.pods)

	var succeeded []*pod.Pod // one pod for each index that has succeeded
	failing := 0             // counts the indexes that have only failed
	for index, pods := range podsByIndex(j.pods) {
		j.usual[index], _ = usualRuns(pods)
		if i := slices.IndexFunc(pods, hasSucceeded); i >= 0 {
			succeeded = append(succeeded, pods[i])
		} else if len(j.usual[index]) > 0 {
			failing++
		}
	}
	// New indexes do as most indexes have. Each index has one vote, however often it was retried.
	if len(succeeded) > 0 && len(succeeded) >= failing {
		j.usual[wholeJob], _ = usualRuns(succeeded)
	}
	if len(j.usual[wholeJob]) == 0 {
		j.repeatEvictions()
	}
}

func hasSucceeded(p *pod.Pod) bool { return p.Status.Phase == pod.Succeeded }

// hasOwnRuns reports whether the Job's own pods show how the named container usually ends.
func (j *exportedJob) hasOwnRuns(container string) bool {
	_, ok := j.usual[wholeJob][container]
	return ok
}

// repeatEvictions assumes that new pods are evicted too, if at least two pods were, one after the other.
func (j *exportedJob) repeatEvictions() {
	// An eviction is modeled as an exit, which only counts the same without restarts and a podFailurePolicy.
	if j.Spec.PodFailurePolicy != nil || j.Spec.Template.Spec.RestartPolicy != pod.RestartNever {
		return
	}
	var evicted []diagnosis.SavedPod
	for _, p := range j.seen.Pods {
		if wasEvictedAfterStart(p) {
			evicted = append(evicted, p)
		}
	}
	if len(evicted) < 2 {
		return
	}
	first, last := evicted[0].History, evicted[len(evicted)-1].History
	if last.Created.Before(first.Ended) { // one disruption may have ended them all
		return
	}
	ranFor := last.Ended.Sub(last.FirstStart())
	for _, c := range last.Spec.Containers {
		j.usual[wholeJob][c.Name] = workload.Outcome{ExitCode: exitKilled, After: ranFor}
	}
	j.evicted = true
}

// wasEvictedAfterStart reports whether a pod started a container, and then failed because of a disruption.
func wasEvictedAfterStart(p diagnosis.SavedPod) bool {
	if p.Status.Phase != pod.Failed || p.History.FirstStart().IsZero() {
		return false
	}
	return diagnosis.Failure(p.History, p.Pod).IsDisruption()
}

// learnFromEarlierJobs lets each unfinished Job of a CronJob learn from the finished Jobs that the
// CronJob created before it.
func (e *export) learnFromEarlierJobs(now time.Time) {
	finished := map[namespacedName][]*exportedJob{} // by CronJob
	for _, j := range e.jobs {
		cronJob := namespacedName{namespace: j.Namespace, name: j.cronJobName()}
		if cronJob.name == "" {
			continue
		}
		if j.Status.Finished() {
			finished[cronJob] = append(finished[cronJob], j)
		} else if len(finished[cronJob]) > 0 {
			j.learnFrom(finished[cronJob])
			j.checkOutlasted(now)
		}
	}
}

// learnFrom sets j.earlier and j.earlierTook from those finished Jobs that ended as the last one did.
func (j *exportedJob) learnFrom(finished []*exportedJob) {
	last := &finished[len(finished)-1].seen.Job
	var pods []*pod.Pod
	for _, other := range finished {
		if other.seen.Job.Outcome() == last.Outcome() {
			pods = append(pods, other.pods...)
		}
	}
	j.earlier, _ = usualRuns(pods)
	j.earlierTook = last.Over().Sub(last.Created)

	// If the pods are gone, the duration of a Job that needed only one pod is that pod's run time.
	neededOnePod := last.Status.Succeeded == 1 && last.Status.Failed == 0
	if len(pods) == 0 && neededOnePod {
		for _, c := range last.Spec.Template.Spec.Containers {
			j.earlier[c.Name] = workload.Outcome{After: j.earlierTook}
		}
	}
}

// checkOutlasted discards j.earlier and sets j.outlasted if the Job has lasted much longer than the
// last finished Job. It applies only if active pods are missing; checkOverrun covers exported pods.
func (j *exportedJob) checkOutlasted(now time.Time) {
	if j.seen.Missing.Active <= 0 || len(j.earlier) == 0 {
		return
	}
	age := now.Sub(field.ValueOr(j.Status.StartTime, now))
	if muchLonger(age, j.earlierTook) {
		j.earlier = nil
		j.outlasted = true
	}
}

// muchLonger reports whether d exceeds the usual duration by so much that the usual duration predicts nothing.
func muchLonger(d, usual time.Duration) bool { return d > 2*usual+time.Minute }
