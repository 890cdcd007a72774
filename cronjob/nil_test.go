package cronjob_test

import (
	"testing"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/dev/nilcall"
)

func TestNothingPanicsOnNil(t *testing.T) {
	nilcall.Package{
		Functions: map[string]any{
			"New": cronjob.New,

			"ParseSchedule":  cronjob.ParseSchedule,
			"Rules":          cronjob.Rules,
			"SlotOf":         cronjob.SlotOf,
			"UpdateWarnings": cronjob.UpdateWarnings,
			"Validate":       cronjob.Validate,
			"ValidateUpdate": cronjob.ValidateUpdate,
			"Warnings":       cronjob.Warnings,
		},
		Types: []any{
			(*cronjob.Controller)(nil), (*cronjob.CronJob)(nil), (*cronjob.GetError)(nil), (*cronjob.Observation)(nil),
			(*cronjob.Reads)(nil), (*cronjob.Results)(nil), (*cronjob.Schedule)(nil), (*cronjob.Status)(nil),
		},
	}.Check(t)
}
