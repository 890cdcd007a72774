package lint

import (
	"fmt"
	"time"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/sim"
)

// replaceStarves reports a CronJob with concurrencyPolicy Replace whose every Job is still running
// at the next scheduled time.
func (s *subject) replaceStarves() *Finding {
	if !s.hasConcurrencyPolicy(cronjob.ReplaceConcurrent) || s.isSuspendedCronJob() {
		return nil
	}
	if field.ValueOr(s.job.Spec.Completions, 1) == 0 {
		return nil // the Job completes without a pod
	}
	runTime := s.shortestRunTime()
	deadline, hasDeadline := s.deadline()
	if hasDeadline && deadline < runTime {
		return nil // deadlineTooShort reports it
	}
	gap, ok := s.longestGapBelow(runTime)
	if !ok {
		return nil
	}
	return &Finding{
		Field:   "spec.concurrencyPolicy",
		Message: "no Job ever completes, because Replace deletes each one at the next scheduled time; schedule it less often, or shorten the run",
		Arithmetic: fmt.Sprintf("a successful run takes at least %s, and scheduled times are at most %s apart",
			concise(runTime), concise(gap)),
	}
}

// shortestRunTime returns a lower bound on the time that a pod needs to succeed. A container whose run
// time is unknown counts as 0.
func (s *subject) shortestRunTime() time.Duration {
	var initTime, mainTime time.Duration
	for _, c := range s.containers() {
		extent := s.extent(c)
		if c.isSidecar() || !extent.MaySucceed {
			continue
		}
		if c.isInit { // init containers run one after another
			initTime += extent.Shortest
		} else { // regular containers run side by side
			mainTime = max(mainTime, extent.Shortest)
		}
	}
	return initTime + mainTime
}

// longestGapBelow returns the longest interval between the scheduled times of a year. It reports false
// if an interval reaches the limit, or if the schedule never fires.
func (s *subject) longestGapBelow(limit time.Duration) (longest time.Duration, ok bool) {
	schedule, err := cronjob.Controller{}.Schedule(s.cronJob)
	if err != nil || schedule.Never() {
		return 0, false
	}
	// Only @every can fire more than once a minute, and its intervals are all equal.
	const minutesPerYear = 366 * 24 * 60
	at := schedule.Next(sim.DefaultStart)
	end := at.AddDate(1, 0, 0)
	for n := 0; n < minutesPerYear && at.Before(end); n++ {
		next := schedule.Next(at)
		gap := next.Sub(at)
		if next.IsZero() || gap >= limit {
			return 0, false
		}
		longest = max(longest, gap)
		at = next
	}
	return longest, true
}
