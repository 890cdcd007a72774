package sim_test

import (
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

const (
	byHost = "kubernetes.io/hostname"
	byZone = "topology.kubernetes.io/zone"
)

func ofApp(app string) func(*job.Job) {
	return func(j *job.Job) { j.Spec.Template.Labels = map[string]string{"app": app} }
}

func appTerms(app, key string) []pod.PodAffinityTerm {
	return []pod.PodAffinityTerm{{TopologyKey: key, LabelSelector: &jobsim.LabelSelector{MatchLabels: map[string]string{"app": app}}}}
}

func nearApp(app, key string) func(*job.Job) {
	return func(j *job.Job) {
		j.Spec.Template.Spec.Affinity = &pod.Affinity{PodAffinity: &pod.PodAffinity{RequiredDuringSchedulingIgnoredDuringExecution: appTerms(app, key)}}
	}
}

func awayFromApp(app, key string) func(*job.Job) {
	return func(j *job.Job) {
		j.Spec.Template.Spec.Affinity = &pod.Affinity{PodAntiAffinity: &pod.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: appTerms(app, key)}}
	}
}

func zonedNode(name, zone string) sim.Node {
	return sim.Node{Name: name, Pods: 1, Labels: map[string]string{byZone: zone}}
}

func TestPodAffinityLimitsParallelism(t *testing.T) {
	plain := []sim.Node{{Name: "a", Pods: 1}, {Name: "b", Pods: 1}, {Name: "c", Pods: 1}}
	zoned := []sim.Node{zonedNode("a", "1"), zonedNode("b", "1"), zonedNode("c", "2")}
	for _, test := range []struct {
		name  string
		nodes []sim.Node
		rule  func(*job.Job)
		waves int
	}{
		{"apart in a cluster that nobody described", nil, awayFromApp("x", byHost), 1},
		{"apart on one node", []sim.Node{{Name: "a"}}, awayFromApp("x", byHost), 6},
		{"apart on two nodes", []sim.Node{{Name: "a"}, {Name: "b"}}, awayFromApp("x", byHost), 3},
		{"apart in two zones", zoned, awayFromApp("x", byZone), 3},
		{"apart in assumed zones", plain, awayFromApp("x", byZone), 2},
		{"together on one node", plain, nearApp("x", byHost), 6},
		{"together in assumed zones", plain, nearApp("x", byZone), 2},
	} {
		for _, latency := range []time.Duration{0, time.Second} {
			cfg := sim.Config{Nodes: test.nodes, Workload: workload.After(time.Hour, workload.Succeed())}
			cfg.Latency.Schedule = latency
			c := newCluster(t, cfg, task("x", parallel(6, 6), ofApp("x"), test.rule))
			require.NoError(t, c.Run(), test.name)
			assert.Equal(t, test.waves, int(c.Elapsed()/time.Hour), test.name)
		}
	}
}

func TestPodAffinityWaitsForItsPartner(t *testing.T) {
	c := newCluster(t, sim.Config{Workload: workload.Hang(), Nodes: []sim.Node{{Name: "a"}, {Name: "b"}}}, task("client", nearApp("db", byHost)))
	var idle *sim.IdleError
	require.ErrorAs(t, c.Run(), &idle)
	assert.Contains(t, idle.Waits[0].Message, "2 node(s) didn't match pod affinity rules")
	require.NoError(t, c.Create(task("other"), task("db", ofApp("db"))))
	assert.Equal(t, "b", nodeOf(t, c, "client"))
}

// The pod that must be retried waits behind one that differs only in its labels or namespace.
func TestExistingAntiAffinity(t *testing.T) {
	relabel := func(name string) func(*sim.Cluster) error {
		return func(c *sim.Cluster) error {
			return c.Update("Pod", "default", c.PodOf("default", name, 1).Name, func(o jobsim.Object) { o.(*pod.Pod).Labels["app"] = "z" })
		}
	}
	for name, change := range map[string]func(*sim.Cluster) error{
		"the other pod leaves": func(c *sim.Cluster) error { return c.DeleteJob("default", "avoids-y", jobsim.PropagateBackground) },
		"the pod is relabeled": relabel("y"),
		"a node is added":      func(c *sim.Cluster) error { return c.AddNode(sim.Node{Name: "b"}) },
	} {
		c := newCluster(t, sim.Config{Workload: workload.Hang(), Nodes: []sim.Node{{Name: "a"}}},
			task("avoids-x", awayFromApp("x", byHost)), task("avoids-y", awayFromApp("y", byHost)), task("x", ofApp("x")), task("y", ofApp("y")))
		require.Empty(t, nodeOf(t, c, "y"), name)
		assert.Contains(t, c.PodOf("default", "y", 1).Status.Condition(pod.Scheduled).Message, "existing pods anti-affinity rules")
		require.NoError(t, change(c), name)
		require.NoError(t, c.RunFor(time.Minute))
		assert.NotEmpty(t, nodeOf(t, c, "y"), name)
	}
}

func TestAntiAffinityAfterANodeChangesZone(t *testing.T) {
	c := newCluster(t, sim.Config{Workload: workload.Hang(), Nodes: []sim.Node{zonedNode("a", "1"), zonedNode("b", "1")}},
		task("x", ofApp("x")), task("y", awayFromApp("x", byZone)))
	require.Empty(t, nodeOf(t, c, "y"))
	require.NoError(t, c.UpdateNode("a", func(n *sim.Node) { n.Labels[byZone] = "2" }))
	assert.Equal(t, "b", nodeOf(t, c, "y"))
}

func TestAntiAffinityPreempts(t *testing.T) {
	c := newCluster(t, sim.Config{Workload: workload.Hang(), PriorityClasses: lowAndHigh, Nodes: []sim.Node{{Name: sim.DefaultNode}}},
		task("x", ofApp("x")), task("bystander"))
	require.NoError(t, c.RunFor(time.Minute))
	require.NoError(t, c.Create(task("urgent", ofClass("high"), awayFromApp("x", byHost))))
	require.NoError(t, c.RunFor(time.Hour))
	assert.Equal(t, sim.DefaultNode, nodeOf(t, c, "urgent"))
	assert.Equal(t, int32(1), c.Job("default", "x").Status.Failed)
	assert.Zero(t, c.Job("default", "bystander").Status.Failed)
	assert.Empty(t, c.PodOf("default", "x", 2).Spec.NodeName)
}

func TestPodWaitsForItsClaim(t *testing.T) {
	cache := sim.Reference{Kind: "PersistentVolumeClaim", Name: "cache"}
	c := newCluster(t, sim.Config{Missing: []sim.Reference{cache}}, task("build", func(j *job.Job) {
		j.Spec.Template.Spec.ActiveDeadlineSeconds = new(int64(60))
		j.Spec.Template.Spec.Extra = &pod.ExtraSpec{Volumes: []pod.Volume{{Name: "c", PersistentVolumeClaim: &pod.ClaimVolume{ClaimName: "cache"}}}}
	}))
	var idle *sim.IdleError
	require.ErrorAs(t, c.Run(), &idle)
	assert.Contains(t, idle.Waits[0].Message, `persistentvolumeclaim "cache" not found`)
	require.NoError(t, c.RunFor(time.Hour))
	require.NoError(t, c.SetMissing(cache, false))
	require.NoError(t, c.Run())
	assert.Equal(t, int32(1), c.Job("default", "build").Status.Succeeded)
}
