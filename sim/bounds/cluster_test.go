package bounds_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/bounds"
	"github.com/jobsim/jobsim/sim/workload"
)

var tenMinutes = workload.Extent{Shortest: 10 * time.Minute, Longest: 10 * time.Minute, MaySucceed: true}

func fourAtOnce() *job.Job {
	j := job.New("report", "app:1")
	j.Spec.Completions, j.Spec.Parallelism = new(int32(4)), new(int32(4))
	return j
}

func TestAClusterThatChangesTheRunIsRefused(t *testing.T) {
	quota := func(pods int) sim.Config { return sim.Config{Quotas: []sim.PodQuota{{Name: "small", Pods: pods}}} }
	node := func(pods int) sim.Config { return sim.Config{Nodes: []sim.Node{{Name: "a", Pods: pods}}} }
	for name, c := range map[string]struct {
		cfg     sim.Config
		refused string // the setting that the error names, or "" if there are bounds
	}{
		"a tight quota": {quota(3), "quotas"},
		"a roomy quota": {quota(4), ""},
		"a tight node":  {node(3), "nodes"},
		"a roomy node":  {node(4), ""},
		"a step":        {sim.Config{Steps: []sim.Step{{At: time.Hour, Do: func(*sim.Cluster) error { return nil }}}}, "steps"},
		"preemptions":   {sim.Config{PreemptEvery: 1000 * time.Hour}, "preemptEvery"},
		"own latencies": {sim.Config{PodLatency: func(*pod.Pod) sim.Latency { return sim.Latency{} }}, "podLatency"},
		"a time limit":  {sim.Config{MaxTime: time.Minute, RecordUsage: true}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			b, err := bounds.OfIn(c.cfg, fourAtOnce(), tenMinutes)
			if c.refused == "" {
				require.NoError(t, err)
				assert.Equal(t, 10*time.Minute+second, b.Latest.At)
				return
			}
			require.ErrorAs(t, err, new(*bounds.UnsupportedError))
			assert.ErrorContains(t, err, "through "+c.refused)
		})
	}
}

func TestListedNodesMustSuitThePods(t *testing.T) {
	cfg := sim.Config{Nodes: []sim.Node{{Name: "large", Pods: 110}, {Name: "small", Pods: 1}}}
	for name, isRefused := range map[string]bool{"large": false, "small": true, "absent": true} {
		j := fourAtOnce()
		j.Spec.Template.Spec.NodeSelector = map[string]string{"kubernetes.io/hostname": name}
		_, err := bounds.OfIn(cfg, j, tenMinutes)
		assert.Equal(t, isRefused, err != nil, "%s: %v", name, err)
	}
}

func TestBoundsIncludeTheLatency(t *testing.T) {
	cfg := sim.Config{Latency: sim.Latency{Schedule: 100 * time.Millisecond, Pull: time.Minute, Start: 2 * second}}
	b, err := bounds.OfIn(cfg, job.New("report", "app:1"), tenMinutes)
	require.NoError(t, err)
	const want = 11*time.Minute + 3100*time.Millisecond // the three delays, the run, and a second until the sync
	for _, end := range []bounds.End{b.Earliest, b.Latest} {
		assert.Equal(t, want, end.At)
		assert.True(t, end.IsExact)
	}
	assert.Equal(t, []string{"1m2.1s: pod 1 begins and succeeds after 10m0s", "11m3.1s: Complete"}, b.Latest.Path.Steps)
}

// With a back-off of a second, a run that is a little shorter than the longest can end the Job later.
func TestQuickRestartsCanShiftTheLastSync(t *testing.T) {
	j := job.New("pi", "perl:5.34").WithRestartPolicy(pod.RestartOnFailure).WithBackoffLimit(4)
	var cfg sim.Config
	cfg.Kubelet.CrashLoop.Initial, cfg.Kubelet.CrashLoop.Max = second, 2*second
	runs := workload.Extent{Shortest: second, Longest: second + time.Millisecond, MayFail: true}
	b, err := bounds.OfIn(cfg, j, runs)
	require.NoError(t, err)
	for seed := range uint64(20) {
		length := workload.Chance(0.5, workload.After(runs.Shortest, workload.Fail()), workload.AfterUniform(runs.Shortest, runs.Longest, workload.Fail()))
		assert.LessOrEqual(t, playIn(t, cfg, j, seed, length).at, b.Latest.At)
	}
}
