package cluster

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// ours is the result of running a scenario in jobsim.
type ours struct {
	*Trace
	// calls lists the API calls with which jobsim's kubelets changed pods, in order. The test replays them when it runs
	// the same scenario under Kubernetes' controllers, because that run has no kubelets.
	calls []call
	// nodes maps each pod's name to the node that it was bound to.
	nodes map[string]string
	// starved lists each time that a node ran out of memory.
	starved []starved
}

// starved records that a node ran out of memory at a given time.
type starved struct {
	at   time.Duration
	node string
}

// call is an API call with which a kubelet in jobsim changed a pod. before and after are the pod's revisions around the
// call.
type call struct {
	at            time.Duration
	verb          sim.Verb
	before, after *pod.Pod
}

// isUnderTest reports whether the component is one that this package compares with Kubernetes' own implementation.
func isUnderTest(who sim.Component) bool {
	switch who {
	case sim.ComponentScheduler, sim.ComponentNodeController, sim.ComponentTaintEviction, sim.ComponentPodGC, sim.ComponentGarbageCollector:
		return true
	}
	return false
}

// scheduling is the time that the scheduler takes to bind a pod. It is nonzero so that, if the garbage collector
// deletes a new pod immediately, the deletion comes before the binding.
const scheduling = time.Millisecond

// playOurs runs the scenario in jobsim.
func playOurs(s *Scenario) (*ours, error) {
	o := &ours{Trace: newTrace(), nodes: map[string]string{}}
	var caller *sim.Call // the API call in progress, or nil
	c, err := sim.New(sim.Config{
		Start: start, Nodes: s.nodes(), PriorityClasses: s.classes(), Workload: s.workload(), Faults: s.Faults, Latency: sim.Latency{Schedule: scheduling},
		TerminatedPodGCThreshold: cmp.Or(s.Keeps, -1),
		Intercept: func(made sim.Call, do func() error) error {
			outer := caller
			defer func() { caller = outer }()
			caller = &made
			return do()
		},
	})
	if err != nil {
		return nil, err
	}
	pods := map[string]*pod.Pod{}
	c.Watch(func(e sim.WatchEvent) {
		m := e.Object.GetObjectMeta()
		if e.Type == sim.Deleted {
			o.removed(start.Add(e.At), m.Name)
		} else {
			o.object(start.Add(e.At), e.Object)
		}
		if p, ok := e.Object.(*pod.Pod); ok {
			if caller != nil && !isUnderTest(caller.Component) {
				o.calls = append(o.calls, call{at: e.At, verb: caller.Verb, before: pods[p.Name], after: p})
			}
			pods[p.Name] = p
			o.nodes[p.Name] = p.Spec.NodeName
		}
	})
	uid := func(kind, name string) jobsim.UID {
		if o := find(c, kind, name); o != nil {
			return o.GetObjectMeta().UID
		}
		return ""
	}
	for i := range s.Owners {
		c.At(s.Owners[i].Create, func(c *sim.Cluster) error { return c.Create(s.owner(i, uid)) })
	}
	for i := range s.Pods {
		c.At(s.Pods[i].Create, func(c *sim.Cluster) error {
			if err := c.Create(s.pod(i, uid)); err != nil {
				o.refused(c.Now(), podName(i), err)
			}
			return nil
		})
	}
	for _, a := range s.Actions {
		c.At(a.At, func(c *sim.Cluster) error {
			if a.Verb == EvictPod {
				o.evict(c, podName(a.Of))
				return nil
			}
			return s.act(c, a)
		})
	}
	if err := c.RunFor(s.Until); err != nil {
		return nil, err
	}
	for _, e := range c.Events("") {
		if isUnderTest(sim.Component(e.Source.Component)) {
			o.event(e.FirstTimestamp, e.LastTimestamp, int(e.Count), e.Source.Component, string(e.Type), e.Reason, e.InvolvedObject.Name, e.Message)
		}
	}
	return o, nil
}

// evict makes the pod's kubelet evict it for lack of memory, if possible.
func (o *ours) evict(c *sim.Cluster, name string) {
	p := c.Pod(sim.DefaultNamespace, name)
	if p == nil {
		return
	}
	evictions := func() (n int32) {
		for _, e := range c.Events(sim.DefaultNamespace) {
			if e.Reason == "Evicted" {
				n += e.Count
			}
		}
		return n
	}
	before := evictions()
	_ = c.EvictPod(sim.DefaultNamespace, name, sim.Memory) // fails if the pod is not on a reachable node
	if evictions() > before {
		o.starved = append(o.starved, starved{at: c.Elapsed(), node: p.Spec.NodeName})
	}
}

func (s *Scenario) nodes() []sim.Node {
	var nodes []sim.Node
	for i := range s.Nodes {
		nodes = append(nodes, s.node(i))
	}
	return nodes
}

// find returns the object with the given kind and name, or nil if there is none.
func find(c *sim.Cluster, kind, name string) jobsim.Object {
	all := c.Objects(kind, sim.DefaultNamespace)
	i := slices.IndexFunc(all, func(o jobsim.Object) bool { return o.GetObjectMeta().Name == name })
	if i < 0 {
		return nil
	}
	return all[i]
}

// act performs a scenario action, such as deleting a pod, in c. It skips actions on a missing pod, Job or CronJob.
func (s *Scenario) act(c *sim.Cluster, a Action) error {
	kind, name := pod.Kind, podName(a.Of)
	switch a.Verb {
	case Lose:
		return c.LoseNode(nodeName(a.Of))
	case Recover:
		return c.RecoverNode(nodeName(a.Of))
	case Cordon:
		return c.Cordon(nodeName(a.Of))
	case Uncordon:
		return c.Uncordon(nodeName(a.Of))
	case Resize:
		return c.SetNodePods(nodeName(a.Of), a.Room)
	case AddNode:
		return c.AddNode(sim.Node{Name: nodeName(a.Of), Pods: a.Room})
	case RemoveNode:
		return c.RemoveNode(nodeName(a.Of))
	case SwitchOff:
		return c.MarkOutOfService(nodeName(a.Of))
	case Change:
		return c.UpdateNode(nodeName(a.Of), func(n *sim.Node) {
			others := slices.DeleteFunc(n.Taints, func(t pod.Taint) bool { return !strings.HasPrefix(t.Key, ownPrefix) })
			n.Allocatable, n.Labels, n.Taints = a.Like.Allocatable, a.Like.Labels, append(others, a.Like.Taints...)
		})
	case Taint:
		return c.UpdateNode(nodeName(a.Of), func(n *sim.Node) {
			if !slices.ContainsFunc(n.Taints, func(t pod.Taint) bool { return t.Key == outOfService }) {
				n.Taints = append(n.Taints, pod.Taint{Key: outOfService, Effect: pod.NoExecute})
			}
		})
	case SetQuota:
		return c.SetPodQuota(sim.DefaultNamespace, quotaName, a.Of)
	case DeleteOwner, ReleaseOwner:
		kind, name = s.Owners[a.Of].kind(), ownerName(a.Of)
	}
	if find(c, kind, name) == nil {
		return nil
	}
	if a.Verb == DeletePod || a.Verb == DeleteOwner {
		return c.Delete(kind, sim.DefaultNamespace, name, jobsim.DeleteOptions{GracePeriodSeconds: a.Grace, PropagationPolicy: a.Policy})
	}
	return c.Update(kind, sim.DefaultNamespace, name, func(o jobsim.Object) {
		m := o.GetObjectMeta()
		m.Finalizers = slices.DeleteFunc(m.Finalizers, func(f string) bool { return f == finalizer })
	})
}

// workload returns a Workload that makes the containers behave as the scenario specifies.
func (s *Scenario) workload() workload.Workload {
	does := map[string]*Pod{}
	for i := range s.Pods {
		does[podName(i)] = &s.Pods[i]
	}
	return workload.Func(func(a workload.Attempt) workload.Outcome {
		p := does[a.Pod]
		return workload.Outcome{
			After: p.After, Hang: p.After == 0, ExitCode: p.ExitCode,
			Term: &workload.Termination{After: p.Stop, ExitCode: 128 + 15},
		}
	})
}
