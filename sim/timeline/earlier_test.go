package timeline_test

import (
	"bytes"
	"encoding/json"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/timeline"
	"github.com/jobsim/jobsim/sim/workload"
)

// The container fails five times and then succeeds. Its runs take 20s, and start at 0s, 20s, 50s,
// 1m30s, 2m30s and 4m10s.
func TestRunsThatAPodNoLongerShows(t *testing.T) {
	for _, test := range []struct {
		name      string
		snapshots []time.Duration
		from, to  time.Duration
		label     string
	}{
		{"after the end", []time.Duration{time.Hour}, 0, 150 * time.Second, "4 earlier runs"},
		{"in a crash loop", []time.Duration{2 * time.Minute}, 0, 90 * time.Second, "3 earlier runs"},
		{"between two snapshots", []time.Duration{45 * time.Second, time.Hour}, 40 * time.Second, 150 * time.Second, "2 earlier runs"},
	} {
		t.Run(test.name, func(t *testing.T) {
			j := job.New("of", "bash:5").WithRestartPolicy(pod.RestartOnFailure).WithBackoffLimit(9)
			run, err := workload.ParseRun("fail x5 after 20s, succeed after 20s")
			require.NoError(t, err)
			c := simtest.New(t, sim.Config{Workload: run}, j)
			recorder := timeline.Record(c)
			var file bytes.Buffer
			for _, at := range test.snapshots {
				require.NoError(t, c.RunFor(at-c.Elapsed()))
				require.NoError(t, json.NewEncoder(&file).Encode(c.PodsOf("default", "of")[0]))
			}
			p, err := timeline.Read(&file)
			require.NoError(t, err)

			spans := spansOf(p, timeline.EarlierRuns)
			require.NotEmpty(t, spans)
			s := spans[len(spans)-1]
			assert.Equal(t, []any{test.from, test.to, test.label}, []any{s.From, s.To, s.Label})
			assert.Empty(t, spansOf(p, timeline.Starting))
			for _, wait := range spansOf(p, timeline.CrashLoop) {
				assert.GreaterOrEqual(t, wait.From, s.To)
			}
			assert.Empty(t, spansOf(recorder.Picture(), timeline.EarlierRuns), "a recording has every run")
		})
	}
}
