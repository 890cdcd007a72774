package forecast

import (
	"fmt"
	"slices"
	"time"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/internal/diagnosis"
)

// This file describes a CronJob's past runs, in phrases whose subject is the CronJob.

// runsOf returns a CronJob's recent runs, converted to the public type Run.
func runsOf(snapshot *diagnosis.CronSnapshot) (runs []Run) {
	for _, r := range snapshot.Runs {
		holdup := causeOf(diagnosis.Finding{Cause: r.Holdup})
		runs = append(runs, Run{Scheduled: r.Scheduled, Outcome: r.Outcome, Job: r.Job, Holdup: holdup})
	}
	return runs
}

// runTrouble holds the words that come before and after "the run of 03:00", such as "missed" and a
// reason. It is zero if there is no trouble to report.
type runTrouble struct{ before, after string }

// A runSeries is a series of consecutive runs with the same trouble.
type runSeries struct {
	trouble runTrouble
	runs    []diagnosis.Run
}

// describeRuns returns phrases about the problems in a CronJob's recent runs, latest first. Consecutive
// runs with the same problem share a phrase. A last phrase says if the CronJob has had no success for
// several runs.
func (s *simulator) describeRuns(snapshot *diagnosis.CronSnapshot) (l lines) {
	for _, series := range slices.Backward(seriesOf(snapshot)) {
		hasTrouble := series.trouble != runTrouble{}
		if hasTrouble && len(l) < maxListed {
			l.add("%s %s%s", series.trouble.before, s.nameRuns(series.runs, snapshot), series.trouble.after)
		}
	}
	if lastSuccess := snapshot.NoSuccessSince; !lastSuccess.IsZero() {
		l.add("has recorded no success for %s, since %s", s.formatAge(lastSuccess), s.formatTime(lastSuccess))
	}
	return l
}

// seriesOf groups consecutive runs of a CronJob that had the same problem, or no problem. It returns the
// groups oldest first.
func seriesOf(snapshot *diagnosis.CronSnapshot) (list []runSeries) {
	for _, r := range snapshot.Runs {
		trouble := troubleOf(r, snapshot)
		if len(list) == 0 || list[len(list)-1].trouble != trouble {
			list = append(list, runSeries{trouble: trouble})
		}
		current := &list[len(list)-1]
		current.runs = append(current.runs, r)
	}
	return list
}

// nameRuns returns words such as "the 3 runs from 03:00:00 to 05:00:00" for consecutive runs of a CronJob,
// which all had the same trouble.
func (s *simulator) nameRuns(runs []diagnosis.Run, snapshot *diagnosis.CronSnapshot) string {
	first, last := runs[0], runs[len(runs)-1]
	// snapshot.Runs holds only the latest runs. If it begins with runs that left no trace, that gap may have
	// begun earlier, at snapshot.GapStart.
	includesOldest := first.Scheduled.Equal(snapshot.Runs[0].Scheduled)
	continuesGap := includesOldest && !snapshot.GapStart.IsZero()
	switch {
	case continuesGap && leftNoTrace(last):
		return fmt.Sprintf("the runs from %s to %s", s.formatTime(snapshot.GapStart), s.formatTime(last.Scheduled))
	case len(runs) > 1:
		return fmt.Sprintf("the %d runs from %s to %s", len(runs), s.formatTime(first.Scheduled), s.formatTime(last.Scheduled))
	}
	return "the run of " + s.formatTime(first.Scheduled)
}

// leftNoTrace reports whether the input shows nothing about a CronJob's run: no Job, no outcome, and no
// reason why the run got no Job.
func leftNoTrace(r diagnosis.Run) bool {
	return r.Job == "" && r.Outcome == diagnosis.RunUnknown && r.Holdup.Kind == ""
}

// troubleOf returns the words that go before and after the name of a CronJob's run to say what went wrong,
// as in "missed" + "the run of 03:00" + ": the API server refused the Job". It returns the zero value if
// there is nothing to report.
func troubleOf(r diagnosis.Run, snapshot *diagnosis.CronSnapshot) runTrouble {
	holdup := describeHoldup(r.Holdup, snapshot)
	isMissed := r.Outcome == diagnosis.RunMissed
	wasHeldBackByEarlierJob := r.Job == "" && r.Holdup.Detail != "" // Detail is the name of that earlier Job
	wasCreatedLate := r.Created.Sub(r.Scheduled) > time.Minute
	switch {
	case isMissed && snapshot.Obstacle.Kind != "": // describeObstacle already says why the CronJob misses its runs
		return runTrouble{}
	case isMissed || wasHeldBackByEarlierJob:
		return runTrouble{before: "missed", after: holdup}
	case r.Job == "":
		if holdup == "" {
			holdup = guessWhyJobIsAbsent(r, snapshot)
		}
		return runTrouble{before: "has no Job in the input for", after: holdup}
	case r.Outcome == string(job.Failed):
		return runTrouble{before: "failed in", after: inParens(r.Reason) + describeDeletion(r)}
	case r.Outcome == diagnosis.RunNoSuccess: // the Job is gone, and the CronJob has recorded no success since
		return runTrouble{before: "recorded no success for", after: guessWhyJobWasDeleted(snapshot.CronJob)}
	case holdup != "" || wasCreatedLate:
		return runTrouble{before: "was late for", after: holdup}
	}
	return runTrouble{}
}

// describeHoldup returns the end of a sentence about a CronJob's run. It says why the run's Job was created
// late or never. The result is "" if no reason is known.
func describeHoldup(holdup diagnosis.Cause, snapshot *diagnosis.CronSnapshot) string {
	switch holdup.Kind {
	case diagnosis.HeldBack:
		earlierJob := "the earlier Job"
		if holdup.Detail != "" {
			earlierJob += " " + holdup.Detail
		}
		return ": concurrencyPolicy is Forbid, and " + earlierJob + " had not finished"
	case diagnosis.FailedCreate:
		return ": the API server refused the Job (" + holdup.Gist() + ")"
	case diagnosis.MissedDeadline:
		return ", and the starting deadline has passed. The input does not say why; " + guessWhyNoJobWasCreated(snapshot)
	}
	return ""
}

// guessWhyNoJobWasCreated returns a clause with the possible reasons why a scheduled run got no Job, if no
// event explains it.
func guessWhyNoJobWasCreated(snapshot *diagnosis.CronSnapshot) string {
	wasNeverEdited := snapshot.Generation == 1
	if wasNeverEdited {
		return "the controller may have been down"
	}
	return "the controller may have been down, or the CronJob suspended or on another schedule"
}

// guessWhyJobIsAbsent lists the possible reasons why the input has no Job for a CronJob's run. The result
// begins with a period, because it is appended to an unfinished sentence.
func guessWhyJobIsAbsent(r diagnosis.Run, snapshot *diagnosis.CronSnapshot) string {
	guesses := ". Each Job may have been refused or deleted, or "
	// failedJobsHistoryLimit keeps the newest failed Jobs. It explains the absence only if it is 0, or if a
	// later Job has failed.
	hasLaterFailure := slices.ContainsFunc(snapshot.Runs, func(other diagnosis.Run) bool {
		return other.Outcome == string(job.Failed) && other.Scheduled.After(r.Scheduled)
	})
	if *snapshot.Spec.FailedJobsHistoryLimit == 0 || hasLaterFailure {
		guesses += "failedJobsHistoryLimit may have removed it after a failure, or "
	}
	return guesses + guessWhyNoJobWasCreated(snapshot)
}

// describeDeletion returns the end of a sentence that says what became of a run's Job, or "" if the Job is in the input.
func describeDeletion(r diagnosis.Run) string {
	switch {
	case r.Exported:
		return ""
	case r.DeletedBy != "":
		return ", and the Job was deleted" + inParens(r.DeletedBy)
	}
	return ", and the Job was deleted or not exported"
}

// guessWhyJobWasDeleted returns the end of a sentence about a Job that is gone without a recorded
// success. It names the setting of the CronJob that may have deleted the Job.
func guessWhyJobWasDeleted(cj *cronjob.CronJob) string {
	const gone = ", and the Job was deleted or not exported"
	ttl := cj.Spec.JobTemplate.Spec.TTLSecondsAfterFinished
	switch {
	case cj.Spec.ConcurrencyPolicy == cronjob.ReplaceConcurrent:
		return ". With concurrencyPolicy Replace, a Job that has not finished by the next run is deleted"
	case *cj.Spec.FailedJobsHistoryLimit == 0:
		return gone + " (failedJobsHistoryLimit: 0)"
	case ttl != nil:
		return fmt.Sprintf("%s (ttlSecondsAfterFinished: %d)", gone, *ttl)
	}
	return gone
}
