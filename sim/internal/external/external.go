// Package external connects the user's schedulers to a simulated cluster.
//
// A [Hub] tracks the pods of external schedulers, and calls each scheduler that is written in Go
// with a [Round] of changes. Package sim/sched documents the methods of Round, [Pod] and [Node].
package external

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/k8s/podrules"
	"github.com/jobsim/jobsim/internal/k8s/unschedulable"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/apiserver"
	"github.com/jobsim/jobsim/sim/internal/events"
	"github.com/jobsim/jobsim/sim/internal/loop"
	"github.com/jobsim/jobsim/sim/internal/nodes"
	"github.com/jobsim/jobsim/sim/internal/policyrules"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// Options are the dependencies and settings of a [Hub].
type Options struct {
	// Loop runs the rounds, and Guard calls the schedulers.
	Loop  *loop.Loop
	Guard *loop.Guard
	// Pods is the store's table of pods. The built-in scheduler must have subscribed to it first.
	Pods *store.Table[pod.Pod]
	// Nodes holds the nodes and their free capacity.
	Nodes *nodes.Registry
	// Classes determine the priority of pods.
	Classes *policyrules.Classes
	// Rules decides which nodes accept a pod. It is the built-in scheduler.
	Rules interface {
		HasAffinity() bool
		Filter(n *nodes.Node, r *store.Pod, demand nodes.Demand, without []*store.Pod) unschedulable.Reasons
	}
	// Names lists all external schedulers.
	Names []string
}

// A Hub serves all external schedulers. A nil Hub stands for a cluster without any.
type Hub struct {
	opts     Options
	rounds   []*Round // one for each scheduler that is written in Go
	pods     map[*store.Pod]*Pod
	nodes    map[*nodes.Node]*Node
	waiting  map[*store.Pod]bool // the pods that an external scheduler may bind
	due      bool                // a call of Fire is scheduled
	progress progress
	// template and admitted are the latest input and result of Admit. The pods of a Job share both.
	template, admitted *pod.ExtraSpec
	class              policyrules.Class
}

// New returns a Hub that is subscribed to the pods.
func New(opts Options) *Hub {
	h := &Hub{
		opts:    opts,
		pods:    map[*store.Pod]*Pod{},
		nodes:   map[*nodes.Node]*Node{},
		waiting: map[*store.Pod]bool{},
	}
	opts.Nodes.EnablePriorities() // the registry then lists the pods of each node
	opts.Pods.Subscribe(h.podChanged)
	return h
}

// Add makes the Hub call schedule for the scheduler that has the client's name.
func (h *Hub) Add(client *apiserver.Client, source *events.Source, schedule func(*Round) error) {
	r := &Round{
		hub:      h,
		client:   client,
		events:   source,
		schedule: schedule,
		listed:   map[*Node]bool{},
		alarms:   map[time.Duration]bool{},
	}
	r.next.allNodes = true // the first round lists all nodes
	h.rounds = append(h.rounds, r)
}

// SchedulerOf returns the name of the pod's external scheduler, or "" if it has none.
func (h *Hub) SchedulerOf(p *pod.Pod) string {
	name := podrules.SchedulerName(&p.Spec)
	if h != nil && slices.Contains(h.opts.Names, name) {
		return name
	}
	return ""
}

// Admit is an [apiserver.Admission]. It writes the scheduler's name and the priority into the spec
// of an external scheduler's pod, where kube-scheduler reads them (upstream: the Priority plugin).
func (h *Hub) Admit(c apiserver.Creation) error {
	r, ok := c.Row.(*store.Pod)
	if !ok || h.SchedulerOf(r.Get()) == "" {
		return nil
	}
	p := r.Get()
	class, _ := h.opts.Classes.Of(p)
	hasSameInput := h.template == p.Spec.Extra && h.class == class
	if h.admitted == nil || !hasSameInput {
		h.template = p.Spec.Extra
		h.class = class
		h.admitted = h.admittedSpec(p, class)
	}
	p.Spec.Extra = h.admitted
	return nil
}

// admittedSpec returns a copy of the pod's ExtraSpec with the name of the pod's scheduler, and with
// the priority and the preemption policy of the class.
func (h *Hub) admittedSpec(p *pod.Pod, class policyrules.Class) *pod.ExtraSpec {
	extra := field.ValueOr(p.Spec.Extra, pod.ExtraSpec{})
	extra.SchedulerName = h.SchedulerOf(p)
	extra.Priority = new(class.Value)
	policy := cmp.Or(class.PreemptionPolicy, pod.PreemptLowerPriority)
	extra.PreemptionPolicy = &policy
	return &extra
}

// Bind assigns a pod to a node, which need not exist or have capacity.
func Bind(client *apiserver.Client, r *store.Pod, node string, now time.Time) error {
	if err := apiserver.CheckBind(r); err != nil {
		return err
	}
	scheduled := pod.Condition{Type: pod.Scheduled, Status: jobsim.ConditionTrue, LastTransitionTime: now}
	return client.Bind(r, node, []pod.Condition{scheduled})
}

// Unbound returns how many pods wait for an external scheduler, and how many of them fit a node.
func (h *Hub) Unbound() (waiting, fitting int) {
	if h == nil {
		return 0, 0
	}
	for r := range h.waiting {
		if h.firstFit(h.pod(r)) != nil {
			fitting++
		}
	}
	return len(h.waiting), fitting
}

// podChanged tracks which pods wait, and tells the schedulers what the change of a pod means to them.
func (h *Hub) podChanged(c store.Change[pod.Pod]) {
	gone := isGone(c)
	if !gone && h.isReadyToSchedule(c.Row.Get()) {
		h.podWaits(c.Row)
	} else {
		h.podDoesNotWait(c.Row)
	}
	if gone {
		h.podLeft(c.Row)
	}
	h.reportAffectedNodes(c)
}

// isGone reports whether the pod neither has nor needs room on a node after the change.
func isGone(c store.Change[pod.Pod]) bool {
	p := c.Row.Get()
	if c.Type == store.Deleted || p.IsTerminal() {
		return true
	}
	isDeletedBeforeBinding := p.Spec.NodeName == "" && p.DeletionTimestamp != nil
	return isDeletedBeforeBinding
}

// isReadyToSchedule reports whether the pod has an external scheduler, no node and no gates.
func (h *Hub) isReadyToSchedule(p *pod.Pod) bool {
	if p.Spec.NodeName != "" || len(p.Spec.SchedulingGates) > 0 {
		return false
	}
	return h.SchedulerOf(p) != ""
}

// podWaits records that the pod waits, and reports it to its scheduler as arrived or updated.
func (h *Hub) podWaits(row *store.Pod) {
	isNew := !h.waiting[row]
	h.waiting[row] = true
	owner := h.roundOf(row.Get())
	if owner == nil {
		return
	}
	if isNew {
		owner.next.Arrived = append(owner.next.Arrived, h.pod(row))
		owner.request()
	} else if !owner.active { // the scheduler's own SetReason does not call it again
		owner.noteUpdate(h.pod(row))
	}
}

// podDoesNotWait records that the pod does not wait. If someone other than its scheduler has ended
// the wait, by binding or deleting the pod, the scheduler gets a round.
func (h *Hub) podDoesNotWait(row *store.Pod) {
	if !h.waiting[row] {
		return
	}
	delete(h.waiting, row)
	owner := h.roundOf(row.Get())
	if owner != nil && !owner.active {
		owner.request()
	}
}

// podLeft drops the handle of a pod that is gone, and tells the scheduler that has seen it arrive.
func (h *Hub) podLeft(row *store.Pod) {
	handle := h.pods[row]
	if handle == nil {
		return
	}
	delete(h.pods, row)
	if owner := handle.owner; owner != nil {
		owner.next.Left = append(owner.next.Left, handle)
		owner.request()
	}
}

// reportAffectedNodes reports the nodes that may accept more pods after the change of a bound pod.
func (h *Hub) reportAffectedNodes(c store.Change[pod.Pod]) {
	nodeName := c.Row.Get().Spec.NodeName
	hadTerminated := c.Old != nil && c.Old.IsTerminal() // its room was reported then
	if nodeName == "" || hadTerminated {
		return
	}
	if h.opts.Rules.HasAffinity() && mattersToAffinity(c) {
		h.AllNodesChanged() // the pod affects whole topology domains
	} else if isGone(c) {
		h.NodeChanged(h.opts.Nodes.Find(nodeName))
	}
}

// mattersToAffinity reports whether a bound pod has just got its node, has left it, or may
// have new labels.
func mattersToAffinity(c store.Change[pod.Pod]) bool {
	isNewOnNode := c.Old == nil || c.Old.Spec.NodeName == ""
	if isNewOnNode || isGone(c) {
		return true
	}
	return !field.SameMap(c.Old.Labels, c.Row.Get().Labels) // an edit replaces the map
}

// roundOf returns the Round of the pod's scheduler, or nil if that scheduler is not written in Go.
func (h *Hub) roundOf(p *pod.Pod) *Round {
	for _, r := range h.rounds {
		if r.client.Name() == podrules.SchedulerName(&p.Spec) {
			return r
		}
	}
	return nil
}

// NodeChanged reports a node that was added, changed or removed, or has gained room. n may be nil.
func (h *Hub) NodeChanged(n *nodes.Node) {
	if h == nil || n == nil {
		return
	}
	handle := h.node(n)
	for _, r := range h.rounds {
		r.noteNode(handle)
		if h.opts.Rules.HasAffinity() { // the node's pods affect whole topology domains
			r.next.allNodes = true
		}
		r.request()
	}
	handle.removed = h.opts.Nodes.Find(n.Name) != n // another node may have taken the name
	if handle.removed {
		delete(h.nodes, n)
	}
}

// AllNodesChanged reports a change that may let a pod onto any node.
func (h *Hub) AllNodesChanged() {
	if h == nil {
		return
	}
	for _, r := range h.rounds {
		r.next.allNodes = true
		r.request()
	}
}

// Busy reports whether a scheduler has yet to see some changes.
func (h *Hub) Busy() bool { return h != nil && h.due }

// Advances reports whether the entry leads to a round in which a pod of the Job may be bound.
func (h *Hub) Advances(job *store.Job, e *loop.Entry) bool {
	if h == nil || !h.leadsToRound(e) {
		return false
	}
	for r := range h.waiting {
		if r.Owner() == job {
			return true
		}
	}
	return false
}

// Fire calls the schedulers that have requested a round. It first lets all other tasks of the
// instant run, so that a scheduler sees simultaneous changes together.
func (h *Hub) Fire(uint32) {
	h.progress.polled = true
	if h.opts.Loop.NextDue() != nil { // go to the back of the queue
		h.opts.Loop.After(0, h, 0)
		return
	}
	h.due = false
	h.progress.idle = h.onlyPolling()
	for _, r := range h.rounds {
		if r.requested {
			err := r.run()
			r.stopOnError(err)
		}
	}
}

// stopOnError stops the simulation if err is not nil.
func (r *Round) stopOnError(err error) {
	if err != nil {
		err = fmt.Errorf("sim: at %s: scheduler %s: %w", r.Elapsed(), r.client.Name(), err)
		r.hub.opts.Loop.Fail(err)
	}
}
