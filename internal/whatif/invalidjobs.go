package whatif

import (
	"fmt"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/workloads/firstrun"
)

// invalidJobsAdvice returns how to make the CronJob's Jobs valid, or nil if they are valid.
func invalidJobsAdvice(cron *cronjob.CronJob) []Advice {
	refusal := firstrun.RefusalOf(cron)
	if refusal == nil {
		return nil
	}
	return []Advice{{
		Change: fmt.Sprintf("To make its Jobs valid, %s. The field is %s.", refusal.Fix, refusal.Field),
		Cost:   "Anything that refers to the old value must change too.",
	}}
}
