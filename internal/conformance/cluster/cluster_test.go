package cluster

import (
	"flag"
	"os"
	"os/signal"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/klog/v2"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/conformance/round"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
)

var show = flag.Bool("show", false, "print what could be seen of the real side")

func TestMain(m *testing.M) {
	utilruntime.ErrorHandlers = nil
	klog.SetLogger(discard)
	signal.Notify(make(chan os.Signal, 1), syscall.SIGUSR2) // otherwise the scheduler's call starts the signal goroutine in a bubble
	os.Exit(m.Run())
}

// judge runs a scenario in jobsim and in Kubernetes and compares the traces. The garbage collector visits
// dependents in map order and the taint manager has races, so Kubernetes gets several tries to match jobsim.
func judge(t *testing.T, s *Scenario) {
	t.Helper()
	o, err := playOurs(s)
	require.NoError(t, err)
	var real *Trace
	for range 3 + 2*len(s.Owners) {
		synctest.Test(t, func(t *testing.T) {
			real, err = playReal(s, o)
			require.NoError(t, err)
		})
		if real.String() == o.String() {
			break
		}
	}
	if *show {
		t.Log("\n" + real.String())
	}
	assert.Equal(t, real.String(), o.String(), "%+v", s)
}

// TestClusters runs random cluster scenarios. Every pod change must match in its fields and time, and
// so must every event from the controllers under test.
func TestClusters(t *testing.T) {
	round.Play(t, "cluster", *round.Clusters, func(t *testing.T, seed uint64) { judge(t, generate(seed)) })
}

// inZones returns one node in each of the named zones.
func inZones(names ...string) (nodes []sim.Node) {
	for _, name := range names {
		nodes = append(nodes, sim.Node{Labels: map[string]string{zoneLabel: name}})
	}
	return nodes
}

// TestDivergences runs scenarios that jobsim once got wrong, and scenarios that document notable behavior.
func TestDivergences(t *testing.T) {
	const moment = 10*time.Second + 300*time.Millisecond
	lose := func(node int) Action { return Action{At: moment, Verb: Lose, Of: node} }
	hangs := Pod{Create: time.Second, Stop: time.Second}
	held := Pod{Create: time.Second, Stop: time.Second, Held: true}
	noExecute := func(value string, seconds int64) pod.Toleration {
		t := pod.Toleration{Key: unreachable, Operator: pod.TolerationExists, Effect: pod.NoExecute, TolerationSeconds: &seconds}
		if value != "" {
			t.Operator, t.Value = pod.TolerationEqual, value
		}
		return t
	}
	tolerates := func(t ...pod.Toleration) []Pod {
		return []Pod{{Create: time.Second, Stop: time.Second, Tolerations: t}}
	}
	owned := func(blocks bool) []Pod { return []Pod{{Create: 2 * time.Second, Refs: []Ref{{Blocks: blocks}}}} }
	owner := []Owner{{Create: time.Second}}
	for _, test := range []struct {
		name string
		Scenario
	}{
		{"a lost node", Scenario{Nodes: 2, Pods: []Pod{hangs}, Actions: []Action{lose(0)}}},
		{"a cluster of which all nodes are lost evicts nobody", Scenario{Nodes: 1, Pods: []Pod{hangs}, Actions: []Action{lose(0)}}},
		{"of nodes that are lost at once one is tainted in ten seconds", Scenario{Nodes: 3, Pods: []Pod{hangs, hangs}, Actions: []Action{lose(0), lose(1)}}},
		{"where most nodes are lost none is tainted", Scenario{Nodes: 5, Pods: []Pod{hangs, hangs, hangs}, Actions: []Action{lose(0), lose(1), lose(2)}}},
		{"a node that is back cancels the evictions", Scenario{Nodes: 2, Pods: []Pod{hangs}, Actions: []Action{lose(0), {At: 10 * moment, Verb: Recover}}}},
		{"a pod that is being deleted is evicted nonetheless", Scenario{Nodes: 2, Pods: []Pod{hangs}, Actions: []Action{lose(0), {At: 10 * moment, Verb: DeletePod}}}},
		{"a pod that is removed by force cancels its eviction", Scenario{Nodes: 2, Pods: []Pod{hangs}, Actions: []Action{lose(0), {At: 10 * moment, Verb: DeletePod, Grace: new(int64)}}}},
		{"a finished pod on a lost node", Scenario{Nodes: 2, Pods: []Pod{{Create: time.Second, After: 3 * time.Second, Held: true}}, Actions: []Action{lose(0)}}},
		{"the first of two tolerations counts", Scenario{Nodes: 2, Pods: tolerates(noExecute("", 100), noExecute("", 20)), Actions: []Action{lose(0)}}},
		{"a toleration of another value keeps the default one away", Scenario{Nodes: 2, Pods: tolerates(noExecute("x", 100)), Actions: []Action{lose(0)}}},
		{"a pod evicted twice keeps the generation of its condition", Scenario{Nodes: 2, Pods: []Pod{held}, Actions: []Action{
			lose(0), {At: 400 * time.Second, Verb: Recover}, {At: 401*time.Second + 1, Verb: Lose},
		}}},
		{"a lost node takes pods until it is missed", Scenario{Nodes: 2, Room: []int{0, 1}, Actions: []Action{lose(0)}, Pods: []Pod{
			hangs, hangs, {Create: 3 * moment}, {Create: 7 * moment},
		}}},
		{"a pod that tolerates it comes to a lost node, and is evicted", Scenario{Nodes: 2, Room: []int{0, 1}, Actions: []Action{lose(0)}, Pods: []Pod{
			hangs, hangs, {Create: 7 * moment, Tolerations: []pod.Toleration{{Key: unreachable, Operator: pod.TolerationExists, TolerationSeconds: new(int64(20)), Effect: pod.NoExecute}, {Operator: pod.TolerationExists}}},
		}}},
		{"three nodes refuse a pod for three reasons", Scenario{Nodes: 3, Room: []int{0, 0, 1}, Actions: []Action{lose(0), {At: moment, Verb: Cordon, Of: 1}}, Pods: []Pod{
			hangs, hangs, hangs, {Create: 7 * moment},
		}}},
		{"a pod that waits does not say at once that a node is cordoned", Scenario{Nodes: 2, Room: []int{1, 1}, Pods: []Pod{
			hangs, {Create: time.Second, After: time.Minute}, {Create: 2 * time.Second}, {Create: 2 * moment},
		}, Actions: []Action{{At: moment, Verb: Cordon}, {At: 9 * moment, Verb: Uncordon}}}},
		{"a pod that waits is not tried again when a node gets smaller", Scenario{Nodes: 2, Room: []int{2, 1}, Pods: []Pod{hangs, {Create: 2 * time.Second}, {Create: 3 * time.Second}, {Create: 4 * time.Second}}, Actions: []Action{
			{At: moment, Verb: Cordon, Of: 1}, {At: 2 * moment, Verb: Resize, Room: 1}, {At: 3 * moment, Verb: Resize, Room: 2}, {At: 9 * moment, Verb: Resize, Room: 3},
		}}},
		{"a pod that waits has the node that is added", Scenario{Nodes: 1, Pods: []Pod{hangs, {Create: 9 * moment}, {Create: 9 * moment}}, Actions: []Action{
			lose(0), {At: 10 * moment, Verb: AddNode, Of: 1, Room: 1}, {At: 11 * moment, Verb: Lose, Of: 1}, {At: 20 * moment, Verb: AddNode, Of: 2},
		}}},
		{"a pod that has failed without a node is not scheduled", Scenario{Nodes: 2, Room: []int{1, 1}, Pods: []Pod{hangs, {Create: 2 * time.Second}, {Create: 3 * time.Second, Held: true}}, Actions: []Action{
			{At: moment, Verb: DeletePod, Of: 2}, {At: 9 * moment, Verb: Resize, Of: 1},
		}}},
		{"a pod that is deleted before its turn is not scheduled", Scenario{Nodes: 1, Pods: []Pod{held}, Actions: []Action{{At: time.Second + scheduling/2, Verb: DeletePod}}}},
		{"a pod that stops on a lost node has its place in a quota for twice its grace period", Scenario{Nodes: 2, Actions: []Action{
			{At: 2 * time.Second, Verb: SetQuota, Of: 1}, lose(0), {At: 2 * moment, Verb: DeletePod, Grace: new(int64(30))},
		}, Pods: []Pod{hangs, {Create: 4 * moment}, {Create: 20 * moment}, {Create: 40 * moment}}}},
		{"an owner is deleted with its pods", Scenario{Nodes: 1, Owners: owner, Pods: owned(false), Actions: []Action{{At: moment, Verb: DeleteOwner, Policy: jobsim.PropagateBackground}}}},
		{"an owner waits for its pods", Scenario{Nodes: 1, Owners: owner, Pods: owned(true), Actions: []Action{{At: moment, Verb: DeleteOwner, Policy: jobsim.PropagateForeground}}}},
		{"an owner leaves its pods", Scenario{Nodes: 1, Owners: owner, Pods: owned(false), Actions: []Action{{At: moment, Verb: DeleteOwner, Policy: jobsim.PropagateOrphan}}}},
		{"a pod that is held and has no grace left counts for no quota", Scenario{Nodes: 1, Pods: []Pod{held, {Create: 3 * moment}}, Actions: []Action{
			{At: 2 * time.Second, Verb: SetQuota, Of: 1}, lose(0), {At: 2 * moment, Verb: DeletePod, Grace: new(int64)},
		}}},
		{"a pod that was evicted is gone when its node is back, before the taints are", Scenario{Nodes: 2, Like: []sim.Node{
			{Labels: map[string]string{"disk": "fast"}, Taints: []pod.Taint{{Key: "team", Effect: pod.NoExecute}}}, {Labels: map[string]string{"disk": "slow"}},
		}, Pods: []Pod{{
			Create: time.Second, After: 2 * moment, NodeSelector: map[string]string{"disk": "fast"},
			Tolerations: []pod.Toleration{{Key: "team", Operator: pod.TolerationExists, Effect: pod.NoExecute, TolerationSeconds: new(int64(400))}},
		}}, Actions: []Action{lose(0), {At: 60 * moment, Verb: Recover}}}},
		{"the pods of a node that was removed", Scenario{Nodes: 2, Room: []int{1, 1}, Pods: []Pod{held, hangs, {Create: 2 * time.Second}}, Actions: []Action{{At: moment, Verb: RemoveNode}}}},
		{"another node of the name of one that was removed", Scenario{Nodes: 2, Pods: []Pod{hangs}, Actions: []Action{{At: moment, Verb: RemoveNode}, {At: 3 * moment, Verb: AddNode}}}},
		{"a pod that tolerates that its machine is off stays until it is deleted", Scenario{
			Nodes: 2, Pods: tolerates(pod.Toleration{Operator: pod.TolerationExists, Effect: pod.NoExecute}),
			Actions: []Action{lose(0), {At: 9 * moment, Verb: SwitchOff}, {At: 30 * moment, Verb: DeletePod}},
		}},
		{"pods that name a node which is not there", Scenario{Nodes: 1, Pods: []Pod{
			{Create: time.Second, Node: "nowhere"}, {Create: 7 * moment, Node: "nowhere"}, {Create: 30 * moment, Node: "nowhere", Held: true},
		}}},
		{"a taint given by hand says that a machine is off", Scenario{Nodes: 2, Pods: []Pod{hangs, held}, Actions: []Action{lose(0), lose(1), {At: 2 * moment, Verb: Taint}, {At: 9 * moment, Verb: Taint, Of: 1}}}},
		{"a zone of which all nodes are lost", Scenario{Nodes: 4, Like: inZones("a", "a", "a", "b"), Pods: []Pod{hangs, hangs, hangs, hangs}, Actions: []Action{
			lose(0), lose(1), lose(2), {At: 80 * moment, Verb: Lose, Of: 3},
		}}},
		{"a node that has run out of memory", Scenario{Nodes: 1, Pods: []Pod{hangs, {Create: 3 * moment}, {Create: 3 * moment, Tolerations: []pod.Toleration{{Operator: pod.TolerationExists}}}}, Actions: []Action{
			{At: moment, Verb: EvictPod}, {At: 4 * moment, Verb: EvictPod, Of: 2}, {At: 10 * moment, Verb: Lose}, {At: 20 * moment, Verb: Recover},
		}}},
		{"a lost node cannot say that it has memory again", Scenario{Nodes: 1, Pods: []Pod{hangs, {Create: 3 * moment}}, Actions: []Action{
			{At: moment, Verb: EvictPod}, {At: 28 * moment, Verb: Lose}, {At: 32 * moment, Verb: Recover},
		}}},
		{"a node that was removed while it waited for its taint has its turn all the same", Scenario{Nodes: 4, Pods: []Pod{hangs, hangs, hangs}, Actions: []Action{
			lose(0), lose(1), lose(2), {At: 9 * moment, Verb: RemoveNode},
		}}},
		{"an owner that waits leaves a new dependent alone for which it need not wait", Scenario{Nodes: 1, Owners: []Owner{{Create: time.Second, Held: true}}, Pods: []Pod{
			{Create: 2 * time.Second, Stop: 20 * time.Second, Refs: []Ref{{Blocks: true}}}, {Create: 2 * moment, Refs: []Ref{{}}},
		}, Actions: []Action{{At: moment, Verb: DeleteOwner, Policy: jobsim.PropagateForeground}}}},
		{"an eviction is tried five times", Scenario{Nodes: 2, Pods: []Pod{hangs}, Actions: []Action{lose(0)}, Faults: []sim.Fault{
			{Component: sim.ComponentTaintEviction, Verb: sim.VerbDelete, Kind: pod.Kind, Last: 5, Until: time.Hour, Failure: sim.Conflict},
		}}},
		{"a quota that is set again as it was is not worked out anew", Scenario{Nodes: 2, Pods: []Pod{hangs, {Create: 6 * moment}}, Actions: []Action{
			{At: 2 * time.Second, Verb: SetQuota, Of: 1}, lose(0), {At: 2 * moment, Verb: DeletePod, Grace: new(int64(1))}, {At: 4 * moment, Verb: SetQuota, Of: 1},
		}}},
	} {
		t.Run(test.name, func(t *testing.T) {
			test.Until = 20 * time.Minute
			judge(t, &test.Scenario)
		})
	}
}

// TestClustersThatDiffered reruns complex random scenarios that jobsim once got wrong.
func TestClustersThatDiffered(t *testing.T) {
	for name, seed := range map[string]uint64{
		"a pod that was tried again for room goes behind one that was not":             0x21a24a48d76c5518,
		"an owner that loses another finalizer does not begin anew to wait":            0x93aa2c2c4e009bd2,
		"pods that waited for room and for a node that is back are tried in one order": 0xc53f2011bd1a5721,
		"an eviction that is being tried is not called off":                            0xac307dbfd7260670,
		"so they are where they take nothing but a place":                              0xe09fa537e8bde916,
		"a pod that is gone before the next look begins no quarantine":                 0x0ff856ce9b97cfc6,
	} {
		t.Run(name, func(t *testing.T) { judge(t, generate(seed)) })
	}
}
