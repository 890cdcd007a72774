package sim_test

import (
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

// A resource is unlimited as long as no node lists it as allocatable. Once a node lists it, the nodes that
// do not list it have none.
func TestAResourceOfOneNode(t *testing.T) {
	gpu := requesting(pod.ResourceList{"nvidia.com/gpu": "1"})
	c := newCluster(t, sim.Config{Workload: workload.Hang(), Nodes: []sim.Node{{Name: "a"}}}, task("first", gpu))
	assert.Equal(t, "a", nodeOf(t, c, "first"))
	require.NoError(t, c.AddNode(sim.Node{Name: "b", Allocatable: pod.ResourceList{"nvidia.com/gpu": "1"}}))
	require.NoError(t, c.Create(task("second", gpu), task("third", gpu)))
	assert.Equal(t, "b", nodeOf(t, c, "second"))
	assert.Empty(t, nodeOf(t, c, "third"))
	assert.Contains(t, c.PodOf("default", "third", 1).Status.Condition(pod.Scheduled).Message, "0/2 nodes are available: 2 Insufficient nvidia.com/gpu.")
	require.NoError(t, c.UpdateNode("a", func(n *sim.Node) { n.Allocatable = pod.ResourceList{"nvidia.com/gpu": "2"} }))
	assert.Equal(t, "a", nodeOf(t, c, "third"), "the first one counts, too")
}

// When a large pod is deleted, the pending pods are tried in order of creation, and each pod that fits is scheduled.
func TestALargePodMakesRoomForSmallOnes(t *testing.T) {
	cpu := func(q pod.Quantity) func(*job.Job) { return requesting(pod.ResourceList{"cpu": q}) }
	c := newCluster(t, sim.Config{Workload: workload.Hang(), Nodes: []sim.Node{{Name: "a", Allocatable: pod.ResourceList{"cpu": "4"}}}}, task("large", cpu("4")))
	for i, q := range []pod.Quantity{"1", "2", "3", "1", "1"} {
		require.NoError(t, c.Create(task(fmt.Sprintf("small-%d", i), cpu(q))))
	}
	assert.Empty(t, nodeOf(t, c, "small-0"))
	require.NoError(t, c.DeleteJob("default", "large", jobsim.PropagateBackground))
	require.NoError(t, c.RunFor(time.Minute))
	var placed []string
	for i := range 5 {
		placed = append(placed, nodeOf(t, c, fmt.Sprintf("small-%d", i)))
	}
	assert.Equal(t, []string{"a", "a", "", "a", ""}, placed)
}

func TestNodesThatAreRefused(t *testing.T) {
	_, err := sim.New(sim.Config{Nodes: []sim.Node{{
		Name: "a", Pods: -1, Labels: map[string]string{"a b": "c"}, Allocatable: pod.ResourceList{"cpus": "1", "memory": "-1"},
		Taints: []pod.Taint{{Key: "a", Effect: "Never"}, {Key: "b", Effect: pod.NoSchedule}, {Key: "b", Value: "c", Effect: pod.NoSchedule}},
	}, {Name: "a"}, {}}})
	for _, want := range []string{
		"sim.Config.Nodes[0].Pods: Invalid value: -1: must be greater than or equal to 0",
		`sim.Config.Nodes[0].Allocatable[cpus]: Invalid value: "cpus": must be a standard resource for containers`,
		`sim.Config.Nodes[0].Allocatable[memory]: Invalid value: "-1": must be greater than or equal to 0`,
		`sim.Config.Nodes[0].Labels: Invalid value: "a b": name part must consist of`,
		`sim.Config.Nodes[0].Taints[0].effect: Unsupported value: "Never": supported values: "NoSchedule", "PreferNoSchedule", "NoExecute"`,
		"sim.Config.Nodes[0].Taints[2]: Duplicate value: b=c:NoSchedule: taints must be unique by key and effect pair",
		`sim.Config.Nodes[1].Name: Duplicate value: "a"`,
		"sim.Config.Nodes[2].Name: Required value",
	} {
		assert.ErrorContains(t, err, want)
	}
	c := newCluster(t, sim.Config{})
	require.ErrorContains(t, c.UpdateNode(sim.DefaultNode, func(n *sim.Node) { n.Pods = -1 }), "Pods: Invalid value: -1")
	require.ErrorContains(t, c.UpdateNode("b", func(*sim.Node) {}), `nodes "b" not found`)
}

// A node with a PreferNoSchedule taint gets a pod only if the pod fits on no other node.
func TestATaintToAvoid(t *testing.T) {
	c := newCluster(t, sim.Config{Workload: workload.Hang(), Nodes: []sim.Node{
		{Name: "a", Taints: []pod.Taint{{Key: "old", Effect: pod.PreferNoSchedule}}}, {Name: "b", Pods: 2},
	}}, task("first"), task("second"), task("third"))
	assert.Equal(t, []string{"b", "b", "a"}, []string{nodeOf(t, c, "first"), nodeOf(t, c, "second"), nodeOf(t, c, "third")})
}

func selecting(labels map[string]string) func(*job.Job) {
	return func(j *job.Job) { j.Spec.Template.Spec.NodeSelector = labels }
}

// The scheduler ignores resources and custom labels until a node declares them. From then on it enforces them, even
// if that node is removed or stops declaring them. Pods that need them are then unschedulable.
func TestTheLastNodeThatHadSomething(t *testing.T) {
	gpu, fast := pod.ResourceList{"nvidia.com/gpu": "1"}, map[string]string{"disk": "fast"}
	for what, take := range map[string]func(*sim.Cluster) error{
		"removed": func(c *sim.Cluster) error { return c.RemoveNode("special") },
		"changed": func(c *sim.Cluster) error {
			return c.UpdateNode("special", func(n *sim.Node) { n.Allocatable, n.Labels = nil, nil })
		},
	} {
		t.Run(what, func(t *testing.T) {
			c := newCluster(t, sim.Config{Workload: workload.Hang(), Nodes: []sim.Node{{Name: "plain"}, {Name: "special", Allocatable: gpu, Labels: fast}}})
			require.NoError(t, take(c))
			require.NoError(t, c.Create(task("asks", requesting(gpu)), task("selects", selecting(fast)), task("other")))
			assert.Empty(t, nodeOf(t, c, "asks"))
			assert.Empty(t, nodeOf(t, c, "selects"))
			assert.Equal(t, "plain", nodeOf(t, c, "other"))
			assert.Contains(t, c.PodOf("default", "asks", 1).Status.Condition(pod.Scheduled).Message, "Insufficient nvidia.com/gpu")
		})
	}
}

// If no node has custom labels, the scheduler ignores requirements on custom labels. It still checks the
// node's name and the well-known labels, such as kubernetes.io/os.
func TestLabelsThatEachNodeHas(t *testing.T) {
	affine := func(term pod.NodeSelectorTerm) func(*job.Job) {
		return func(j *job.Job) {
			j.Spec.Template.Spec.Affinity = &pod.Affinity{NodeAffinity: &pod.NodeAffinity{
				RequiredDuringSchedulingIgnoredDuringExecution: &pod.NodeSelector{NodeSelectorTerms: []pod.NodeSelectorTerm{term}},
			}}
		}
	}
	requirement := func(key string, values ...string) []pod.NodeSelectorRequirement {
		return []pod.NodeSelectorRequirement{{Key: key, Operator: pod.NodeSelectorIn, Values: values}}
	}
	for _, test := range []struct {
		why  string
		asks func(*job.Job)
		node string
	}{
		{"a node's host name", selecting(map[string]string{"kubernetes.io/hostname": "west"}), "west"},
		{"a node's host name and a label that no node has", selecting(map[string]string{"kubernetes.io/hostname": "west", "disk": "fast"}), "west"},
		{"another operating system", selecting(map[string]string{"kubernetes.io/os": "windows"}), ""},
		{"the operating system by its old name", selecting(map[string]string{"beta.kubernetes.io/os": "linux"}), "east"},
		{"another operating system by the old label name", selecting(map[string]string{"beta.kubernetes.io/os": "windows"}), ""},
		{"a label that no node has", selecting(map[string]string{"disk": "fast"}), "east"},
		{"affinity to a label that no node has", affine(pod.NodeSelectorTerm{MatchExpressions: requirement("disk", "fast")}), "east"},
		{"affinity to an architecture", affine(pod.NodeSelectorTerm{MatchExpressions: requirement("kubernetes.io/arch", "arm64")}), ""},
		{"affinity to a node's name", affine(pod.NodeSelectorTerm{MatchFields: requirement("metadata.name", "west")}), "west"},
	} {
		t.Run(test.why, func(t *testing.T) {
			c := newCluster(t, sim.Config{Workload: workload.Hang(), Nodes: []sim.Node{{Name: "east"}, {Name: "west"}}}, task("a", test.asks))
			assert.Equal(t, test.node, nodeOf(t, c, "a"))
		})
	}
}

func TestNodeVerbs(t *testing.T) {
	c := newCluster(t, sim.Config{Nodes: []sim.Node{{Name: "a", Pods: 1}}, Workload: workload.Hang()}, task("x", parallel(3, 3)))
	on := func() (nodes []string) {
		require.NoError(t, c.RunFor(time.Second))
		for _, p := range c.Pods("") {
			if p.Spec.NodeName != "" {
				nodes = append(nodes, p.Spec.NodeName)
			}
		}
		return nodes
	}
	assert.Equal(t, []string{"a"}, on())
	require.NoError(t, c.AddNode(sim.Node{Name: "b", Pods: 1, Unschedulable: true}))
	assert.Equal(t, []string{"a"}, on(), "a node that takes no pods")
	require.NoError(t, c.Uncordon("b"))
	assert.Equal(t, []string{"a", "b"}, on())
	require.NoError(t, c.Cordon("a"))
	require.NoError(t, c.SetNodePods("a", 0))
	assert.Equal(t, []string{"a", "b"}, on(), "room on a node that is cordoned")
	require.NoError(t, c.Uncordon("a"))
	assert.Equal(t, []string{"a", "b", "a"}, on())

	for name, err := range map[string]error{
		"SetNodePods": c.SetNodePods("typo", 1), "Cordon": c.Cordon("typo"), "Uncordon": c.Uncordon("typo"),
		"LoseNode": c.LoseNode("typo"), "RecoverNode": c.RecoverNode("typo"),
	} {
		assert.EqualError(t, err, `nodes "typo" not found`, name)
	}
	require.EqualError(t, c.AddNode(sim.Node{Name: "a"}), `sim: AddNode[0].Name: Duplicate value: "a"`)
	require.EqualError(t, c.AddNode(sim.Node{Pods: -1}), "sim: AddNode[0].Name: Required value\nsim: AddNode[0].Pods: Invalid value: -1: must be greater than or equal to 0")
	require.ErrorContains(t, c.SetNodePods("a", -1), "sim: SetNodePods: Invalid value: -1")
}
