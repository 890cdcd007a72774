package timeline_test

import (
	"bytes"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/timeline"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestACausePrecedesItsEffectInOneInstant(t *testing.T) {
	for name, test := range map[string]struct {
		editAt time.Duration
		want   string
	}{
		"a deadline during a back-off": {time.Second, `2m30s +\S+ The deadline passed.*\n +2m30s +\S+ The Job failed`},
		"an edit at the new deadline":  {150 * time.Second, `2m30s +\S+ The spec was changed.*\n +2m30s +\S+ The deadline passed`},
	} {
		t.Run(name, func(t *testing.T) {
			c := simtest.New(t, sim.Config{Workload: workload.MustParseRun("fail after 30s")}, job.New("pi", "perl"))
			r := timeline.Record(c)
			c.At(test.editAt, func(c *sim.Cluster) error {
				return c.UpdateJob("default", "pi", func(j *job.Job) { j.Spec.ActiveDeadlineSeconds = new(int64(150)) })
			})
			simtest.Run(t, c)
			var b bytes.Buffer
			require.NoError(t, r.Picture().WriteText(&b, timeline.TextOptions{}))
			assert.Regexp(t, test.want, b.String())
		})
	}
}
