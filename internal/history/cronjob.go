package history

import (
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
)

// CronJob is what the revisions of a CronJob show.
type CronJob struct {
	Common
	Spec cronjob.Spec
}

// Observe implements [Object].
func (f *CronJob) Observe(v Revision) {
	f.Common.Observe(v)
	f.Spec = v.Object.(*cronjob.CronJob).Spec
}

func cronJobTimes(o jobsim.Object) []*time.Time {
	s := &o.(*cronjob.CronJob).Status
	return []*time.Time{s.LastScheduleTime, s.LastSuccessfulTime}
}
