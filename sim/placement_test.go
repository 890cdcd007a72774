package sim_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

func withPort(fields string) string {
	return `containers: [{name: main, image: "app:1", ports: [{containerPort: 80, ` + fields + `}]}]`
}

func spreadBy(key, fields string) string {
	return fmt.Sprintf("topologySpreadConstraints: [{maxSkew: 1, topologyKey: %s, whenUnsatisfiable: DoNotSchedule, "+
		"labelSelector: {matchLabels: {app: report}}, %s}]", key, fields)
}

func nodeInZone(name, zone string, pods int) sim.Node {
	return sim.Node{Name: name, Pods: pods, Labels: map[string]string{"zone": zone}}
}

// waitingMessages returns the scheduler's message for each pod that has no node.
func waitingMessages(c *sim.Cluster) (messages []string) {
	for _, p := range c.Pods("default") {
		if p.Spec.NodeName == "" {
			messages = append(messages, p.Status.Condition(pod.Scheduled).Message)
		}
	}
	return messages
}

func TestHowManyPodsGetANode(t *testing.T) {
	const (
		portInUse = "1 node(s) didn't have free ports for the requested pod ports."
		skewed    = "node(s) didn't match pod topology spread constraints."
		initPort  = `initContainers: [{name: init, image: x, ports: [{containerPort: 80, hostPort: 80}], %s}]`
	)
	one, two := []sim.Node{{Name: "a"}}, []sim.Node{{Name: "a"}, {Name: "b"}}
	uneven := []sim.Node{nodeInZone("a", "east", 0), nodeInZone("b", "west", 1)}
	cordoned := []sim.Node{{Name: "a"}, {Name: "b", Unschedulable: true}}
	fourCPUs := []sim.Node{{Name: "a", Allocatable: pod.ResourceList{"cpu": "4"}}}
	for name, test := range map[string]struct {
		spec    string
		nodes   []sim.Node
		placed  int // of 4
		message string
	}{
		"a host port":                 {spec: withPort("hostPort: 80"), nodes: one, placed: 1, message: portInUse},
		"a host port on two nodes":    {spec: withPort("hostPort: 80"), nodes: two, placed: 2},
		"a host port without nodes":   {spec: withPort("hostPort: 80"), placed: 4},
		"a port of the host network":  {spec: "hostNetwork: true, " + withPort(""), nodes: one, placed: 1, message: portInUse},
		"a container port":            {spec: withPort(""), nodes: one, placed: 4},
		"a sidecar's host port":       {spec: fmt.Sprintf(initPort, "restartPolicy: Always"), nodes: one, placed: 1},
		"an init container's port":    {spec: fmt.Sprintf(initPort, ""), nodes: one, placed: 4},
		"a missing topology key":      {spec: spreadBy("rack", ""), nodes: uneven[:1], message: "(missing required label)"},
		"an assumed topology key":     {spec: spreadBy("zone", "minDomains: 3"), nodes: two, placed: 4},
		"a spread without nodes":      {spec: spreadBy("kubernetes.io/hostname", "minDomains: 3"), placed: 4},
		"a full zone":                 {spec: spreadBy("zone", ""), nodes: uneven, placed: 3, message: skewed},
		"a zone that is not selected": {spec: "nodeSelector: {zone: east}, " + spreadBy("zone", ""), nodes: uneven, placed: 4},
		"a selector that is ignored":  {spec: "nodeSelector: {zone: east}, " + spreadBy("zone", "nodeAffinityPolicy: Ignore"), nodes: uneven, placed: 1},
		"too few domains":             {spec: spreadBy("kubernetes.io/hostname", "minDomains: 3"), nodes: two, placed: 2, message: skewed},
		"a cordoned domain":           {spec: spreadBy("kubernetes.io/hostname", ""), nodes: cordoned, placed: 1},
		"a taint that is honored":     {spec: spreadBy("kubernetes.io/hostname", "nodeTaintsPolicy: Honor"), nodes: cordoned, placed: 4},
		"a preferred spread": {
			spec: "topologySpreadConstraints: [{maxSkew: 1, topologyKey: rack, whenUnsatisfiable: ScheduleAnyway}]", nodes: uneven, placed: 4,
		},
		"the pod's own request": {spec: `resources: {requests: {cpu: "3"}}`, nodes: fourCPUs, placed: 1, message: "Insufficient cpu"},
		"the pod's own limit":   {spec: `resources: {limits: {cpu: "2"}}`, nodes: fourCPUs, placed: 2},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, sim.Config{Nodes: test.nodes, Workload: workload.Hang()}, jobOfPods(t, "report", 4, test.spec))
			require.NoError(t, c.RunFor(time.Minute))
			messages := waitingMessages(c)
			assert.Len(t, messages, 4-test.placed)
			for _, message := range messages {
				assert.Contains(t, message, test.message)
			}
		})
	}
}

func TestWhichHostPortsConflict(t *testing.T) {
	for other, conflicts := range map[string]bool{
		"hostPort: 80":                    true,
		"hostPort: 80, hostIP: 192.0.2.1": true,
		"hostPort: 80, hostIP: 192.0.2.2": false,
		"hostPort: 80, protocol: UDP":     false,
		"hostPort: 81":                    false,
	} {
		c := newCluster(t, sim.Config{Nodes: []sim.Node{{Name: "a"}}, Workload: workload.Hang()},
			jobOfPods(t, "first", 1, withPort("hostPort: 80, hostIP: 192.0.2.1")), jobOfPods(t, "second", 1, withPort(other)))
		require.NoError(t, c.RunFor(time.Minute))
		assert.Equal(t, conflicts, len(waitingMessages(c)) == 1, other)
	}
}

func TestTheKubeletRejectsAPodWhosePortIsInUse(t *testing.T) {
	j := jobOfPods(t, "report", 2, "nodeName: a, "+withPort("hostPort: 80"))
	c := newCluster(t, sim.Config{Nodes: []sim.Node{{Name: "a"}}, Workload: workload.Hang()}, j)
	require.NoError(t, c.RunFor(5*time.Second))
	assert.Equal(t, pod.Running, c.PodOf("default", "report", 1).Status.Phase)
	assert.Equal(t, "NodePorts", c.PodOf("default", "report", 2).Status.Reason)
}

func TestWhatLetsAWaitingPodGetANode(t *testing.T) {
	ports := withPort("hostPort: 80")
	deleteFirst := func(c *sim.Cluster) error { return c.DeletePod("default", c.PodOf("default", "report", 1).Name, nil) }
	for name, test := range map[string]struct {
		spec   string
		change func(*sim.Cluster) error
	}{
		"a port, and a new node": {ports, func(c *sim.Cluster) error { return c.AddNode(nodeInZone("c", "east", 0)) }},
		"a port, and a pod that leaves": {ports, func(c *sim.Cluster) error {
			return c.DeletePod("default", c.PodOf("default", "report", 1).Name, new(int64(0)))
		}},
		"a spread, and a pod that begins to terminate": {spreadBy("zone", ""), deleteFirst},
		"a spread, and a zone that disappears":         {spreadBy("zone", ""), func(c *sim.Cluster) error { return c.RemoveNode("b") }},
		"a spread, and a new label": {spreadBy("zone", ""), func(c *sim.Cluster) error {
			return c.UpdateNode("b", func(n *sim.Node) { n.Labels["zone"] = "east" })
		}},
		"a spread, and a pod in the other zone": {spreadBy("zone", ""), func(c *sim.Cluster) error {
			return c.Create(jobOfPods(t, "other", 1, "nodeName: b"))
		}},
	} {
		t.Run(name, func(t *testing.T) {
			west := nodeInZone("b", "west", 0)
			west.Unschedulable = true
			ignoresTerm := workload.Outcome{Hang: true, Term: &workload.Termination{Ignore: true}}
			c := newCluster(t, sim.Config{Nodes: []sim.Node{nodeInZone("a", "east", 0), west}, Workload: ignoresTerm}, jobOfPods(t, "report", 2, test.spec))
			require.NoError(t, c.RunFor(time.Minute))
			require.Len(t, waitingMessages(c), 1)
			waiting := c.PodOf("default", "report", 2).Name
			require.NoError(t, test.change(c))
			require.NoError(t, c.RunFor(time.Second))
			assert.NotEmpty(t, c.Pod("default", waiting).Spec.NodeName)
		})
	}
}

func TestPreemptionFreesAPortOrADomain(t *testing.T) {
	for _, spec := range []string{withPort("hostPort: 80"), spreadBy("kubernetes.io/hostname", "minDomains: 2")} {
		cfg := sim.Config{Nodes: []sim.Node{{Name: "a"}}, Workload: workload.Hang(), PriorityClasses: []sim.PriorityClass{{Name: "high", Value: 9}}}
		c := newCluster(t, cfg, jobOfPods(t, "low", 1, spec))
		require.NoError(t, c.RunFor(time.Minute))
		require.NoError(t, c.Create(jobOfPods(t, "high", 1, spec).WithPriorityClassName("high")))
		require.NoError(t, c.RunFor(time.Minute))
		assert.Equal(t, pod.Running, c.PodOf("default", "high", 1).Status.Phase, spec)
		assert.Len(t, waitingMessages(c), 1, "the replacement of the preempted pod")
	}
}
