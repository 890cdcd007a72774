package forecast

import (
	"time"

	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/sim/internal/diagnosis"
)

// This file keeps the results that rest on an assumption out of the fields that state facts. The text
// states each assumption with its result, so it must be written first.

// withdrawAssumedOutcome moves the outcome to forecast.Assumed if the input cannot decide it.
func (j *inputJob) withdrawAssumedOutcome(forecast *Job) {
	if odds := forecast.Odds; odds != nil && odds.P > 0 && odds.P < 1 { // other simulations have ended differently
		forecast.DependsOn = dependsOnChance
	}
	if forecast.DependsOn == "" {
		return
	}
	forecast.Assumed = forecast.outcome()
	forecast.Status = Unknown
	forecast.Reason = ""
	forecast.End = time.Time{}
	forecast.FailedIndexes = field.ValueOr(j.Status.FailedIndexes, "")
}

// unknownOfEnd names the unknown on which the time of the Job's end depends, or returns "" if there is none.
func (j *inputJob) unknownOfEnd(forecast *Job) string {
	switch {
	case forecast.DependsOn != "":
		return forecast.DependsOn
	case j.waitsInQueue():
		return dependsOnQueue
	case !forecast.End.IsZero() && !j.knowsEndTime(forecast): // the outcome is known, but its time is not
		return dependsOnRunTime
	}
	return ""
}

// withdrawAssumedRun clears a CronJob's next run if that run depends on a Job whose end is unknown.
// The CronJob's Jobs must have their forecasts.
func (s *simulator) withdrawAssumedRun(forecast *CronJob) {
	forecast.DependsOn = s.unknownOfNextRun(forecast)
	if forecast.DependsOn != "" {
		forecast.Skipped = false
		forecast.Next = time.Time{}
	}
}

// unknownOfNextRun returns the value of CronJob.DependsOn.
func (s *simulator) unknownOfNextRun(forecast *CronJob) string {
	snapshot := s.cronSnapshots[namespacedName{namespace: forecast.Namespace, name: forecast.Name}]
	hasOtherObstacle := snapshot.Obstacle.Kind != "" && snapshot.Obstacle.Kind != diagnosis.HeldBack
	if hasOtherObstacle || forecast.Scheduled.IsZero() || !waitsForItsJob(snapshot) {
		return ""
	}
	if s.hasUnlistedJob(snapshot.CronJob) || s.trustsActiveList(snapshot.CronJob) {
		return dependsOnMissingJob
	}
	_, unfinished := s.jobsOf(snapshot.CronJob)
	for _, j := range unfinished {
		if j.endDependsOn != "" && !s.deadlineEndsInTime(j, forecast) {
			return j.endDependsOn
		}
	}
	return ""
}
