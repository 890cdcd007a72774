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

// This file learns how containers usually end, from the past runs in the input.

// maxExitCode is the largest exit code that a simulated container can have.
const maxExitCode = 255

// typicalOutcomes returns the typical outcome of each container in the pods, by name. mixed is true if a
// container has both succeeded and failed.
func typicalOutcomes(pods []*pod.Pod) (usual map[string]workload.Outcome, mixed bool) {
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

// typicalOutcome returns the exit code and the median run time of the largest group of past runs in rule,
// which summarizes one container. Of two equally large groups, the later wins. ok is false if no run has
// ended.
func typicalOutcome(rule learn.Rule) (o workload.Outcome, ok bool) {
	var mostFrequent learn.End
	for _, stretch := range rule.Stretches { // a stretch is a range of attempt numbers
		for _, end := range stretch.Ends { // end groups the runs with the same exit code; Times holds their durations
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
	if code < 0 || code > maxExitCode { // Windows has such exit codes, but a simulated container cannot
		code = maxExitCode
	}
	median := mostFrequent.Quantile(50).Value
	return workload.Outcome{ExitCode: code, Reason: mostFrequent.Reason, After: median}, true
}

// learnFromOwnPods records how each container has usually ended in the Job's pods, for the whole
// Job and for each completion index.
func (j *inputJob) learnFromOwnPods() {
	j.usualOutcomes = map[int]map[string]workload.Outcome{}
	j.usualOutcomes[allIndexes], j.hasMixedOutcomes = typicalOutcomes(j.pods)

	var succeeded []*pod.Pod // one pod for each index that has succeeded
	failing := 0             // counts the indexes that have only failed
	for index, pods := range podsByIndex(j.pods) {
		j.usualOutcomes[index], _ = typicalOutcomes(pods)
		if i := slices.IndexFunc(pods, hasSucceeded); i >= 0 {
			succeeded = append(succeeded, pods[i])
		} else if len(j.usualOutcomes[index]) > 0 {
			failing++
		}
	}
	// An index that has not run yet is predicted from the allIndexes entry. If at least half of the indexes
	// have succeeded, learn that entry from the successes alone, so that many retries of one index do not dominate.
	if len(succeeded) > 0 && len(succeeded) >= failing {
		j.usualOutcomes[allIndexes], _ = typicalOutcomes(succeeded)
	}
	if len(j.usualOutcomes[allIndexes]) == 0 { // no container has exited by itself
		j.assumeRepeatedEvictions()
	}
}

// hasSucceeded reports whether the pod's phase is Succeeded.
func hasSucceeded(p *pod.Pod) bool { return p.Status.Phase == pod.Succeeded }

// hasOwnPastRuns reports whether the Job's own pods show how the named container usually ends.
func (j *inputJob) hasOwnPastRuns(container string) bool {
	_, ok := j.usualOutcomes[allIndexes][container]
	return ok
}

// assumeRepeatedEvictions makes the forecast assume that the Job's future pods are evicted too. It does so
// if at least two pods were evicted one after the other, and the simulation can imitate an eviction. Each
// future pod runs as long as the last evicted pod did.
func (j *inputJob) assumeRepeatedEvictions() {
	// The simulation imitates an eviction with a failing exit code. The Job would treat that exit differently
	// from an eviction if it had a podFailurePolicy, or if the kubelet restarted the container.
	if j.Spec.PodFailurePolicy != nil || j.Spec.Template.Spec.RestartPolicy != pod.RestartNever {
		return
	}
	var evicted []diagnosis.SavedPod
	for _, p := range j.snapshot.Pods {
		if wasEvictedAfterStart(p) {
			evicted = append(evicted, p)
		}
	}
	if len(evicted) < 2 {
		return
	}
	first, last := evicted[0].History, evicted[len(evicted)-1].History
	if last.Created.Before(first.Ended) { // the pods overlapped, so a single disruption may have evicted them all
		return
	}
	ranFor := last.Ended.Sub(last.FirstStart())
	for _, c := range last.Spec.Containers {
		j.usualOutcomes[allIndexes][c.Name] = workload.Outcome{ExitCode: exitKilled, After: ranFor}
	}
	j.repeatsEvictions = true
}

// wasEvictedAfterStart reports whether a pod started a container, and then failed because of a disruption.
func wasEvictedAfterStart(p diagnosis.SavedPod) bool {
	if p.Status.Phase != pod.Failed || p.History.FirstStart().IsZero() {
		return false
	}
	return diagnosis.Failure(p.History, p.Pod).IsDisruption()
}

// learnFromEarlierJobs records, for each unfinished Job of a CronJob, how the CronJob's earlier finished
// Jobs ran. It relies on in.jobs being in creation order.
func (in *input) learnFromEarlierJobs(now time.Time) {
	finished := map[namespacedName][]*inputJob{} // by CronJob
	for _, j := range in.jobs {
		cronJob := namespacedName{namespace: j.Namespace, name: j.cronJobName()}
		if cronJob.name == "" {
			continue
		}
		if j.Status.Finished() {
			finished[cronJob] = append(finished[cronJob], j)
		} else if len(finished[cronJob]) > 0 {
			j.learnFromFinishedJobs(finished[cronJob])
			j.dropEarlierJobsIfOutlasted(now)
		}
	}
}

// learnFromFinishedJobs records in j how the earlier Jobs of the same CronJob ran. finished holds those
// Jobs, oldest first. The duration is taken from the newest Job. The container outcomes are taken from all
// Jobs that ended as the newest Job did.
func (j *inputJob) learnFromFinishedJobs(finished []*inputJob) {
	last := &finished[len(finished)-1].snapshot.Job
	var pods []*pod.Pod
	for _, other := range finished {
		if other.snapshot.Job.Outcome() == last.Outcome() {
			pods = append(pods, other.pods...)
		}
	}
	j.earlierJobOutcomes, _ = typicalOutcomes(pods)
	j.earlierJobDuration = last.Over().Sub(last.Created)

	// If the pods are gone, the duration of a Job that needed only one pod is that pod's run time.
	neededOnePod := last.Status.Succeeded == 1 && last.Status.Failed == 0
	if len(pods) == 0 && neededOnePod {
		for _, c := range last.Spec.Template.Spec.Containers {
			j.earlierJobOutcomes[c.Name] = workload.Outcome{After: j.earlierJobDuration}
		}
	}
}

// dropEarlierJobsIfOutlasted discards what was learned from the CronJob's earlier Jobs if this Job has
// already run much longer than the last of them. It applies only if the Job has active pods that are not in
// the input. The pods in the input are checked by adjustForElapsedTime instead.
func (j *inputJob) dropEarlierJobsIfOutlasted(now time.Time) {
	if j.snapshot.Missing.Active <= 0 || len(j.earlierJobOutcomes) == 0 {
		return
	}
	age := now.Sub(field.ValueOr(j.Status.StartTime, now))
	if isMuchLonger(age, j.earlierJobDuration) {
		j.earlierJobOutcomes = nil
		j.outlastsEarlierJob = true
	}
}

// isMuchLonger reports whether d is more than twice the usual duration plus a minute. The usual duration
// then no longer helps to predict the end.
func isMuchLonger(d, usual time.Duration) bool { return d > 2*usual+time.Minute }
