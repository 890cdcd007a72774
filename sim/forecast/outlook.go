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

// describeFuture returns the lines that predict what an unfinished Job does: its next attempt, the
// assumptions about its containers, and its outcome. overdue describes a wait that has lasted too long, and
// is empty if there is none.
func (s *simulator) describeFuture(forecast *Job, j *exportedJob, overdue diagnosis.Finding) (l lines) {
	if j.knowsNextAttempt(forecast) && !j.dependsOnActivePods() {
		l.add("The next attempt is due %s%s.", s.formatFuture(forecast.Next), j.describeDelayAfterFailure(forecast.Next))
	}
	// If the Job controller is overdue, nothing says when it will act, so the Job's end is not predicted.
	shouldHaveEnded := overdue.Kind == diagnosis.Decided
	shouldHaveReleasedPod := overdue.Kind == diagnosis.Finalizer
	if j.outcomeIsCertain(forecast) {
		if shouldHaveEnded || shouldHaveReleasedPod {
			return l
		}
		return append(l, s.describeOutcome(forecast, j, "The outcome is already decided:")...)
	}

	var sourceLines lines
	if !j.staysBlocked() { // the containers of a blocked Job do not run
		sourceLines = j.describeSources()
	}
	l = append(l, sourceLines...)
	if shouldHaveEnded {
		return l
	}
	if unknownEnd := j.describeUnknownEnd(forecast, sourceLines); len(unknownEnd) > 0 {
		return append(l, unknownEnd...)
	}
	premise := j.premise(forecast, sourceLines)
	if j.hasLostPods() {
		premise += " and if the node stays lost,"
	}
	return slices.Concat(l, j.describeOdds(forecast), s.describeOutcome(forecast, j, premise))
}

// knowsNextAttempt reports whether the forecast has a next attempt, and its time is reliable enough to
// state.
func (j *exportedJob) knowsNextAttempt(forecast *Job) bool {
	if forecast.Next.IsZero() {
		return false
	}
	if j.isBlocked() || forecast.Overdue { // the time depends on when the problem is fixed
		return false
	}
	// If the input lacks all of the Job's pods, the next simulated pod may be no new attempt, but a
	// substitute for a pod that already exists.
	noPodIsMissing := j.snapshot.Missing == history.PodCounts{}
	return len(j.pods) > 0 || noPodIsMissing
}

// dependsOnActivePods reports whether the Job has a container that may still exit before the next attempt
// starts. The time of that attempt then depends on what the forecast assumes about the container.
func (j *exportedJob) dependsOnActivePods() bool {
	for _, p := range j.snapshot.Pods {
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
func (j *exportedJob) outcomeIsCertain(forecast *Job) bool {
	if j.isDecided() {
		return true
	}
	if j.isBlocked() || slices.ContainsFunc(j.snapshot.Pods, isUnfinished) {
		return false
	}
	// No pod is left, so the outcome is certain if the Job ends without another attempt.
	hasNoMoreAttempts := forecast.Next.IsZero()
	return hasNoMoreAttempts && !forecast.End.IsZero()
}

// describeDelayAfterFailure returns a phrase such as ", 10s after the last failure", which says how long
// after the newest pod's failure the next attempt starts. attempt is the time of that attempt. The result
// is "" if the newest pod shows no failure, or if the Job runs pods in parallel.
func (j *exportedJob) describeDelayAfterFailure(attempt time.Time) string {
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
			return ", " + formatDuration(attempt.Sub(exit.FinishedAt)) + " after the last failure"
		}
	}
	return ""
}

// describeUnknownEnd returns a line that calls the Job's end unknown, if the simulated Job never ends only
// because a container is assumed to keep running. sourceLines holds the lines that already state the
// assumptions about the containers.
func (j *exportedJob) describeUnknownEnd(forecast *Job, sourceLines lines) (l lines) {
	if forecast.Odds != nil || j.staysBlocked() { // the text states the odds or the obstacle instead
		return nil
	}
	neverEnds := forecast.End.IsZero() && j.cutOffAt.IsZero()
	if !neverEnds {
		return nil
	}
	if initContainer := j.endlessInitContainer(); initContainer != "" {
		l.add("The Job's end depends on when init container %s exits, which the input does not show; use --do to say how it ends.", initContainer)
	} else if len(sourceLines) == 0 && j.endIsUnknown() {
		l.add("No attempt in the input has ended by itself, so the Job's end is unknown while the containers keep running; use --do to say how they end.")
	}
	return l
}

// describeOdds states the probability that the Job completes. It returns nothing unless the workload is random.
func (j *exportedJob) describeOdds(forecast *Job) (l lines) {
	if odds := forecast.Odds; odds != nil {
		l.add("With this workload,%s the Job completes with a probability of %.1f%% (95%% interval: %.1f%% to %.1f%%).",
			j.ifFixedClause(forecast), 100*odds.P, 100*odds.Low, 100*odds.High)
	}
	return l
}

// describeOutcome returns the sentence that predicts the Job's outcome, followed by any caveats. premise is
// the opening of that sentence, such as "If nothing changes,".
func (s *simulator) describeOutcome(forecast *Job, j *exportedJob, premise string) (l lines) {
	l.add("%s the Job %s.", premise, s.describeEnding(forecast, j))
	// If the next attempt does not depend on the premise, describeFuture has already stated its time.
	if j.knowsNextAttempt(forecast) && j.dependsOnActivePods() {
		l.add("In that case, the next attempt is due %s.", s.formatFuture(forecast.Next))
	}
	return slices.Concat(l, s.describeMargin(forecast, j), s.describeInvertedTerm(j))
}

// describeEnding completes the sentence "The Job ..." with how and when the Job ends in the forecast.
func (s *simulator) describeEnding(forecast *Job, j *exportedJob) string {
	switch {
	case forecast.Status == job.Complete:
		return "completes " + s.whenFinished(forecast, j)
	case forecast.Status == job.Failed:
		return "fails " + s.whenFinished(forecast, j) + ": " + forecast.Reason + inParens(forecast.FailedIndexes)
	case forecast.Status == sim.JobDeleted:
		return "is replaced by the next Job of its CronJob " + s.formatFuture(forecast.End) + moreAttempts(forecast)
	case !j.cutOffAt.IsZero():
		attempts := legible.Count(forecast.newAttempts(), "more attempt")
		return fmt.Sprintf("is still running %s, after %s, where the simulation stops", s.formatFuture(j.cutOffAt), attempts)
	case j.hasLostPods():
		return s.describeEndingOnLostNode(forecast, j)
	}
	return "never ends"
}

// whenFinished returns a phrase that says when the Job completes or fails.
func (s *simulator) whenFinished(forecast *Job, j *exportedJob) string {
	// The end of a terminating pod cannot be predicted if it has outlasted its grace period, or is not in the input.
	awaitsUnpredictablePods := s.hasOverdueKill(j) || j.missingTerminatingPods() > 0
	hasNoMoreAttempts := forecast.Next.IsZero()
	if awaitsUnpredictablePods && hasNoMoreAttempts {
		return "when its pods have ended"
	}
	return s.formatFuture(forecast.End) + moreAttempts(forecast)
}

// moreAttempts returns a phrase such as ", after 2 more attempts", or "" if there are none.
func moreAttempts(forecast *Job) string {
	if n := forecast.newAttempts(); n > 0 {
		return ", after " + legible.Count(n, "more attempt")
	}
	return ""
}

// deadlineMargin is how much later than simulated a real Job may end, because its pods take time to start and to report.
const deadlineMargin = 30 * time.Second

// describeMargin warns if the Job completes so shortly before its deadline that a real Job may miss it.
func (s *simulator) describeMargin(forecast *Job, j *exportedJob) (l lines) {
	if forecast.Status != job.Complete || j.isDecided() {
		return nil
	}
	deadline := j.snapshot.Deadline()
	if !deadline.IsZero() && deadline.Sub(forecast.End) < deadlineMargin {
		l.add("That is close to its deadline at %s. A real cluster is somewhat slower, so the Job may fail instead: DeadlineExceeded.", s.formatTime(deadline))
	}
	return l
}
