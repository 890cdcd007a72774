package forecast

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/diagnosis"
	"github.com/jobsim/jobsim/sim/internal/explain"
)

// This file describes the present state of an unfinished Job and of its pods.

// describeUnfinished returns the explanation of an unfinished Job: its state, its past and its future.
// If the explanation includes a prediction, it also sets f.IfFixed.
func (s *simulator) describeUnfinished(f *Job, j *exportedJob, past lines, overdue diagnosis.Finding) lines {
	present := slices.Concat(
		s.describeState(f, j),
		past,
		s.describePods(j.seen, j.overran),
		s.describeStops(j),
		s.describeEviction(j),
		s.describeOverdue(overdue, j.seen),
	)
	if f.NotSimulated != "" {
		return append(present, describeNotSimulated(f.NotSimulated)...)
	}
	if j.waitsFor() == diagnosis.Suspended {
		return present
	}
	f.IfFixed = j.ifFixed || f.Overdue
	return slices.Concat(present, s.describeLackOfPods(f, j), s.describeFuture(f, j, overdue), s.notes(j))
}

// describeState returns the first line about an unfinished Job.
func (s *simulator) describeState(f *Job, j *exportedJob) (l lines) {
	name := displayName(j.Namespace, j.Name)
	waitsFor := j.waitsFor()
	switch {
	case waitsFor == diagnosis.Suspended:
		return describeSuspension(name, j.seen.Suspension)
	case f.Overdue:
		l.add("Job %s is overdue.", name)
	case waitsFor == diagnosis.Decided:
		c := diagnosis.Decision(&j.seen.Job)
		l.add("Job %s has had the condition %s%s since %s, and finishes when its pods have ended.", name, c.Type, aside(c.Reason), s.clock(c.At))
	case j.isStuck():
		l.add("Job %s is stuck.", name)
	default:
		l.add("Job %s %s.", name, j.progress(s.now))
	}
	return l
}

// isStuck reports whether the Job has an obstacle, and all of its exported pods are blocked.
func (j *exportedJob) isStuck() bool {
	for _, p := range j.seen.Pods {
		if !p.State.Blocks() {
			return false
		}
	}
	return j.isBlocked()
}

// describeSuspension returns the first line about the named Job, which is suspended.
func describeSuspension(name string, c diagnosis.Cause) (l lines) {
	queue := c.Detail
	switch {
	case queue == "":
		l.add("Job %s is suspended. It creates no pods until spec.suspend is set to false.", name)
	case c.Reason == "":
		l.add("Job %s waits for Kueue, in queue %s. The input does not say why; the status of its Kueue Workload may.", name, queue)
	default:
		l.add("Job %s is suspended, in Kueue's queue %s. It has the event %s: %s.", name, queue, c.Reason, strings.TrimRight(c.Message, ". "))
	}
	return l
}

// progress returns the end of the sentence "Job NAME ...". It states the Job's completions and
// failures so far, and at how many failures the Job gives up.
func (j *exportedJob) progress(now time.Time) string {
	found := job.Controller{}.Plan(job.Observation{Now: now, Job: j.Job, Pods: j.pods}).Findings
	completions := ""
	if wanted := field.ValueOr(j.Spec.Completions, 1); wanted > 1 {
		completions = fmt.Sprintf("%d of %d completions and ", found.Succeeded, wanted)
	}
	failedPods := legible.Count(int64(max(found.Failed, j.Status.Failed)), "failed pod")

	// A Job gives up when its failed pods exceed the limit, or when its restarts reach the limit.
	if perIndex := j.Spec.BackoffLimitPerIndex; perIndex != nil {
		limit := legible.Count(int64(*perIndex)+1, "failed pod")
		return fmt.Sprintf("has had %s%s. It gives up on an index at %s", completions, failedPods, limit)
	}
	backoffLimit := int64(*j.Spec.BackoffLimit)
	if j.Spec.Template.Spec.RestartPolicy != pod.RestartOnFailure {
		limit := legible.Count(backoffLimit+1, "failed pod")
		return fmt.Sprintf("has had %s%s. It gives up at %s", completions, failedPods, limit)
	}
	limit := legible.Count(max(1, backoffLimit), "restart")
	if j.seen.Missing.Active > 0 {
		return fmt.Sprintf("gives up at %s. Only its pods show how many it has had", limit)
	}
	return fmt.Sprintf("has had %s%s. It gives up at %s", completions, legible.Count(j.activeRestarts(), "restart"), limit)
}

// activeRestarts returns the restarts in the Job's active pods. Only these count against its backoffLimit.
func (j *exportedJob) activeRestarts() (restarts int64) {
	for _, p := range j.pods {
		if p.IsActive() {
			restarts += p.Status.Restarts()
		}
	}
	return restarts
}

// describeLackOfPods says what is known about a Job whose active pods are not in the input, or which has none.
func (s *simulator) describeLackOfPods(f *Job, j *exportedJob) (l lines) {
	if j.outlasted {
		l.add("It started %s ago, but the last finished Job of its CronJob took %s.", s.since(*j.Status.StartTime), seconds(j.earlierTook))
	}
	switch j.waitsFor() {
	case diagnosis.NoParallelism:
		l.add("Its parallelism is 0, so it creates no pods.")
	case diagnosis.AwaitsNextSync:
		betweenAttempts := j.Status.Active == 0 && j.seen.Missing.Failed > 0
		stateIsKnown := betweenAttempts || j.isBlocked() || f.Overdue
		if len(j.pods) == 0 && !stateIsKnown {
			l.add("The Job may be running or stuck, and the input has no pods to tell which.")
		}
	}
	return l
}

// describePods returns a line for each unfinished pod, with blocked pods first. overran holds the
// expected run time of each pod that has exceeded it, by pod name.
func (s *simulator) describePods(seen *diagnosis.Snapshot, overran map[string]string) lines {
	var blocked, others lines
	for _, p := range seen.Pods {
		switch {
		case p.State.Kind == diagnosis.Running:
			others = append(others, s.describeRunningPod(p, overran[p.Name])...)
		case p.State.Blocks():
			blocked = append(blocked, explain.Waiting(p, s.now))
		case isUnfinished(p):
			others = append(others, explain.Waiting(p, s.now))
		}
	}
	return legible.Items(append(blocked, others...), maxListed)
}

// describeRunningPod returns the line about a pod with a running container. exceeded is the expected
// run time if the container has run longer than that, and is otherwise empty.
func (s *simulator) describeRunningPod(p diagnosis.SavedPod, exceeded string) (l lines) {
	longer := ""
	if exceeded != "" {
		longer = ", longer than " + exceeded
	}
	started := s.clock(p.RunningSince)
	switch {
	case p.InitContainer() != "":
		l.add("Pod %s has been Pending for %s, and is waiting for init container %s, which has been running since %s%s.",
			p.Name, s.since(p.History.Created), p.InitContainer(), started, longer)
	case exceeded != "":
		l.add("Pod %s has been running since %s (%s)%s.", p.Name, started, s.since(p.RunningSince), longer)
	default:
		l.add("Pod %s has been running since %s.", p.Name, started)
	}
	return l
}

// describeOverdue warns about a wait that has lasted too long. It returns nothing if wait is empty.
func (s *simulator) describeOverdue(wait diagnosis.Finding, seen *diagnosis.Snapshot) (l lines) {
	const blameController = "The Job controller may be down, or an admission policy or webhook may block its writes, unless the export is old."
	waited := s.since(wait.Since)
	switch wait.Kind {
	case "":
		return nil
	case diagnosis.Finalizer:
		ended := strings.ToLower(wait.Reason) // succeeded or failed
		l.add("Pod %s %s %s ago, but keeps its finalizer %s, so the Job cannot count it.", wait.Pod, ended, waited, wait.Detail)
		l.add(blameController)
	case diagnosis.Decided:
		l.add("It should have ended %s ago. %s", waited, blameController)
	case diagnosis.AwaitsNextSync:
		l.add("The Job has lacked a pod for %s. That is overdue, unless the export is old. %s", waited, s.reasonForWait(wait, seen))
	default:
		l.add("Pod %s has waited unusually long, unless the export is old. %s", wait.Pod, s.reasonForWait(wait, seen))
	}
	return l
}

// reasonForWait says what the events show about an overdue wait, and what may be wrong if they show nothing.
func (s *simulator) reasonForWait(wait diagnosis.Finding, seen *diagnosis.Snapshot) string {
	switch {
	case !seen.HasEvents:
		return "The input has no events to say why." + s.exportAdvice("You can export them with %s.")
	case wait.Reason != "":
		event := strings.TrimRight(wait.Reason+": "+wait.Message, ":. ") // the message may be empty, or end with a period
		return "Its last event is " + event + "."
	case wait.Kind == diagnosis.AwaitsNextSync:
		return "Its events give no reason. The controller may be down, or its pods refused."
	case wait.Kind == diagnosis.Unschedulable:
		return "Its events give no reason. The scheduler may be down."
	}
	return "Its events give no reason."
}
