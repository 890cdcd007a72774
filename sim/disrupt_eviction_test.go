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

// An eviction does not affect a pod whose container has already exited. Here the container exits while its node is
// lost. The eviction comes just after the node recovers, before the kubelet has reported the exit.
func TestAPodWhoseEndIsNotReportedIsNotEvicted(t *testing.T) {
	c := newCluster(t, sim.Config{}, job.New("pi", "perl:5.34.0"))
	require.NoError(t, c.RunFor(2*time.Second))
	p := c.Pods("default")[0]
	require.NoError(t, c.LoseNode(p.Spec.NodeName))
	require.NoError(t, c.RunFor(10*time.Second))
	require.NoError(t, c.RecoverNode(p.Spec.NodeName))
	require.NoError(t, c.EvictPod("default", p.Name, sim.Memory))
	require.NoError(t, c.RunFor(time.Second))
	assert.Equal(t, pod.Succeeded, c.Pod("default", p.Name).Status.Phase)
	assert.Empty(t, c.Pod("default", p.Name).Status.Reason)
}

// A taint eviction that is already scheduled keeps its time, even if the node gets a second taint that the pod
// tolerates for 0 seconds.
func TestAPlannedEvictionKeepsItsTime(t *testing.T) {
	c := onEast(t, workload.IgnoreTerm(workload.Hang()), func(p *pod.Pod) {
		for key, seconds := range map[string]int64{"minute": 60, "none": 0} {
			p.Spec.Tolerations = append(p.Spec.Tolerations, pod.Toleration{Key: key, Operator: pod.TolerationExists, Effect: pod.NoExecute, TolerationSeconds: &seconds})
		}
	})
	for _, key := range []string{"minute", "none"} {
		require.NoError(t, c.UpdateNode("east", func(n *sim.Node) { n.Taints = append(n.Taints, pod.Taint{Key: key, Effect: pod.NoExecute}) }))
		require.NoError(t, c.RunFor(29*time.Second))
	}
	require.NotNil(t, c.Pod("default", "a"))
	assert.Nil(t, c.Pod("default", "a").DeletionTimestamp)
	require.NoError(t, c.RunFor(2*time.Second))
	assert.NotNil(t, c.Pod("default", "a").DeletionTimestamp)
}

// Evicting a pod that is already terminating does not mark it as Evicted (upstream: completeTerminating).
func TestAPodThatIsBeingDeletedIsNotEvicted(t *testing.T) {
	c := newCluster(t, sim.Config{Workload: workload.OnTerm(workload.Termination{After: 20 * time.Second, ExitCode: 1}, workload.Hang())}, task("pi"))
	require.NoError(t, c.RunFor(time.Second))
	name := c.Pods("")[0].Name
	require.NoError(t, c.Delete(pod.Kind, "default", name, jobsim.DeleteOptions{}))
	require.NoError(t, c.RunFor(time.Second))
	require.NoError(t, c.EvictPod("default", name, sim.Memory))
	c.Watch(func(e sim.WatchEvent) {
		if p, ok := e.Object.(*pod.Pod); ok && p.Name == name {
			assert.Empty(t, p.Status.Reason, "%s", c.Elapsed())
		}
	})
	require.NoError(t, c.RunFor(19*time.Second+500*time.Millisecond))
	assert.Nil(t, c.Pod("default", name), "it had its time")
}

// Under memory pressure, the kubelet does not evict a critical pod and records no event. The pressure still keeps a
// new BestEffort pod from being scheduled to the node.
func TestACriticalPodIsNotEvicted(t *testing.T) {
	c := onEast(t, workload.Hang(), func(p *pod.Pod) { p.Spec.PriorityClassName = "system-node-critical" })
	before := len(c.Events(""))
	require.NoError(t, c.EvictPod("default", "a", sim.Memory))
	require.NoError(t, c.RunFor(time.Minute))
	assert.Equal(t, pod.Running, c.Pod("default", "a").Status.Phase)
	assert.Len(t, c.Events(""), before)
	require.NoError(t, c.Create(barePod("b")))
	require.NoError(t, c.RunFor(time.Second))
	assert.Empty(t, c.Pod("default", "b").Spec.NodeName)
}

// The kubelet of a node under resource pressure rejects new pods, unless they are critical. If only memory is low,
// it also admits pods that tolerate the taint or are not BestEffort (upstream: managerImpl.Admit).
func TestAPodOnANodeUnderPressure(t *testing.T) {
	tolerant := func(p *pod.Pod) { p.Spec.Tolerations = []pod.Toleration{{Operator: pod.TolerationExists}} }
	critical := func(p *pod.Pod) { p.Spec.PriorityClassName = "system-cluster-critical" }
	asking := func(p *pod.Pod) { p.Spec.Containers[0].Resources.Requests = pod.ResourceList{"cpu": "1"} }
	for _, of := range []struct {
		name      string
		resources []sim.Resource
		pod       func(*pod.Pod)
		rejected  string
	}{
		{"memory", []sim.Resource{sim.Memory}, func(*pod.Pod) {}, "[MemoryPressure]"},
		{"memory, tolerated", []sim.Resource{sim.Memory}, tolerant, ""},
		{"memory, with a request", []sim.Resource{sim.Memory}, asking, ""},
		{"disk, tolerated", []sim.Resource{sim.EphemeralStorage}, tolerant, "[DiskPressure]"},
		{"pids, with a request", []sim.Resource{sim.PIDs}, asking, "[PIDPressure]"},
		{"memory and disk, tolerated", []sim.Resource{sim.EphemeralStorage, sim.Memory}, tolerant, "[MemoryPressure DiskPressure]"},
		{"disk, critical", []sim.Resource{sim.EphemeralStorage}, critical, ""},
	} {
		t.Run(of.name, func(t *testing.T) {
			c := onEast(t, workload.Hang(), critical)
			for _, r := range of.resources {
				require.NoError(t, c.EvictPod("default", "a", r))
			}
			require.NoError(t, c.Create(barePod("b", func(p *pod.Pod) { p.Spec.NodeName = "east" }, of.pod)))
			require.NoError(t, c.RunFor(time.Second))
			s := c.Pod("default", "b").Status
			if of.rejected == "" {
				assert.Equal(t, pod.Running, s.Phase)
				return
			}
			assert.Equal(t, "Failed Evicted Pod was rejected: The node had condition: "+of.rejected+". ", string(s.Phase)+" "+s.Reason+" "+s.Message)
		})
	}
}

// A pod can be evicted before any of its containers has started. Its Job counts it as failed, and watchers receive
// every change.
func TestEvictionOfAPendingPod(t *testing.T) {
	c := newCluster(t, sim.Config{Workload: workload.Outcome{ConfigError: "no"}})
	a := newAudit(c)
	require.NoError(t, c.Create(task("x", func(j *job.Job) { j.Spec.BackoffLimit = new(int32(0)) })))
	c.At(5*time.Second, func(c *sim.Cluster) error { return c.EvictPod("default", c.Pods("")[0].Name, "memory") })
	require.NoError(t, c.RunFor(time.Minute))
	assert.True(t, c.Job("default", "x").Status.IsTrue(job.Failed))
	a.finish(c)
	assert.Empty(t, a.broken)
}
