package forecast_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// An obstacle keeps all pods of a Job from starting, until it is removed.
type obstacle struct {
	name string
	// add changes the pod template and the cluster. The obstacle is there during the spans.
	add func(t *testing.T, spec *pod.Spec, config *sim.Config, spans []span)
	// remove is called at the end of each span, and restore at its start. They are nil if add has set the times.
	remove, restore func(*sim.Cluster) error
}

// A span is measured from the start of the cluster. It never ends if until is 0.
type span struct{ from, until time.Duration }

// newCluster returns a cluster in which the obstacle blocks pods with the given spec during the spans.
func (o obstacle) newCluster(t *testing.T, seed uint64, spec *pod.Spec, spans ...span) *sim.Cluster {
	config := sim.Config{Seed: seed, Workload: workload.FromCommand()}
	o.add(t, spec, &config, spans)
	c, err := sim.New(config)
	require.NoError(t, err)
	web := &pod.Pod{ObjectMeta: jobsim.ObjectMeta{Name: "web"}}
	web.Spec.Containers = []pod.Container{{Name: "web", Image: "web:1", Command: []string{"sleep", "infinity"}}}
	require.NoError(t, c.Create(web))
	if o.remove == nil {
		return c
	}
	if spans[0].from > 0 {
		require.NoError(t, o.remove(c))
	}
	for _, s := range spans {
		if s.from > 0 {
			c.At(s.from, o.restore)
		}
		if s.until > 0 {
			c.At(s.until, o.remove)
		}
	}
	return c
}

var dbSecret = sim.Reference{Kind: "Secret", Name: "db"}

func createSecret(c *sim.Cluster) error { return c.SetMissing(dbSecret, false) }
func deleteSecret(c *sim.Cluster) error { return c.SetMissing(dbSecret, true) }

var startupTaint = []pod.Taint{{Key: "example.com/starting", Effect: "NoSchedule"}}

func faultInCreation(failure sim.Failure) obstacle {
	return obstacle{name: string(failure), add: func(_ *testing.T, _ *pod.Spec, config *sim.Config, spans []span) {
		for _, s := range spans {
			config.Faults = append(config.Faults, sim.Fault{Verb: sim.VerbCreate, Kind: pod.Kind, Failure: failure, From: s.from, Until: s.until})
		}
	}}
}

var obstacles = []obstacle{
	{
		name: "Secret in env",
		add: func(t *testing.T, spec *pod.Spec, config *sim.Config, _ []span) {
			require.NoError(t, json.Unmarshal([]byte(`{"envFrom": [{"secretRef": {"name": "db"}}]}`), &spec.Containers[0].Extra))
			config.Missing = []sim.Reference{dbSecret}
		},
		remove:  createSecret,
		restore: deleteSecret,
	},
	{
		name: "Secret in a volume",
		add: func(t *testing.T, spec *pod.Spec, config *sim.Config, _ []span) {
			require.NoError(t, json.Unmarshal([]byte(`{"volumes": [{"name": "v", "secret": {"secretName": "db"}}]}`), &spec.Extra))
			require.NoError(t, json.Unmarshal([]byte(`{"volumeMounts": [{"name": "v", "mountPath": "/v"}]}`), &spec.Containers[0].Extra))
			config.Missing = []sim.Reference{dbSecret}
		},
		remove:  createSecret,
		restore: deleteSecret,
	},
	{
		name: "small node",
		add: func(_ *testing.T, spec *pod.Spec, config *sim.Config, _ []span) {
			spec.Containers[0].Resources.Requests = pod.ResourceList{"cpu": "2"}
			config.Nodes = []sim.Node{{Name: "small", Allocatable: pod.ResourceList{"cpu": "1"}}}
		},
		remove:  func(c *sim.Cluster) error { return c.AddNode(sim.Node{Name: "large"}) },
		restore: func(c *sim.Cluster) error { return c.RemoveNode("large") },
	},
	{
		name: "taint",
		add: func(_ *testing.T, _ *pod.Spec, config *sim.Config, _ []span) {
			config.Nodes = []sim.Node{{Name: "new", Taints: startupTaint}}
		},
		remove:  func(c *sim.Cluster) error { return c.UpdateNode("new", func(n *sim.Node) { n.Taints = nil }) },
		restore: func(c *sim.Cluster) error { return c.UpdateNode("new", func(n *sim.Node) { n.Taints = startupTaint }) },
	},
	{
		name: "gate",
		add: func(_ *testing.T, spec *pod.Spec, _ *sim.Config, _ []span) {
			spec.SchedulingGates = []pod.SchedulingGate{{Name: "example.com/gate"}}
		},
		remove: func(c *sim.Cluster) error {
			open := func(p *pod.Pod) { // later pods are admitted at once
				if len(p.Spec.SchedulingGates) > 0 && p.DeletionTimestamp == nil {
					c.At(c.Elapsed(), func(c *sim.Cluster) error {
						return c.Update(pod.Kind, p.Namespace, p.Name, func(o jobsim.Object) { o.(*pod.Pod).Spec.SchedulingGates = nil })
					})
				}
			}
			for _, p := range c.Pods("") {
				open(p)
			}
			c.Watch(func(e sim.WatchEvent) {
				if p, ok := e.Object.(*pod.Pod); ok && e.Type == sim.Added {
					open(p)
				}
			})
			return nil
		},
	},
	{
		name: "quota",
		add: func(_ *testing.T, _ *pod.Spec, config *sim.Config, _ []span) {
			config.Quotas = []sim.PodQuota{{Name: "q", Pods: 1}} // the pod web uses it up
		},
		remove:  func(c *sim.Cluster) error { return c.SetPodQuota("default", "q", 100) },
		restore: func(c *sim.Cluster) error { return c.SetPodQuota("default", "q", 1) },
	},
	faultInCreation(sim.Timeout),
	faultInCreation(sim.Conflict),
	faultInCreation(sim.ConnectionRefused),
}

// slowStart starts a random Job whose obstacle passes within five minutes, unless it lasts.
func slowStart(t *testing.T, seed uint64, lasts bool) (c *sim.Cluster, name string) {
	r := rand.New(rand.NewPCG(seed, 3))
	parallelism := 1 + r.Int32N(3)
	j := job.New("j", "busybox:1").WithParallelism(parallelism).WithCompletions(parallelism + r.Int32N(3))
	j = j.WithRestartPolicy([]pod.RestartPolicy{pod.RestartNever, pod.RestartOnFailure}[r.IntN(2)])
	if r.IntN(2) == 0 {
		j = j.WithCompletionMode(job.Indexed)
	}
	if r.IntN(2) == 0 {
		j = j.WithActiveDeadlineSeconds(600 + r.Int64N(600))
	}
	spec := &j.Spec.Template.Spec
	spec.Containers[0].Command = []string{"sleep", fmt.Sprint(10 + r.IntN(200))}

	o := obstacles[seed%uint64(len(obstacles))]
	// After four minutes, the next retry of a mount or a creation can fall beyond the five minutes. Until that
	// retry, the export is the same as for a lasting obstacle.
	until := time.Duration(1+r.IntN(240)) * time.Second
	if lasts {
		until = 0
	}
	c = o.newCluster(t, seed, spec, span{until: until})
	require.NoError(t, c.Create(j))
	return c, o.name
}

// A forecast that depends on nothing must come true, although the obstacle passes.
func TestForecastOfASlowStart(t *testing.T) {
	heldUp := map[string]bool{}
	for seed := range slow.Sample(90, 900) {
		c, name := slowStart(t, seed, false)
		r := rand.New(rand.NewPCG(seed, 4))
		require.NoError(t, c.RunFor(time.Duration(r.Int64N(int64(6*time.Minute)))))
		f := forecastOfCluster(t, c)
		about := fmt.Sprintf("seed %d, %s, at %s:\n%s", seed, name, c.Elapsed(), f)
		require.NoError(t, c.RunUntil(func(c *sim.Cluster) bool { return c.Job("", "j").Status.Finished() }), about)

		got, want := f.Jobs[0], c.Result("", "j")
		if got.DependsOn == "NewObstacle" {
			heldUp[name] = true
			continue
		}
		assert.Empty(t, got.DependsOn, about)
		assert.Equal(t, want.Status, got.Status, "%s\n%s", about, want)
	}
	assert.Len(t, heldUp, len(obstacles), "each obstacle must hold up some Job")
}

func TestLastingObstacleIsStuckAfterFiveMinutes(t *testing.T) {
	for seed := range slow.Sample(45, 450) {
		c, name := slowStart(t, seed, true)
		r := rand.New(rand.NewPCG(seed, 4))
		require.NoError(t, c.RunFor(5*time.Minute+time.Duration(1+r.IntN(290))*time.Second))
		f := forecastOfCluster(t, c)
		about := fmt.Sprintf("seed %d, %s, at %s:\n%s", seed, name, c.Elapsed(), f)
		assert.Equal(t, "Job j is stuck.", f.Jobs[0].Explanation[0], about)
		assert.Empty(t, f.Jobs[0].DependsOn, about)
		assert.NotEqual(t, job.Complete, f.Jobs[0].Status, about)
	}
}
