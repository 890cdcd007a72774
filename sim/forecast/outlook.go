package forecast

import (
	"fmt"
	"slices"
	"time"

	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/internal/diagnosis"
	"github.com/jobsim/jobsim/sim/internal/history"
)

// This file describes a Job's next attempt, and how the Job ends.

// describeFuture returns the lines that predict what an unfinished Job does. overdue is the wait
// that has lasted too long, if there is one.
func (s *simulator) describeFuture(f *Job, j *exportedJob, overdue diagnosis.Finding) (l lines) {
	if j.knowsNextAttempt(f) && !j.dependsOnActivePods() {
		l.add("The next attempt is due %s%s.", s.at(f.Next), j.sinceFailure(f.Next))
	}
	// The end of a Job that should already have ended cannot be predicted.
	shouldHaveEnded := overdue.Kind == diagnosis.Decided
	if j.outcomeIsCertain(f) {
		if shouldHaveEnded || overdue.Kind == diagnosis.Finalizer {
			return l
		}
		return append(l, s.describeOutcome(f, j, "The outcome is already decided:")...)
	}

	var sources lines
	if !j.staysBlocked() {
		sources = j.describeSources()
	}
	l = append(l, sources...)
	if shouldHaveEnded {
		return l
	}
	if unknownEnd := j.describeUnknownEnd(f, sources); len(unknownEnd) > 0 {
		return append(l, unknownEnd...)
	}
	premise := j.premise(f, sources)
	if j.hasLostPods() {
		premise += " and if the node stays lost,"
	}
	return slices.Concat(l, j.describeOdds(f), s.describeOutcome(f, j, premise))
}

// knowsNextAttempt reports whether the forecast has a next attempt whose time is worth stating.
func (j *exportedJob) knowsNextAttempt(f *Job) bool {
	if f.Next.IsZero() {
		return false
	}
	if j.isBlocked() || f.Overdue { // the time depends on when that is fixed
		return false
	}
	// If the status counts pods and the input has none, the simulated pod may only stand for a missing pod.
	noPodIsMissing := j.seen.Missing == history.PodCounts{}
	return len(j.pods) > 0 || noPodIsMissing
}

// dependsOnActivePods reports whether a container can exit before the Job's next attempt starts, so
// that the time of that attempt depends on what the forecast assumes.
func (j *exportedJob) dependsOnActivePods() bool {
	for _, p := range j.seen.Pods {
		switch p.State.Kind {
		case "", diagnosis.Terminating: // the pod has ended, or is about to
		case diagnosis.CrashLoop:
			if !p.RunningSince.IsZero() { // another container of the pod is running
				return true
			}
		default:
			return true
		}
	}
	return false
}

// outcomeIsCertain reports whether the Job's outcome no longer depends on what any container does.
func (j *exportedJob) outcomeIsCertain(f *Job) bool {
	if j.isDecided() {
		return true
	}
	if j.isBlocked() || slices.ContainsFunc(j.seen.Pods, isUnfinished) {
		return false
	}
	// No pod is left, so the outcome is certain if the Job ends without another attempt.
	return f.Next.IsZero() && !f.End.IsZero()
}

// sinceFailure returns a phrase such as ", 10s after the last failure" for the time of the next
// attempt. It returns "" if the newest pod shows no failure, or if the Job runs pods in parallel.
func (j *exportedJob) sinceFailure(attempt time.Time) string {
	if len(j.pods) == 0 || *j.Spec.Parallelism > 1 {
		return ""
	}
	newest := j.pods[len(j.pods)-1]
	for status := range newest.Status.AllContainers() {
		exit := lastExit(status)
		if exit == nil || j.Spec.Template.Spec.HasSidecar(status.Name) {
			continue
		}
		hasExitTime := exit.FinishedAt.Unix() > 0 // an unknown time is absent, or is the Unix epoch
		if exit.ExitCode != 0 && hasExitTime {
			return ", " + seconds(attempt.Sub(exit.FinishedAt)) + " after the last failure"
		}
	}
	return ""
}

// describeUnknownEnd says so if the simulated Job never ends only because a container is assumed to
// keep running. Otherwise it returns nothing. sources are the earlier lines that describe the containers.
func (j *exportedJob) describeUnknownEnd(f *Job, sources lines) (l lines) {
	if f.Odds != nil || j.staysBlocked() {
		return nil
	}
	neverEnds := f.End.IsZero() && j.cutAt.IsZero()
	if !neverEnds {
		return nil
	}
	if initContainer := j.awaitedInit(); initContainer != "" {
		l.add("The Job's end depends on when init container %s exits, which the input does not show; use --do to say how it ends.", initContainer)
	} else if len(sources) == 0 && j.endIsUnknown() {
		l.add("No attempt in the input has ended by itself, so the Job's end is unknown while the containers keep running; use --do to say how they end.")
	}
	return l
}

// describeOdds states the probability that the Job completes. It returns nothing unless the workload is random.
func (j *exportedJob) describeOdds(f *Job) (l lines) {
	if odds := f.Odds; odds != nil {
		l.add("With this workload,%s the Job completes with a probability of %.1f%% (95%% interval: %.1f%% to %.1f%%).",
			j.ifFixedClause(f), 100*odds.P, 100*odds.Low, 100*odds.High)
	}
	return l
}

// describeOutcome returns the forecast sentence, which opens with premise, and the lines that qualify it.
func (s *simulator) describeOutcome(f *Job, j *exportedJob, premise string) (l lines) {
	l.add("%s the Job %s.", premise, s.ending(f, j))
	if j.knowsNextAttempt(f) && j.dependsOnActivePods() {
		l.add("In that case, the next attempt is due %s.", s.at(f.Next))
	}
	return slices.Concat(l, s.describeMargin(f, j), s.describeOtherTerm(j))
}

// ending returns the end of the sentence "The Job ...", which says how and when the Job ends.
func (s *simulator) ending(f *Job, j *exportedJob) string {
	switch {
	case f.Status == job.Complete:
		return "completes " + s.whenFinished(f, j)
	case f.Status == job.Failed:
		return "fails " + s.whenFinished(f, j) + ": " + f.Reason + aside(f.FailedIndexes)
	case f.Status == sim.JobDeleted:
		return "is replaced by the next Job of its CronJob " + s.at(f.End) + moreAttempts(f)
	case !j.cutAt.IsZero():
		attempts := legible.Count(f.newAttempts(), "more attempt")
		return fmt.Sprintf("is still running %s, after %s, where the simulation stops", s.at(j.cutAt), attempts)
	case j.hasLostPods():
		return s.endingOnLostNode(f, j)
	}
	return "never ends"
}

// whenFinished returns a phrase that says when the Job completes or fails.
func (s *simulator) whenFinished(f *Job, j *exportedJob) string {
	// Nothing says when a pod ends that has outlasted its grace period, or that is not in the input.
	awaitsUnpredictablePods := s.hasLateStop(j) || j.missingTerminating() > 0
	if awaitsUnpredictablePods && f.Next.IsZero() {
		return "when its pods have ended"
	}
	return s.at(f.End) + moreAttempts(f)
}

// moreAttempts returns a phrase such as ", after 2 more attempts", or "" if there are none.
func moreAttempts(f *Job) string {
	if n := f.newAttempts(); n > 0 {
		return ", after " + legible.Count(n, "more attempt")
	}
	return ""
}

// startMargin is how much later than simulated a real Job may end, because its pods take time to start and to report.
const startMargin = 30 * time.Second

// describeMargin warns if the Job completes so shortly before its deadline that a real Job may miss it.
func (s *simulator) describeMargin(f *Job, j *exportedJob) (l lines) {
	if f.Status != job.Complete || j.isDecided() {
		return nil
	}
	deadline := j.seen.Deadline()
	if !deadline.IsZero() && deadline.Sub(f.End) < startMargin {
		l.add("That is close to its deadline at %s. A real cluster is somewhat slower, so the Job may fail instead: DeadlineExceeded.", s.clock(deadline))
	}
	return l
}
