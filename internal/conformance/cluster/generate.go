package cluster

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
)

// generate returns the random test scenario for a seed. Each optional step, such as adding faults, has its own random
// source, so a new step does not change the values that the others sample. The steps evictForMemory and
// limitTerminatedPods seed their sources identically, so their choices are correlated.
func generate(seed uint64) *Scenario {
	r := random{rand.New(rand.NewPCG(seed, 0))}
	s := &Scenario{Nodes: 1 + r.IntN(6), Until: 30 * time.Minute}
	for i := range pick(r, 0, 0, 1, 2, 4) {
		s.Owners = append(s.Owners, Owner{Create: r.upTo(400), IsCronJob: r.percent(30), Refs: r.refs(i), Held: r.percent(20)})
	}
	for range 1 + r.IntN(5) {
		s.Pods = append(s.Pods, r.pod(len(s.Owners)))
	}
	for range r.IntN(4) {
		s.Actions = append(s.Actions, Action{At: r.upTo(900), Verb: DeletePod, Of: r.IntN(len(s.Pods)), Grace: r.grace(), Policy: r.policy()})
	}
	for i := range s.Pods {
		if s.Pods[i].Held && r.percent(70) {
			s.Actions = append(s.Actions, Action{At: r.upTo(900), Verb: ReleasePod, Of: i})
		}
	}
	for i := range s.Owners {
		if r.percent(80) {
			s.Actions = append(s.Actions, Action{At: r.upTo(900), Verb: DeleteOwner, Of: i, Policy: r.policy()})
		}
		if s.Owners[i].Held && r.percent(70) {
			s.Actions = append(s.Actions, Action{At: r.upTo(900), Verb: ReleaseOwner, Of: i})
		}
	}
	for range pick(r, 0, 0, 0, 1, 2) {
		s.Actions = append(s.Actions, Action{At: r.upTo(400), Verb: SetQuota, Of: r.IntN(6) - 1})
	}
	for node := range s.Nodes {
		if r.percent(60) {
			s.Actions = append(s.Actions, r.outages(node)...)
		}
	}
	source := func(stream uint64) random { return random{rand.New(rand.NewPCG(seed, stream))} }
	source(1).limitCapacity(s)
	source(2).resize(s)
	source(3).varyNodes(s)
	source(7).assignZones(s)
	source(4).switchOff(s)
	source(8).evictForMemory(s)
	source(5).remove(s)
	source(9).misplace(s)
	source(6).fail(s)
	source(8).limitTerminatedPods(s)
	slices.SortStableFunc(s.Actions, func(a, b Action) int { return cmp.Compare(a.At, b.At) })
	return s
}

// isOfNode reports whether the action targets the given node.
func (a Action) isOfNode(node int) bool {
	switch a.Verb {
	case DeletePod, ReleasePod, DeleteOwner, ReleaseOwner, SetQuota, EvictPod:
		return false
	}
	return a.Of == node
}

// switchOff adds actions to s that put the out-of-service taint on some of the nodes that become unreachable.
func (r random) switchOff(s *Scenario) {
	for _, lost := range slices.Clone(s.Actions) {
		if lost.Verb != Lose || !r.percent(25) {
			continue
		}
		at := lost.At + r.upTo(500)
		isBack := func(a Action) bool { return a.Verb == Recover && a.Of == lost.Of && lost.At < a.At && a.At <= at }
		if !slices.ContainsFunc(s.Actions, isBack) {
			s.Actions = append(s.Actions, Action{At: at, Verb: pick(r, SwitchOff, Taint), Of: lost.Of})
		}
	}
}

// misplace binds some pods to a nonexistent node, so that the pod garbage collector deletes them after 40 s. It skips
// pods with a finalizer, because such a pod outlives its deletion and keeps Kubernetes' collector rechecking the node
// every 40 s. The next pod bound to that node would then not get a full 40 s.
func (r random) misplace(s *Scenario) {
	for i := range s.Pods {
		if r.percent(8) && !s.Pods[i].Held {
			s.Pods[i].Node = "nowhere"
		}
	}
}

// evictForMemory makes nodes in some scenarios run out of memory and evict pods.
func (r random) evictForMemory(s *Scenario) {
	if !r.percent(30) {
		return
	}
	for range 1 + r.IntN(3) {
		s.Actions = append(s.Actions, Action{At: r.upTo(900), Verb: EvictPod, Of: r.IntN(len(s.Pods))})
	}
}

// remove randomly adds node deletions to s, and drops later actions on those nodes. It may recreate a deleted node. It
// never deletes the first node, because a scheduler without any nodes retries its pods endlessly.
func (r random) remove(s *Scenario) {
	if s.Nodes == 1 || !r.percent(50) {
		return
	}
	for range 1 + r.IntN(2) {
		node, at := 1+r.IntN(s.Nodes-1), r.upTo(600)
		s.Actions = slices.DeleteFunc(s.Actions, func(a Action) bool { return a.isOfNode(node) && a.At >= at })
		if slices.ContainsFunc(s.Actions, func(a Action) bool { return a.isOfNode(node) && a.Verb == RemoveNode }) {
			continue
		}
		s.Actions = append(s.Actions, Action{At: at, Verb: RemoveNode, Of: node})
		if r.percent(30) {
			s.Actions = append(s.Actions, Action{At: at + r.upTo(100), Verb: AddNode, Of: node})
		}
	}
}

// limitCapacity gives the nodes of some scenarios a small pod capacity, and cordons some of the nodes.
func (r random) limitCapacity(s *Scenario) {
	if !r.percent(40) {
		return
	}
	for node := range s.Nodes {
		s.Room = append(s.Room, pick(r, 0, 1, 1, 2))
		if r.percent(30) {
			at := r.upTo(400)
			s.Actions = append(s.Actions, Action{At: at, Verb: Cordon, Of: node})
			if r.percent(70) {
				s.Actions = append(s.Actions, Action{At: at + r.upTo(400), Verb: Uncordon, Of: node})
			}
		}
	}
}

// resize randomly adds actions to s that change a node's pod capacity or add a node. A new node may become unreachable.
func (r random) resize(s *Scenario) {
	if !r.percent(40) {
		return
	}
	size := func() int { return pick(r, 0, 1, 1, 2, 3) }
	for range 1 + r.IntN(4) {
		s.Actions = append(s.Actions, Action{At: r.upTo(500), Verb: Resize, Of: r.IntN(s.Nodes), Room: size()})
	}
	at := time.Duration(0)
	for i := range pick(r, 0, 1, 1, 3) {
		at += r.upTo(200)
		node := s.Nodes + i
		s.Actions = append(s.Actions, Action{At: at, Verb: AddNode, Of: node, Room: size()})
		if r.percent(30) {
			for _, a := range r.outages(node) {
				a.At += at
				s.Actions = append(s.Actions, a)
			}
		}
	}
}

// varyNodes gives the nodes of some scenarios different resources, labels and taints, and gives the pods
// scheduling constraints.
func (r random) varyNodes(s *Scenario) {
	if !r.percent(50) {
		return
	}
	for node := range s.Nodes {
		s.Like = append(s.Like, r.node(node))
		if r.percent(40) {
			s.Actions = append(s.Actions, Action{At: r.upTo(400), Verb: Change, Of: node, Like: r.node(node)})
		}
	}
	for i := range s.Pods {
		r.constrain(&s.Pods[i])
	}
	if s.allNodes() > 1 || r.percent(30) {
		return // with several nodes, the choice of node for preemption can be random
	}
	for i := range s.Pods {
		s.Pods[i].Class = pick(r, "", "low", "high", "higher", "patient")
	}
}

// assignZones assigns the nodes of some scenarios to zones. A node never changes its zone.
func (r random) assignZones(s *Scenario) {
	if !r.percent(60) {
		return
	}
	for node := range s.Like {
		zone := pick(r, "a", "a", "b")
		s.Like[node].Labels[zoneLabel] = zone
		for _, a := range s.Actions {
			if a.Verb == Change && a.Of == node {
				a.Like.Labels[zoneLabel] = zone
			}
		}
	}
}

const zoneLabel = "topology.kubernetes.io/zone"

// constrain gives a pod random resource requests, node selectors and tolerations.
func (r random) constrain(p *Pod) {
	p.Requests = r.resources("250m", "1", "2500m", "4")
	if r.percent(30) {
		p.NodeSelector = pick(r, map[string]string{"disk": "fast"}, map[string]string{"disk": "slow"}, map[string]string{"beta.kubernetes.io/os": "linux"})
	}
	if r.percent(20) {
		p.Affinity = &pod.NodeSelector{NodeSelectorTerms: []pod.NodeSelectorTerm{{MatchExpressions: []pod.NodeSelectorRequirement{r.requirement()}}}}
	}
	if r.percent(40) {
		t := pod.Toleration{Key: "team", Operator: pod.TolerationExists, Effect: pick(r, "", pod.NoSchedule, pod.NoExecute)}
		if t.Effect == pod.NoExecute && r.percent(60) {
			t.TolerationSeconds = new(r.Int64N(400))
		}
		p.Tolerations = append(p.Tolerations, t)
	}
}

// node returns a node with random resources, labels and taints. Every node gets labels, and node 0 always declares the
// extended resource example.com/dongle. This is needed because jobsim, unlike Kubernetes, assumes that every node
// satisfies a pod's selector or resource request if no node declares labels or that resource.
func (r random) node(node int) sim.Node {
	n := sim.Node{Allocatable: r.resources("1", "2", "4", "8"), Labels: map[string]string{"disk": pick(r, "fast", "fast", "slow"), "cores": pick(r, "4", "8")}}
	if r.percent(30) {
		n.Taints = []pod.Taint{{Key: "team", Value: pick(r, "", "a"), Effect: pick(r, pod.NoSchedule, pod.NoExecute, pod.NoExecute, pod.PreferNoSchedule)}}
	}
	if _, ok := n.Allocatable[dongle]; !ok && node == 0 {
		n.Allocatable[dongle] = "0"
	}
	return n
}

// resources returns a random resource list. Its CPU amount, if any, is one of the given quantities.
func (r random) resources(cpu ...pod.Quantity) pod.ResourceList {
	list := pod.ResourceList{}
	if r.percent(70) {
		list["cpu"] = pick(r, cpu...)
	}
	if r.percent(30) {
		list["memory"] = pick[pod.Quantity](r, "1Gi", "2Gi", "3G")
	}
	if r.percent(15) {
		list[dongle] = pick[pod.Quantity](r, "1", "2")
	}
	return list
}

func (r random) requirement() pod.NodeSelectorRequirement {
	return pick(r,
		pod.NodeSelectorRequirement{Key: "disk", Operator: pod.NodeSelectorIn, Values: []string{"fast", "new"}},
		pod.NodeSelectorRequirement{Key: "disk", Operator: pod.NodeSelectorNotIn, Values: []string{"fast"}},
		pod.NodeSelectorRequirement{Key: "cores", Operator: pod.NodeSelectorGt, Values: []string{"6"}},
		pod.NodeSelectorRequirement{Key: "kubernetes.io/hostname", Operator: pod.NodeSelectorIn, Values: []string{nodeName(0), nodeName(1)}},
		pod.NodeSelectorRequirement{Key: "gpu", Operator: pod.NodeSelectorDoesNotExist})
}

// random generates the random values of a scenario.
type random struct{ *rand.Rand }

func (r random) percent(n int) bool { return r.IntN(100) < n }

// upTo returns a random duration of up to about n seconds, usually short and never a whole number of
// seconds. It is at least one second, because the controllers need time to start.
func (r random) upTo(n int64) time.Duration {
	if r.percent(60) {
		n = min(n, 20)
	}
	return time.Duration(1+r.Int64N(n))*time.Second + time.Duration(1+r.IntN(999_998))*time.Microsecond
}

func pick[T any](r random, from ...T) T { return from[r.IntN(len(from))] }

// grace returns a random grace period, or nil for the default.
func (r random) grace() *int64 { return pick(r, nil, nil, new(int64(0)), new(r.Int64N(100))) }

func (r random) policy() jobsim.DeletionPropagation {
	return pick(r, "", jobsim.PropagateBackground, jobsim.PropagateForeground, jobsim.PropagateOrphan)
}

// refs returns owner references to a random subset of the scenario's Jobs and CronJobs with an index below owners.
func (r random) refs(owners int) []Ref {
	var refs []Ref
	for i := range owners {
		if r.percent(40) {
			refs = append(refs, Ref{Of: i, Blocks: r.percent(60)})
		}
	}
	return refs
}

func (r random) pod(owners int) Pod {
	p := Pod{Refs: r.refs(owners), Create: r.upTo(400), ExitCode: pick[int32](r, 0, 1), Stop: r.upTo(50), Grace: r.grace(), Held: r.percent(20)}
	if r.percent(50) {
		p.After = r.upTo(900)
	}
	for range pick(r, 0, 0, 1, 2) {
		p.Tolerations = append(p.Tolerations, r.toleration())
	}
	return p
}

const unreachable = "node.kubernetes.io/unreachable"

func (r random) toleration() pod.Toleration {
	t := pod.Toleration{
		Key: pick(r, unreachable, unreachable, "node.kubernetes.io/not-ready", ""), Operator: pod.TolerationExists,
		Effect: pick(r, pod.NoExecute, pod.NoExecute, pod.NoSchedule, ""),
	}
	if t.Key != "" && r.percent(20) {
		t.Operator, t.Value = pod.TolerationEqual, pick(r, "", "x")
	}
	if t.Effect == pod.NoExecute && r.percent(70) {
		t.TolerationSeconds = new(r.Int64N(400) - 10)
	}
	return t
}

// outages returns actions that disconnect a node once or twice. An outage ends before the node is marked not ready,
// before its pods are evicted, after the eviction, or never.
func (r random) outages(node int) []Action {
	var actions []Action
	at := time.Duration(0)
	for range 1 + r.IntN(2) {
		at += r.upTo(500)
		actions = append(actions, Action{At: at, Verb: Lose, Of: node})
		if r.percent(30) {
			break
		}
		at += pick(r, r.upTo(50), 50*time.Second+r.upTo(300), 350*time.Second+r.upTo(300))
		actions = append(actions, Action{At: at, Verb: Recover, Of: node})
	}
	return actions
}

// limitTerminatedPods randomly gives the pod garbage collector a limit of one to three terminated pods. It skips a
// scenario that creates two pods in the same second, because the collector deletes the oldest pod first, and Kubernetes
// would order those two by name but jobsim by exact age.
func (r random) limitTerminatedPods(s *Scenario) {
	seconds := map[time.Duration]bool{}
	for _, p := range s.Pods {
		seconds[p.Create/time.Second] = true
	}
	if r.percent(30) && len(seconds) == len(s.Pods) {
		s.Keeps = 1 + r.IntN(3)
	}
}

// fail randomly adds faults to s that make API calls of the taint eviction controller and the pod garbage collector
// fail. Most faults apply to a time window rather than to the n-th call, because call counts are unreliable: pods that
// are due together are handled in random order, and the collector repeatedly deletes a pod that has a finalizer. Only a
// taint eviction fault in a scenario with one pod counts calls.
func (r random) fail(s *Scenario) {
	if !r.percent(40) {
		return
	}
	for range 1 + r.IntN(3) {
		f := sim.Fault{
			Component: pick(r, sim.ComponentTaintEviction, sim.ComponentPodGC), Verb: pick(r, sim.VerbUpdateStatus, sim.VerbDelete), Kind: pod.Kind,
			Failure: pick(r, sim.ConnectionRefused, sim.Conflict, sim.Timeout, sim.LateTimeout),
			From:    pick(r, 0, r.upTo(600)), Until: s.Until,
		}
		if len(s.Pods) == 1 && f.Component == sim.ComponentTaintEviction {
			f.First, f.Last = 1+r.IntN(3), 1+r.IntN(7)
		} else {
			f.Until = f.From + r.upTo(400)
		}
		s.Faults = append(s.Faults, f)
	}
}
