package sim_test

import (
	"cmp"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

func totalQueued(t *testing.T, c *sim.Cluster) (queued time.Duration) {
	usage, err := c.Usage()
	require.NoError(t, err)
	for _, j := range usage.Jobs {
		queued += j.Queued
	}
	return queued
}

// Three Jobs of an hour take turns, so the second waits for one hour, and the third for two.
func TestQueuedIsTheSameForANodeAndAQuota(t *testing.T) {
	gpu := pod.ResourceList{"nvidia.com/gpu": "1"}
	for name, test := range map[string]struct {
		config  sim.Config
		objects []jobsim.Object
	}{
		"a node with one GPU": {config: sim.Config{Nodes: []sim.Node{{Name: "a", Allocatable: gpu}}}},
		"a quota of one pod":  {config: sim.Config{Quotas: []sim.PodQuota{{Name: "team", Pods: 1}}}},
		"a quota of one GPU":  {objects: []jobsim.Object{teamQuota(pod.ResourceList{"requests.nvidia.com/gpu": "1"})}},
	} {
		t.Run(name, func(t *testing.T) {
			test.config.Workload, test.config.RecordUsage = workload.MustParseRun("succeed after 1h"), true
			c := newCluster(t, test.config, test.objects...)
			for _, name := range []string{"a", "b", "c"} {
				require.NoError(t, c.Create(job.New(name, "app:1").WithLimits(gpu)))
			}
			require.NoError(t, c.Run())
			assert.InDelta(t, 180, totalQueued(t, c).Minutes(), 3)
		})
	}
}

// Unless a row says otherwise, a pod runs for ten minutes. Each cluster runs for an hour.
func TestQueuedUnderAQuota(t *testing.T) {
	const m = time.Minute
	type edits map[time.Duration]func(*job.Spec)
	x := job.New("x", "app:1")
	quota := func(pods int) []sim.PodQuota { return []sim.PodQuota{{Name: "team", Pods: pods}} }
	podFault := sim.Fault{Verb: sim.VerbCreate, Kind: pod.Kind, Until: 20 * m}
	lookalike := podFault
	lookalike.Failure, lookalike.Message = sim.Forbidden, "a webhook has exceeded quota: calls"
	for name, test := range map[string]struct {
		config  sim.Config
		objects []jobsim.Object
		run     string
		edits   edits
		want    time.Duration
	}{
		"a roomy quota": {config: sim.Config{Quotas: quota(5)}, objects: []jobsim.Object{x.WithParallelism(3)}},
		"a back-off":    {config: sim.Config{Quotas: quota(1)}, objects: []jobsim.Object{x}, run: "fail after 1m"},
		"an API outage": {config: sim.Config{Quotas: quota(1), Faults: []sim.Fault{podFault}}, objects: []jobsim.Object{x}},
		"a missing ServiceAccount": {
			config:  sim.Config{Quotas: quota(1), Missing: []sim.Reference{{Kind: "ServiceAccount", Name: "default"}}},
			objects: []jobsim.Object{x},
		},
		"a refusal with a quota's words":   {config: sim.Config{Faults: []sim.Fault{lookalike}}, objects: []jobsim.Object{x}},
		"a pod without a required request": {objects: []jobsim.Object{teamQuota(pod.ResourceList{"cpu": "1"}), x}},
		"the pods of one Job take turns": {
			config:  sim.Config{Quotas: quota(1)},
			objects: []jobsim.Object{x.WithParallelism(3).WithCompletions(3)},
			want:    20 * m,
		},
		"a lower parallelism ends the wait": {
			config:  sim.Config{Quotas: quota(1)},
			objects: []jobsim.Object{x.WithParallelism(2).WithCompletions(2)},
			edits:   edits{4 * m: func(s *job.Spec) { s.Parallelism = new(int32(1)) }},
			want:    4 * m,
		},
		"a work queue's first success ends the wait": {
			config:  sim.Config{Quotas: quota(2)},
			objects: []jobsim.Object{x.WithParallelism(3)},
			run:     "succeed after 10m, succeed after 30m",
			want:    10 * m,
		},
		"a suspension counts once": {
			config:  sim.Config{Quotas: quota(0)},
			objects: []jobsim.Object{x},
			edits:   edits{10 * m: func(s *job.Spec) { s.Suspend = new(true) }, 20 * m: func(s *job.Spec) { s.Suspend = new(false) }},
			want:    time.Hour,
		},
		"the controller's cache lags": {
			config:  sim.Config{Quotas: quota(0), WatchLag: map[sim.Component]time.Duration{sim.ComponentJobController: time.Second}},
			objects: []jobsim.Object{x},
			want:    time.Hour,
		},
		"Intercept gets a plain APIError and replaces it": {
			config: sim.Config{Quotas: quota(0), Intercept: func(_ sim.Call, do func() error) error {
				if err := do(); err != nil {
					assert.IsType(t, new(sim.APIError), err)
					return fmt.Errorf("logged: %v", err)
				}
				return nil
			}},
			objects: []jobsim.Object{x},
			want:    time.Hour,
		},
	} {
		t.Run(name, func(t *testing.T) {
			test.config.Workload, test.config.RecordUsage = workload.MustParseRun(cmp.Or(test.run, "succeed after 10m")), true
			c := newCluster(t, test.config, test.objects...)
			for at, edit := range test.edits {
				c.At(at, func(c *sim.Cluster) error { return c.UpdateJob("", "x", func(j *job.Job) { edit(&j.Spec) }) })
			}
			require.NoError(t, c.RunFor(time.Hour))
			assert.InDelta(t, test.want.Seconds(), totalQueued(t, c).Seconds(), 3) // a sync follows a pod's change by a second
		})
	}
}

func TestQuotaRefusesAUsersPodWithAPlainAPIError(t *testing.T) {
	c := newCluster(t, sim.Config{Quotas: []sim.PodQuota{{Name: "team"}}})
	assert.IsType(t, new(sim.APIError), c.Create(podWithDeadline("a", nil)))
}
