package sim_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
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

// A pod stays Pending, with the reason SchedulingGated, until its last scheduling gate is removed (KEP-3521).
func TestAGatedPodWaits(t *testing.T) {
	c := newCluster(t, sim.Config{}, task("pi", func(j *job.Job) {
		j.Spec.Template.Spec.SchedulingGates = []pod.SchedulingGate{{Name: "a"}, {Name: "b"}}
	}))
	ungate := func(name string) {
		require.NoError(t, c.Update(pod.Kind, "default", c.Pods("")[0].Name, func(o jobsim.Object) {
			p := o.(*pod.Pod)
			p.Spec.SchedulingGates = p.Spec.SchedulingGates[1:]
		}), name)
		require.NoError(t, c.RunFor(10*time.Second))
	}
	require.NoError(t, c.RunFor(10*time.Second))
	p := c.Pods("")[0]
	assert.Equal(t, pod.Pending, p.Status.Phase)
	assert.Empty(t, p.Spec.NodeName)
	assert.Equal(t, "SchedulingGated", p.Status.Condition(pod.Scheduled).Reason)
	assert.Equal(t, p.CreationTimestamp, p.Status.Condition(pod.Scheduled).LastTransitionTime)
	assert.Equal(t, int32(1), c.Job("default", "pi").Status.Active)
	ungate("a")
	assert.Empty(t, c.Pods("")[0].Spec.NodeName, "one is left")
	ungate("b")
	p = c.Pods("")[0]
	assert.Equal(t, pod.Succeeded, p.Status.Phase)
	assert.Equal(t, jobsim.ConditionTrue, p.Status.Condition(pod.Scheduled).Status)
	assert.EqualValues(t, 3, p.Generation)
	assert.True(t, c.Job("default", "pi").Status.IsTrue(job.Complete))
}

// The scheduling fields and resources in a suspended Job's template can be edited. When the Job resumes,
// its pods use the edited template.
func TestASuspendedJobTakesNewDirectives(t *testing.T) {
	c := newCluster(t, sim.Config{}, task("pi", func(j *job.Job) { j.Spec.Suspend = new(true) }))
	require.NoError(t, c.RunFor(time.Second))
	require.NoError(t, c.UpdateJob("default", "pi", func(j *job.Job) {
		s := &j.Spec.Template.Spec
		s.NodeSelector, s.Tolerations = map[string]string{"disk": "fast"}, []pod.Toleration{{Key: "gpu", Operator: pod.TolerationExists}}
		s.Containers[0].Resources.Limits = pod.ResourceList{"cpu": "2"}
		j.Spec.Suspend = new(false)
	}))
	err := c.UpdateJob("default", "pi", func(j *job.Job) { j.Spec.Template.Spec.Containers[0].Resources.Limits = nil })
	require.ErrorContains(t, err, "spec.template: Invalid value: ", "a Job that runs keeps its template")
	require.NoError(t, c.Run())
	p := c.Pods("")[0]
	assert.Equal(t, map[string]string{"disk": "fast"}, p.Spec.NodeSelector)
	assert.Equal(t, []pod.Toleration{{Key: "gpu", Operator: pod.TolerationExists}}, p.Spec.Tolerations)
	assert.Equal(t, pod.ResourceList{"cpu": "2"}, p.Spec.Containers[0].Resources.Requests)
	assert.Empty(t, c.Job("default", "pi").Spec.Template.Spec.Containers[0].Resources.Requests, "the template keeps what it was given")
	assert.Equal(t, pod.QOSBurstable, p.Status.QOSClass)
}

// The scheduler ignores a pod in a terminal phase (upstream: NewInformerFactory).
func TestAPodThatFailedBeforeItHadANode(t *testing.T) {
	c := newCluster(t, sim.Config{Latency: sim.Latency{Schedule: 10 * time.Second}}, task("pi", func(j *job.Job) { j.Spec.BackoffLimit = new(int32(0)) }))
	require.NoError(t, c.RunFor(time.Second))
	p := c.Pods("")[0]
	p.Status.Phase = pod.Failed
	require.NoError(t, c.UpdateStatus(p))
	require.NoError(t, c.RunFor(time.Minute))
	assert.Empty(t, c.PodOf("default", "pi", 1).Spec.NodeName)
	for _, e := range c.Events("") {
		assert.NotEqual(t, sim.ComponentScheduler, sim.Component(e.Source.Component), "%+v", e)
	}
}

func tolerating(tolerations ...pod.Toleration) func(*job.Job) {
	return func(j *job.Job) { j.Spec.Template.Spec.Tolerations = tolerations }
}

// A pod that tolerates the taint node.kubernetes.io/unschedulable can be scheduled to a cordoned node.
func TestACordonedNodeTakesPodsThatTolerateIt(t *testing.T) {
	c := newCluster(t, sim.Config{Nodes: []sim.Node{{Name: "a", Unschedulable: true, Pods: 1}}},
		task("kept-away"), task("first", tolerating(pod.Toleration{Key: "node.kubernetes.io/unschedulable", Operator: pod.TolerationExists})),
		task("second", tolerating(pod.Toleration{Operator: pod.TolerationExists})))
	require.NoError(t, c.RunFor(time.Minute))
	assert.Equal(t, pod.Pending, c.PodOf("default", "kept-away", 1).Status.Phase)
	for _, name := range []string{"first", "second"} {
		assert.True(t, c.Job("default", name).Status.IsTrue(job.Complete), "%s: there is room for one at a time", name)
	}
	require.NoError(t, c.Uncordon("a"))
	require.NoError(t, c.Run())
	assert.True(t, c.Job("default", "kept-away").Status.IsTrue(job.Complete))
}

// A pod's toleration of the unreachable taint determines how long it stays on a lost node (upstream:
// GetMatchingTolerations). A pod without that toleration gets 300 s (upstream: DefaultTolerationSeconds).
// The node is tainted 50 s after it is lost.
func TestALostNodeIsToleratedAsLongAsThePodSays(t *testing.T) {
	const unreachable = "node.kubernetes.io/unreachable"
	noExecute := func(seconds *int64) pod.Toleration {
		return pod.Toleration{Key: unreachable, Operator: pod.TolerationExists, Effect: pod.NoExecute, TolerationSeconds: seconds}
	}
	for _, test := range []struct {
		why         string
		tolerations []pod.Toleration
		after       time.Duration // time from the node's loss to the eviction, or 0 if the pod is never evicted
	}{
		{"no toleration defaults to five minutes", nil, 350 * time.Second},
		{"a toleration of another taint", []pod.Toleration{{Key: "gpu", Operator: pod.TolerationExists}}, 350 * time.Second},
		{"a toleration of 10 s", []pod.Toleration{noExecute(new(int64(10)))}, 60 * time.Second},
		{"the first of two tolerations counts", []pod.Toleration{noExecute(new(int64(100))), noExecute(new(int64(20)))}, 150 * time.Second},
		{"a toleration with a value that the taint lacks", []pod.Toleration{{Key: unreachable, Value: "x", Effect: pod.NoExecute}}, 50 * time.Second},
		{"a negative toleration time", []pod.Toleration{noExecute(new(int64(-5)))}, 50 * time.Second},
		{"a toleration without a time limit", []pod.Toleration{noExecute(nil)}, 0},
		{"a toleration of every taint", []pod.Toleration{{Operator: pod.TolerationExists}}, 0},
		{"a toleration of NoSchedule only", []pod.Toleration{{Key: unreachable, Operator: pod.TolerationExists, Effect: pod.NoSchedule}}, 350 * time.Second},
	} {
		t.Run(test.why, func(t *testing.T) {
			c := newCluster(t, sim.Config{Workload: workload.Hang(), Nodes: sim.Two}, task("pi", tolerating(test.tolerations...)))
			require.NoError(t, c.RunFor(10*time.Second))
			require.NoError(t, c.LoseNode(sim.DefaultNode))
			var deleted time.Duration
			c.Watch(func(e sim.WatchEvent) {
				if p, ok := e.Object.(*pod.Pod); ok && p.DeletionTimestamp != nil && deleted == 0 {
					deleted = e.At - 10*time.Second
				}
			})
			require.NoError(t, c.RunFor(time.Hour))
			assert.Equal(t, test.after, deleted)
		})
	}
}

// A pod that tolerates the taints of a lost node can be scheduled to that node. The pod is evicted when
// its tolerationSeconds have passed.
func TestALostNodeTakesPodsThatTolerateIt(t *testing.T) {
	c := newCluster(t, sim.Config{Workload: workload.Hang(), Nodes: []sim.Node{{Name: "lost"}, {Name: "full", Pods: 1}}}, task("a"), task("b"))
	require.NoError(t, c.RunFor(time.Second))
	require.NoError(t, c.LoseNode("lost"))
	require.NoError(t, c.RunFor(2*time.Minute))
	require.NoError(t, c.Create(task("kept-away"), task("tolerant", tolerating(
		pod.Toleration{Key: "node.kubernetes.io/unreachable", Operator: pod.TolerationExists, Effect: pod.NoSchedule},
		pod.Toleration{Key: "node.kubernetes.io/unreachable", Operator: pod.TolerationExists, Effect: pod.NoExecute, TolerationSeconds: new(int64(20))}))))
	require.NoError(t, c.RunFor(19*time.Second))
	assert.Empty(t, c.PodOf("default", "kept-away", 1).Spec.NodeName)
	p := c.PodOf("default", "tolerant", 1)
	assert.Equal(t, "lost", p.Spec.NodeName)
	assert.Nil(t, p.DeletionTimestamp)
	require.NoError(t, c.RunFor(2*time.Second))
	assert.NotNil(t, c.PodOf("default", "tolerant", 1).DeletionTimestamp)
}

// The PodScheduled message of a pending pod describes the last scheduling attempt. The scheduler tries
// again when a pod leaves a node, but not when a node is cordoned or loses capacity.
func TestAWaitingPodSaysWhatTheSchedulerFound(t *testing.T) {
	c := newCluster(t, sim.Config{Workload: workload.Hang(), Nodes: []sim.Node{{Name: "a", Pods: 1}, {Name: "b", Pods: 2}}},
		task("first"), task("second"), task("third"), task("waits"), task("waits-too"))
	message := func() string {
		require.NoError(t, c.RunFor(time.Second))
		text, _, _ := strings.Cut(c.PodOf("default", "waits-too", 1).Status.Condition(pod.Scheduled).Message, ".")
		return text
	}
	assert.Equal(t, "0/2 nodes are available: 2 Too many pods", message())
	require.NoError(t, c.Cordon("a"))
	assert.Equal(t, "0/2 nodes are available: 2 Too many pods", message())
	require.NoError(t, c.SetNodePods("b", 1))
	assert.Equal(t, "0/2 nodes are available: 2 Too many pods", message(), "there is less room, and not more")
	require.NoError(t, c.DeletePod("default", c.PodOf("default", "second", 1).Name, new(int64(0))))
	assert.Equal(t, "0/2 nodes are available: 1 Too many pods, 1 node(s) were unschedulable", message())
}

// If an unscheduled pod with a finalizer is deleted, the pod garbage collector marks it Failed. The
// scheduler ignores the pod from then on.
func TestAPodThatHasFailedIsNotScheduled(t *testing.T) {
	held := &pod.Pod{
		ObjectMeta: jobsim.ObjectMeta{Name: "held", Finalizers: []string{"example.com/held"}},
		Spec:       pod.Spec{Containers: []pod.Container{{Name: "main", Image: "busybox:1.37"}}},
	}
	c := newCluster(t, sim.Config{Nodes: []sim.Node{{Name: "closed", Unschedulable: true}}}, held)
	require.NoError(t, c.RunFor(time.Second))
	require.NoError(t, c.DeletePod("default", "held", nil))
	require.NoError(t, c.RunFor(time.Minute))
	require.Equal(t, pod.Failed, c.Pods("")[0].Status.Phase)
	require.NoError(t, c.Uncordon("closed"))
	require.NoError(t, c.RunFor(time.Minute))
	for _, e := range c.Events("") {
		assert.NotContains(t, e.Message, "skip schedule deleting pod")
	}
}

// If a pod is deleted just before it would be scheduled, the next pending pod gets the free capacity.
func TestRoomIsNotLostWithAPodThatIsDeleted(t *testing.T) {
	work := workload.PerContainer(map[string]workload.Workload{"main": workload.After(10*time.Second, workload.Succeed())})
	c := newCluster(t, sim.Config{
		Workload: work, Nodes: []sim.Node{{Name: "n", Pods: 1}}, Latency: sim.Latency{Schedule: 2 * time.Second},
	}, barePod("first"), barePod("second"), barePod("third"))
	c.At(13*time.Second, func(c *sim.Cluster) error { return c.DeletePod("default", "second", nil) })
	require.NoError(t, c.Run())
	assert.Equal(t, pod.Succeeded, c.Pod("default", "third").Status.Phase)
}

// While nodes and pods are added and removed, each new pod goes to the uncordoned node with the fewest
// pods. If there is a tie, the oldest node wins.
func TestEmptiestOfManyNodes(t *testing.T) {
	type node struct {
		name     string
		pods     int
		cordoned bool
	}
	nodes, placed := []*node{{name: sim.DefaultNode}}, map[int]*node{}
	c, r := newCluster(t, sim.Config{Workload: workload.Hang()}), rand.New(rand.NewPCG(1, 2))
	for i := range 2000 {
		switch other := r.IntN(len(nodes)); r.IntN(20) {
		case 0, 1:
			n := &node{name: fmt.Sprint("n", i), cordoned: r.IntN(4) == 0}
			nodes = append(nodes, n)
			require.NoError(t, c.AddNode(sim.Node{Name: n.name, Unschedulable: n.cordoned}))
			require.ErrorContains(t, c.AddNode(sim.Node{Name: n.name}), "Duplicate value")
		case 2:
			if other > 0 {
				require.NoError(t, c.RemoveNode(nodes[other].name))
				require.Error(t, c.Cordon(nodes[other].name))
				nodes = slices.Delete(nodes, other, other+1)
			}
		case 3, 4, 5, 6, 7, 8:
			if k := r.IntN(i + 1); slices.Contains(nodes, placed[k]) {
				require.NoError(t, c.DeletePod("default", labelledPod(k).Name, new(int64(0))))
				placed[k].pods--
				delete(placed, k)
			}
		default:
			want := nodes[0]
			for _, n := range nodes {
				if !n.cordoned && n.pods < want.pods {
					want = n
				}
			}
			p := labelledPod(i)
			require.NoError(t, c.Create(p))
			require.NoError(t, c.RunFor(time.Second))
			require.Equal(t, want.name, c.Pod("default", p.Name).Spec.NodeName)
			want.pods++
			placed[i] = want
		}
	}
}
