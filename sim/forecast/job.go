package forecast

import (
	"slices"
	"time"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/diagnosis"
	"github.com/jobsim/jobsim/sim/internal/explain"
)

// This file finds a Job's cause and its place in the text, and describes its past.

// describe completes the prediction f with its cause, explanation and next step, and records the
// Job's place in the text.
func (s *simulator) describe(f *Job, j *exportedJob) {
	past, cause := s.describePast(j.seen, j.pods)
	if cause.Kind == "" {
		cause = j.failingCheck()
	}
	// A slow init container is no problem if the forecast knows when it ends.
	mayRunForever := f.End.IsZero() || j.awaitedInit() != ""
	if cause.Kind == "" && mayRunForever {
		cause = j.seen.LongInit(s.now)
	}
	key := objectKey{kind: job.Kind, namespace: j.Namespace, name: j.Name}
	if f.Finished {
		s.places[key] = s.reportFinished(f, j, past, cause)
	} else {
		s.places[key] = s.reportUnfinished(f, j, past, cause)
	}
}

// reportFinished sets the cause, explanation and next step of a finished Job, and returns its place in the text.
func (s *simulator) reportFinished(f *Job, j *exportedJob, past lines, cause diagnosis.Finding) place {
	f.Cause = causeOf(cause)
	f.Explanation = s.describeFinished(f, j, past, cause)
	p := place{rank: completed, at: f.End, cause: j.causeKey(cause, f.Reason)}
	if f.Status != job.Complete {
		p.rank = s.rankOfFailure(j.Namespace, j.cronJobName(), j.CreationTimestamp)
		f.NextStep = s.nextStep(j.Namespace, "job", j.Name, j.pods, cause)
	}
	return p
}

// reportUnfinished sets the cause, explanation and next step of an unfinished Job, and returns its place in the text.
func (s *simulator) reportUnfinished(f *Job, j *exportedJob, past lines, cause diagnosis.Finding) place {
	overdue := j.seen.Overdue(s.now)
	f.Overdue = overdue.Kind != ""
	f.Explanation = s.describeUnfinished(f, j, past, overdue)

	switch {
	case overdue.Kind == diagnosis.Finalizer: // no other overdue wait shows its own cause
		cause = overdue
	case !f.Overdue && j.waitsFor() == diagnosis.Suspended:
		cause = diagnosis.Finding{Cause: j.seen.Suspension}
	}
	f.Cause = causeOf(cause)

	// An overdue wait is more urgent than the cause of earlier failures.
	mostUrgent := cause
	if f.Overdue {
		mostUrgent = overdue
	}
	p := place{rank: j.rankOfUnfinished(f), at: j.CreationTimestamp, cause: j.causeKey(mostUrgent, f.Reason)}
	if p.rank.sharesLine() {
		p.brief = aside(s.briefOf(f, j))
	}
	waitsInQueue := cause.Kind == diagnosis.Suspended && cause.Detail != ""
	if p.rank == ongoing || waitsInQueue {
		f.NextStep = s.nextStep(j.Namespace, "job", j.Name, j.pods, mostUrgent)
	}
	return p
}

// causeKey returns a string that is equal for Jobs that may share a paragraph, or "" if there is no
// cause. reason is why the Job ends.
func (j *exportedJob) causeKey(cause diagnosis.Finding, reason string) string {
	key := causeKey(cause.Cause)
	image := j.containers[cause.Container].Image
	switch cause.Kind {
	case diagnosis.Exited, diagnosis.CrashLoop, diagnosis.Initializing: // these mean something else in each program
		return key + image
	case diagnosis.Running: // the container was still running when the Job failed for reason
		return key + reason + image
	}
	return key
}

// rankOfFailure returns the rank of a Job that failed at about the given time. The failure matters
// less if a later Job of the same CronJob has completed.
func (s *simulator) rankOfFailure(namespace, cronJob string, at time.Time) rank {
	lastComplete := s.lastComplete[namespacedName{namespace: namespace, name: cronJob}]
	if lastComplete.After(at) {
		return notable
	}
	return failed
}

// rankOfUnfinished returns the rank of an unfinished Job with the forecast f.
func (j *exportedJob) rankOfUnfinished(f *Job) rank {
	switch {
	case f.Overdue:
		return ongoing
	case j.waitsFor() == diagnosis.Suspended:
		return notable
	case j.isInTrouble(f):
		return ongoing
	case j.needsOwnParagraph(f):
		return notable
	case len(j.pods) == 0:
		return unseen
	}
	return running
}

// isInTrouble reports whether an unfinished Job is held up, has had a failure, or takes too long.
func (j *exportedJob) isInTrouble(f *Job) bool {
	switch {
	case f.Cause != nil, j.Status.Failed > 0, j.outlasted:
		return true
	case len(j.overran) == 0:
		return false
	}
	// A run that is only somewhat slower than in earlier Jobs is no trouble.
	isExpectedToEnd := len(j.earlier) > 0 && !j.endIsUnknown()
	return !isExpectedToEnd
}

// needsOwnParagraph reports whether there is more to say about a Job without trouble than that it runs.
func (j *exportedJob) needsOwnParagraph(f *Job) bool {
	lacksSomePods := len(j.pods) > 0 && j.seen.Missing.Active > 0
	waitsFor := j.waitsFor()
	hasUnusualWait := waitsFor != diagnosis.AwaitsNextSync && waitsFor != diagnosis.Decided
	isKnownNotToComplete := f.Status != job.Complete && !j.endIsUnknown()
	switch {
	case j.described: // the user wants to see the effect of the workload
		return true
	case f.NotSimulated != "", len(j.overran) > 0:
		return true
	}
	return lacksSomePods || hasUnusualWait || isKnownNotToComplete
}

// briefOf returns the words that follow a Job's name in a list of Jobs that show no trouble.
func (s *simulator) briefOf(f *Job, j *exportedJob) string {
	endsAsEarlierJobs := len(j.earlier) > 0 && f.Status == job.Complete
	if endsAsEarlierJobs && len(j.pods) > 0 {
		return "ends after about " + seconds(j.earlierTook) + ", as earlier Jobs did"
	}
	return "for " + s.since(j.CreationTimestamp)
}

// describePast returns what has happened to a Job's pods, and the most important cause.
func (s *simulator) describePast(seen *diagnosis.Snapshot, pods []*pod.Pod) (l lines, cause diagnosis.Finding) {
	l, cause = explain.Snapshot(seen, s.now)
	if cause.Kind == "" {
		cause = troubleOfUnfinishedPods(seen)
	}
	return slices.Concat(l, describeTerminationMessage(pods, cause), describeChecks(seen, cause)), cause
}

// troubleOfUnfinishedPods returns the trouble of the first pod that crashes, lingers or is on a lost
// node. It returns the zero Finding if there is no such pod.
func troubleOfUnfinishedPods(seen *diagnosis.Snapshot) diagnosis.Finding {
	for _, p := range seen.Pods {
		if p.State.Kind == diagnosis.CrashLoop {
			lastCrash := p.State.Parts[0]
			return diagnosis.Finding{Cause: lastCrash, Pod: p.Name}
		}
		if p.State.Kind == diagnosis.Lingering || p.NodeLost {
			return p.State
		}
	}
	return diagnosis.Finding{}
}

// describeTerminationMessage quotes the termination message of the container that the cause blames, if it has one.
func describeTerminationMessage(pods []*pod.Pod, cause diagnosis.Finding) (l lines) {
	_, status := failedRun(pods, cause.Cause)
	if status == nil {
		return nil
	}
	if message := lastExit(status).Message; message != "" {
		l.add("The termination message of container %s ends with: %s", cause.Container, gistOf(message, maxQuoteBytes))
	}
	return l
}

// describeFinished returns the explanation of a finished Job. past and cause are the results of describePast.
func (s *simulator) describeFinished(f *Job, j *exportedJob, past lines, cause diagnosis.Finding) (l lines) {
	if f.End.IsZero() {
		// This line replaces the first line of past, which would state a wrong duration.
		l.add("Job %s has finished at an unknown time: %s%s.", displayName(j.Namespace, j.Name), f.Status, aside(f.Reason))
		l = append(l, past[1:]...)
	} else {
		l = past
		l.add("It finished at %s.", f.End.In(s.now.Location()).Format(time.RFC3339))
	}
	if gone := s.describeGone(j); len(gone) > 0 {
		return append(l, gone...)
	}
	hasNoEvidence := len(j.pods) == 0 && cause.Kind == ""
	if f.Status == job.Failed && hasNoEvidence {
		l.add("The input has no pods or events to tell why.")
	}
	return l
}
