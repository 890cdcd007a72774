package whatif

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestReportSaysWhichRunsAreReplaced(t *testing.T) {
	const some = "Some runs are replaced even if nothing goes wrong."
	for name, c := range map[string]struct {
		schedule string
		work     workload.Outcome
		want     string // or "" if no run completes
	}{
		"the first run":    {"0 9,10 * * *", workload.Outcome{After: 90 * time.Minute}, "about 1 of 2 runs are replaced: those whose next run is due within 1h."},
		"a later run":      {"0 3,12,13 * * *", workload.Outcome{After: 90 * time.Minute}, "about 1 of 3 runs are replaced"},
		"two gaps":         {"0 9,10,12 * * *", workload.Outcome{After: 3 * time.Hour}, "about 2 of 3 runs are replaced: those whose next run is due within 2h."},
		"a repeated time":  {"30 2 * * *", workload.Outcome{After: 90 * time.Minute}, "only a run whose time a clock change repeats"},
		"all are too long": {"0 9,10 * * *", workload.Outcome{After: 25 * time.Hour}, ""},
		"all hang":         {"0 9,10 * * *", workload.Outcome{Hang: true}, ""},
		"an even schedule": {"0 * * * *", workload.Outcome{After: 90 * time.Minute}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			cron := cronjob.New("pay", c.schedule, pay)
			cron.Spec.ConcurrencyPolicy, cron.Spec.TimeZone = cronjob.ReplaceConcurrent, new("Europe/Berlin")
			r := assessed(t, doing(cron, c.work), "oom")
			w := r.Weakness(NeverCompletes)
			require.NotNil(t, w)
			assert.True(t, w.Critical)
			assert.Equal(t, c.want != "", w.Title() == some, w.Title())
			assert.Contains(t, strings.Join(r.undisturbed().Explanation, " "), c.want)
		})
	}
}
