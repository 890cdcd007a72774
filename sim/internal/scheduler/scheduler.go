// Package scheduler binds the pods of a simulated cluster to nodes, like kube-scheduler.
//
// The [Scheduler] owns the queue of unschedulable pods and the nominations of preempting pods. It
// also tells the node registry when a pod arrives on a node or leaves it.
//
// The package uses the event loop, the store's table of pods, the node registry, the priority
// classes, an API client and an event source.
package scheduler

import (
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/podrules"
	"github.com/jobsim/jobsim/internal/k8s/unschedulable"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/apiserver"
	"github.com/jobsim/jobsim/sim/internal/events"
	"github.com/jobsim/jobsim/sim/internal/loop"
	"github.com/jobsim/jobsim/sim/internal/missing"
	"github.com/jobsim/jobsim/sim/internal/nodes"
	"github.com/jobsim/jobsim/sim/internal/policyrules"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// Options are the dependencies and settings of a [Scheduler].
type Options struct {
	// Loop runs the scheduler's tasks.
	Loop *loop.Loop
	// Pods is the store's table of pods.
	Pods *store.Table[pod.Pod]
	// Nodes holds the nodes and their free capacity.
	Nodes *nodes.Registry
	// Classes determine the priority of pods.
	Classes *policyrules.Classes
	// Missing says which PersistentVolumeClaims do not exist.
	Missing *missing.Set
	// Neighbors are the pods that only satisfy affinities.
	Neighbors *[]pod.Neighbor
	// Client makes the scheduler's requests.
	Client *apiserver.Client
	// Events records the scheduler's events.
	Events *events.Source
	// Latency is the delay before each attempt to schedule a pod.
	Latency time.Duration
	// PodLatency, if not nil, overrides Latency for each pod. Its result must not be negative.
	PodLatency func(*pod.Pod) time.Duration
	// External names the schedulers whose pods this Scheduler leaves alone.
	External []string
	// QuietQueue corresponds to the field of sim.Config.
	QuietQueue bool
}

// A Scheduler takes pods in the order of their arrival, and binds each to the feasible node with
// the fewest pods.
type Scheduler struct {
	opts        Options
	attempts    attempts
	waiting     unschedulable.Pods[*store.Pod]
	nominations []nomination
	states      store.Attachment[pod.Pod, podState]
	shapes      shapeCache
	// retryPending and wakePending are set while a call of retryWaiting or requeueWoken is due.
	retryPending, wakePending bool
	retrying                  bool // retryWaiting is iterating over the queue
	// scheduled is the PodScheduled condition that all pods bound in the same second share.
	scheduled []pod.Condition
	// notes caches the content of the Scheduled event for each node.
	notes map[*nodes.Node]*jobsim.EventNote
	// bindFailures has an entry for each pod whose latest binding failed.
	bindFailures map[*store.Pod]bindFailures
	// hasAffinity is set once a pod has had required pod affinity, anti-affinity or topology spread. The package
	// treats all three as pod affinity. selectorKeys are the label keys in the selectors of all such rules, sorted.
	hasAffinity  bool
	selectorKeys []string
	placed       placedIndex // empty unless hasAffinity is set
	// pooled is set if the queue may hold pooled pods, and poolingEnded once no more may be pooled. See pool.go.
	pooled, poolingEnded bool
	// watchesClaims is set once the scheduler has subscribed to new PersistentVolumeClaims.
	watchesClaims bool
}

// New returns a Scheduler that is subscribed to the pods.
func New(opts Options) *Scheduler {
	s := &Scheduler{opts: opts, states: store.Attach[podState](opts.Pods)}
	s.attempts.scheduler = s
	opts.Pods.Subscribe(s.podChanged)
	return s
}

// podChanged updates the scheduler's state and the nodes' counts after a change of a pod. It queues
// the pod if it needs a node, and retries the waiting pods if it leaves one.
func (s *Scheduler) podChanged(c store.Change[pod.Pod]) {
	r := c.Row
	p := c.Row.Get()
	registry := s.opts.Nodes
	s.shapes.neighbors = nil // it points to a pod, which may have been replaced
	if c.Type == store.Added {
		s.pinClass(r)
	}
	needsNoNode := c.Type == store.Deleted || p.Spec.NodeName != ""
	if s.nominatedNode(r) != nil && needsNoNode {
		s.nominate(r, nil, 0)
	}
	if c.Type == store.Added {
		s.noteAffinity(p)
		if len(podrules.HostPorts(&p.Spec)) > 0 {
			registry.EnablePriorities() // so that pods differ in their demands
		}
	}
	done := c.Type == store.Deleted || p.IsTerminal()
	state := s.states.Get(r)
	if done {
		s.states.Set(r, nil)
		s.touch(registry.NodeOf(r))
	} else if state != nil && c.Type == store.Modified && !slices.Equal(c.Old.Spec.Tolerations, p.Spec.Tolerations) {
		state.signature = ""
		s.poolingEnded = true
	}
	switch {
	case p.Spec.NodeName == "" && done:
		s.waiting.Remove(r)
	case becameSchedulable(c):
		if !slices.Contains(s.opts.External, podrules.SchedulerName(&p.Spec)) {
			s.enqueue(r)
		}
	case c.Type == store.Added, c.Type == store.Modified && c.Old.Spec.NodeName != p.Spec.NodeName:
		if n := registry.Find(p.Spec.NodeName); n != nil {
			registry.Place(r, n)
			s.touch(n)
		} else {
			registry.NoteOrphan(p.Spec.NodeName)
		}
	case done && registry.NodeOf(r) != nil:
		s.capacityFreed(registry.Unplace(r))
	case done && !c.Old.IsTerminal(): // the pod's node is gone
		s.capacityFreed(nil)
	}
	if s.hasAffinity && !done {
		s.neighborChanged(c)
	}
}

// becameSchedulable reports whether an unbound pod is new and has no scheduling gates, or has just
// lost its last gate.
func becameSchedulable(c store.Change[pod.Pod]) bool {
	spec := &c.Row.Get().Spec
	if spec.NodeName != "" || len(spec.SchedulingGates) > 0 {
		return false
	}
	return c.Type == store.Added || c.Type == store.Modified && len(c.Old.Spec.SchedulingGates) > 0
}

// schedule makes one attempt to schedule a pod.
func (s *Scheduler) schedule(r *store.Pod) {
	p := s.podInfo(r)
	n := s.selectNode(r, p)
	switch {
	case p.Spec.NodeName != "": // an earlier binding succeeded, but its response was lost
		s.release(n)
	case r.Removed() || p.IsTerminal(): // the scheduler does not watch such pods (upstream: NewInformerFactory)
		s.release(n)
	case p.DeletionTimestamp != nil: // upstream: skipPodSchedule
		s.warn(r, "skip schedule deleting pod: "+p.Namespace+"/"+p.Name)
		s.release(n)
	case n == nil || s.missingClaim(p.Pod) != "":
		refusal := s.diagnose(r, p)
		queued, state := s.dropMessageIfQuiet(r, refusal), s.states.Of(r)
		s.waiting.Add(r, queued)
		isQuiet := queued.Words == ""
		wasReported := state.refused && p.Status.Condition(pod.Scheduled) != nil
		if !isQuiet || !wasReported {
			state.refused = true
			s.reportFailure(r, reasonUnschedulable, refusal.Words)
		}
		s.release(n)
	default:
		if err := s.bind(r, n); err != nil {
			s.retryBinding(r, err)
			return
		}
	}
	delete(s.bindFailures, r)
}

// release offers node n to the unschedulable pods, because the pod that was retried for n was not
// bound to it. If pods differ in size or priority, all of them were retried together, so release
// does nothing.
func (s *Scheduler) release(n *nodes.Node) {
	if n != nil && !s.opts.Nodes.PodsDiffer() {
		s.capacityFreed(n)
	}
}

// NodeRemoved forgets a node that has been removed from the registry.
func (s *Scheduler) NodeRemoved(n *nodes.Node) {
	s.nominations = slices.DeleteFunc(s.nominations, func(m nomination) bool { return m.node == n })
	delete(s.notes, n)
	s.ForgetShapes()
	s.waiting.Outdate()
	if s.waiting.Has(unschedulable.Skewed) { // the node may have been the last of the emptiest domain
		s.capacityFreed(nil)
	}
}
