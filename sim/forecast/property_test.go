package forecast_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/forecast"
	"github.com/jobsim/jobsim/sim/workload"
)

func objectsOf(c *sim.Cluster) []jobsim.Object {
	return slices.Concat(c.Objects(cronjob.Kind, ""), c.Objects(job.Kind, ""), c.Objects(pod.Kind, ""))
}

// export returns the JSON that kubectl prints for the objects.
func export(t *testing.T, items []jobsim.Object) io.Reader {
	t.Helper()
	data, err := json.Marshal(map[string]any{"apiVersion": "v1", "kind": "List", "items": items})
	require.NoError(t, err)
	return bytes.NewReader(data)
}

// randomJob returns a Job and a workload whose outcomes depend only on the attempt.
func randomJob(r *rand.Rand) (*job.Job, workload.Workload) {
	j := job.New("j", "busybox:1").WithBackoffLimit(r.Int32N(8))
	if r.IntN(3) == 0 {
		j = j.WithRestartPolicy(pod.RestartOnFailure)
	} else {
		j = j.WithRestartPolicy(pod.RestartNever)
	}
	if r.IntN(2) == 0 {
		j = j.WithCompletions(1 + r.Int32N(5)).WithParallelism(1 + r.Int32N(3))
		if r.IntN(2) == 0 {
			j = j.WithCompletionMode(job.Indexed)
			if j.Spec.Template.Spec.RestartPolicy == pod.RestartNever && r.IntN(3) > 0 {
				j = j.WithBackoffLimitPerIndex(r.Int32N(4))
				j.Spec.BackoffLimit = nil
			}
		}
	}
	if r.IntN(4) == 0 {
		j = j.WithActiveDeadlineSeconds(20 + r.Int64N(600))
	}
	if r.IntN(4) == 0 {
		j = j.WithInitContainer("init", "busybox:1")
	}
	if r.IntN(6) == 0 {
		j.Spec.Template.Spec.ActiveDeadlineSeconds = new(10 + r.Int64N(100))
	}
	if r.IntN(6) == 0 {
		j = j.WithSidecar("sidecar", "busybox:1")
	}
	seed, failures, longest := r.Uint64(), 0.3+0.7*r.Float64(), []int{30, 120, 900}[r.IntN(3)]
	return j, workload.Func(func(a workload.Attempt) workload.Outcome {
		r := rand.New(rand.NewPCG(seed, uint64((a.Index+1)<<24|a.Replica<<16|a.Run<<8|len(a.Container))))
		o := workload.Outcome{After: time.Duration(3+r.IntN(longest)) * time.Second, Hang: a.Container == "sidecar"}
		if r.Float64() < failures && (a.Container != "init" || r.IntN(3) == 0) {
			o.ExitCode = 1
		}
		return o
	})
}

// TestForecastMatchesTheRestOfTheRun cuts random runs at random instants.
func TestForecastMatchesTheRestOfTheRun(t *testing.T) {
	cases := uint64(500)
	if os.Getenv("JOBSIM_SLOW") != "" {
		cases = 10_000
	}
	for seed := range cases {
		r := rand.New(rand.NewPCG(seed, 0))
		j, w := randomJob(r)
		whole, err := sim.RunJob(j, w)
		require.NoError(t, err)
		// The workload depends on the order of the pods, which only their names show within one second.
		c, err := sim.New(sim.Config{Workload: w, NumberedPods: true})
		require.NoError(t, err)
		require.NoError(t, c.Create(j))
		require.NoError(t, c.RunFor(time.Duration(r.Int64N(int64(whole.Duration)))))

		f, err := forecast.Read(forecast.Options{Now: c.Now(), Workload: w}, export(t, objectsOf(c)))
		require.NoError(t, err, "seed %d", seed)
		end := f.Jobs[0]
		about := fmt.Sprintf("seed %d at %s:\n%s\n%s", seed, c.Elapsed(), f, whole)
		assert.Equal(t, []any{whole.Status, whole.Reason, whole.Pods}, []any{end.Status, end.Reason, c.Result("", "j").Pods + end.NewPods}, about)
		assert.Equal(t, whole.Restarts, c.Result("", "j").Restarts+end.NewRestarts, about)
		assert.WithinDuration(t, c.Start().Add(whole.Duration), end.End, 2*time.Second, about)
		if next := f.Jobs[0].Next; !next.IsZero() {
			before := c.Result("", "j")
			require.NoError(t, c.RunUntil(func(c *sim.Cluster) bool {
				after := c.Result("", "j")
				return after.Pods > before.Pods || after.Restarts > before.Restarts || after.Status != sim.JobRunning
			}), about)
			assert.WithinDuration(t, c.Now(), next, 2*time.Second, about)
		}
	}
}
