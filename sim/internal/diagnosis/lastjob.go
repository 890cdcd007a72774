package diagnosis

import (
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/internal/history"
)

// This file infers whether a CronJob's latest Job held back later runs, if that Job is not in the export.

// LacksLastJob reports whether the CronJob has had a Job, and its latest Job is not in the export.
func (s *CronSnapshot) LacksLastJob() bool {
	last := s.byJob[s.JobName(s.Last)]
	return last != nil && !last.Exported
}

// endedLastJob returns the latest run if the concurrencyPolicy is Forbid, and its Job is neither in the export nor
// in status.active. Otherwise it returns nil.
func (s *CronSnapshot) endedLastJob() *Run {
	if s.Spec.ConcurrencyPolicy != cronjob.ForbidConcurrent || !s.LacksLastJob() || len(s.Status.Active) > 0 {
		return nil
	}
	return s.byJob[s.JobName(s.Last)]
}

// assumeEndOfLastJob takes the lastSuccessfulTime for the end of the latest Job, unless that success belongs
// to one of the exported jobs. A Job that was started by hand sets that time too.
func (s *CronSnapshot) assumeEndOfLastJob(jobs []*job.Job) {
	success := field.ValueOr(s.Status.LastSuccessfulTime, time.Time{})
	endedThen := func(j *job.Job) bool { return success.Equal(field.ValueOr(j.Status.CompletionTime, time.Time{})) }
	if last := s.endedLastJob(); last != nil && success.After(s.Last) && !slices.ContainsFunc(jobs, endedThen) {
		last.Ended, last.endIsAssumed = success, true
	}
}

// AssumesEndOf reports whether only the lastSuccessfulTime shows when the named Job ended.
func (s *CronSnapshot) AssumesEndOf(name string) bool {
	return field.ValueOr(s.byJob[name], Run{}).endIsAssumed
}

// TrustActiveList is for an export that leaves out the Jobs. If a Job in status.active would explain the missed runs,
// and nothing else does, that Job becomes the obstacle. Runs stay as they are, because the Job may have ended.
func (s *CronSnapshot) TrustActiveList() {
	latest := s.byJob[s.JobName(s.Last)]
	if latest == nil || s.Spec.ConcurrencyPolicy != cronjob.ForbidConcurrent {
		return
	}
	isListed := slices.ContainsFunc(s.Status.Active, func(ref jobsim.ObjectReference) bool { return ref.Name == latest.Job })
	mayBeRunning := isListed && latest.Outcome == RunUnknown && !s.isLongPastActiveDeadline(latest)
	hasMissedRun := slices.ContainsFunc(s.Runs, func(r Run) bool { return r.Outcome == RunMissed })
	isUnexplained := s.Obstacle.Kind == "" || s.Obstacle.Kind == AwaitsNextSync
	if mayBeRunning && hasMissedRun && isUnexplained {
		s.Obstacle = Cause{Kind: HeldBack, Detail: latest.Job}
	}
}

// isLongPastActiveDeadline reports whether the template's activeDeadlineSeconds should have ended a run's Job by now.
func (s *CronSnapshot) isLongPastActiveDeadline(r *Run) bool {
	spec := &s.Spec.JobTemplate.Spec
	startsSuspended := field.ValueOr(spec.Suspend, false) // the deadline does not run while the Job waits in a queue
	if spec.ActiveDeadlineSeconds == nil || startsSuspended {
		return false
	}
	deadline := apitime.Seconds(*spec.ActiveDeadlineSeconds)
	grace := apitime.Seconds(field.ValueOr(spec.Template.Spec.TerminationGracePeriodSeconds, 30))
	// The Job before it may have delayed its start, but not beyond the next scheduled time.
	latestStart := history.Earlier(r.Scheduled.Add(deadline), s.Schedule.Next(r.Scheduled))
	return s.now.Sub(latestStart.Add(deadline).Add(grace)) > longKubeletWait
}
