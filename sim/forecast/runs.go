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

// runsOf converts the runs of an internal diagnosis to Runs.
func runsOf(seen *diagnosis.CronSnapshot) (runs []Run) {
	for _, r := range seen.Runs {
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

// describeRuns returns a phrase for each series of recent runs with the same trouble, latest first, and for an old last success.
func (s *simulator) describeRuns(seen *diagnosis.CronSnapshot) (l lines) {
	for _, series := range slices.Backward(seriesOf(seen)) {
		hasTrouble := series.trouble != runTrouble{}
		if hasTrouble && len(l) < maxListed {
			l.add("%s %s%s", series.trouble.before, s.nameRuns(series.runs, seen), series.trouble.after)
		}
	}
	if lastSuccess := seen.NoSuccessSince; !lastSuccess.IsZero() {
		l.add("has recorded no success for %s, since %s", s.since(lastSuccess), s.clock(lastSuccess))
	}
	return l
}

// seriesOf splits a CronJob's recent runs into series with the same trouble, oldest first.
func seriesOf(seen *diagnosis.CronSnapshot) (list []runSeries) {
	for _, r := range seen.Runs {
		trouble := troubleOf(r, seen)
		if len(list) == 0 || list[len(list)-1].trouble != trouble {
			list = append(list, runSeries{trouble: trouble})
		}
		current := &list[len(list)-1]
		current.runs = append(current.runs, r)
	}
	return list
}

// nameRuns returns words such as "the 3 runs from 03:00:00 to 05:00:00" for consecutive runs of a CronJob.
func (s *simulator) nameRuns(runs []diagnosis.Run, seen *diagnosis.CronSnapshot) string {
	first, last := runs[0], runs[len(runs)-1]
	// A gap without Jobs may have begun before the oldest run in seen.Runs.
	includesOldest := first.Scheduled.Equal(seen.Runs[0].Scheduled)
	continuesGap := includesOldest && !seen.GapStart.IsZero()
	switch {
	case continuesGap && leftNoTrace(last):
		return fmt.Sprintf("the runs from %s to %s", s.clock(seen.GapStart), s.clock(last.Scheduled))
	case len(runs) > 1:
		return fmt.Sprintf("the %d runs from %s to %s", len(runs), s.clock(first.Scheduled), s.clock(last.Scheduled))
	}
	return "the run of " + s.clock(first.Scheduled)
}

// leftNoTrace reports whether the input shows neither a Job of the run nor why it had none.
func leftNoTrace(r diagnosis.Run) bool {
	return r.Job == "" && r.Outcome == diagnosis.RunUnknown && r.Holdup.Kind == ""
}

// troubleOf returns the words for what went wrong with a run, or zero if there is no trouble to report.
func troubleOf(r diagnosis.Run, seen *diagnosis.CronSnapshot) runTrouble {
	holdup := describeHoldup(r.Holdup, seen)
	isMissed := r.Outcome == diagnosis.RunMissed
	wasPrevented := r.Job == "" && r.Holdup.Detail != "" // Detail names the earlier Job that was still running
	switch {
	case isMissed && seen.Obstacle.Kind != "": // the phrase about the obstacle covers this run
		return runTrouble{}
	case isMissed || wasPrevented:
		return runTrouble{before: "missed", after: holdup}
	case r.Job == "":
		if holdup == "" {
			holdup = guessWhyJobIsAbsent(r, seen)
		}
		return runTrouble{before: "has no Job in the input for", after: holdup}
	case r.Outcome == string(job.Failed):
		return runTrouble{before: "failed in", after: aside(r.Reason) + describeDeletion(r)}
	case r.Outcome == diagnosis.RunNoSuccess:
		return runTrouble{before: "recorded no success for", after: guessWhyJobWasDeleted(seen.CronJob)}
	case holdup != "" || r.Created.Sub(r.Scheduled) > time.Minute:
		return runTrouble{before: "was late for", after: holdup}
	}
	return runTrouble{}
}

// describeHoldup returns the end of a sentence that says what kept a run from getting its Job on
// time, or "" if holdup is empty.
func describeHoldup(holdup diagnosis.Cause, seen *diagnosis.CronSnapshot) string {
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
		return ", and the starting deadline has passed. The input does not say why; " + guessWhyNoJobWasCreated(seen)
	}
	return ""
}

// guessWhyNoJobWasCreated lists the reasons why a run can get no Job without leaving an event.
func guessWhyNoJobWasCreated(seen *diagnosis.CronSnapshot) string {
	wasNeverEdited := seen.Generation == 1
	if wasNeverEdited {
		return "the controller may have been down"
	}
	return "the controller may have been down, or the CronJob suspended or on another schedule"
}

// guessWhyJobIsAbsent returns a further sentence that lists the reasons why a run may have left no trace.
func guessWhyJobIsAbsent(r diagnosis.Run, seen *diagnosis.CronSnapshot) string {
	guesses := ". Each Job may have been refused or deleted, or "
	// The history limit deletes the oldest failed Jobs first, so only a later failure makes it delete this one.
	hasLaterFailure := slices.ContainsFunc(seen.Runs, func(other diagnosis.Run) bool {
		return other.Outcome == string(job.Failed) && other.Scheduled.After(r.Scheduled)
	})
	if *seen.Spec.FailedJobsHistoryLimit == 0 || hasLaterFailure {
		guesses += "failedJobsHistoryLimit may have removed it after a failure, or "
	}
	return guesses + guessWhyNoJobWasCreated(seen)
}

// describeDeletion returns the end of a sentence that says what became of a run's Job, or "" if the Job is in the input.
func describeDeletion(r diagnosis.Run) string {
	switch {
	case r.Exported:
		return ""
	case r.DeletedBy != "":
		return ", and the Job was deleted" + aside(r.DeletedBy)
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
