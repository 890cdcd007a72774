package external

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/apiserver"
	"github.com/jobsim/jobsim/sim/internal/events"
)

// A Round is the state of one scheduler. It must not have exported fields, because sched.Round
// would have them too. The same holds for Pod and Node.
type Round struct {
	hub      *Hub
	client   *apiserver.Client
	events   *events.Source
	schedule func(*Round) error

	// current holds the changes that the running call sees, and next collects later changes.
	current, next Changes
	listed        map[*Node]bool         // the nodes in next
	alarms        map[time.Duration]bool // the pending times of WakeAt
	requested     bool                   // the scheduler is due to be called
	active        bool                   // the scheduler is being called
	planning      bool                   // BindGang is choosing nodes
}

// Changes are what a scheduler learns in one round.
type Changes struct {
	Arrived, Updated, Left []*Pod
	Nodes                  []*Node
	allNodes               bool // every node has changed, even if it is not in Nodes
}

// noteNode adds a node to the changes of the next round, unless it is already there.
func (r *Round) noteNode(n *Node) {
	if !r.listed[n] {
		r.listed[n] = true
		r.next.Nodes = append(r.next.Nodes, n)
	}
}

// noteUpdate reports a change of a waiting pod. A pod that has yet to arrive needs no report.
func (r *Round) noteUpdate(p *Pod) {
	if p.owner == r && !p.updated {
		p.updated = true
		r.next.Updated = append(r.next.Updated, p)
		r.request()
	}
}

// request asks for a round because the cluster has changed.
func (r *Round) request() {
	r.hub.noteProgress()
	r.wake()
}

// wake asks for a round at the current instant. One task of the Hub serves all schedulers.
func (r *Round) wake() {
	r.requested = true
	h := r.hub
	if !h.due {
		h.due = true
		h.opts.Loop.After(0, h, 0)
	}
}

// run calls the scheduler with the collected changes, and returns the scheduler's error.
func (r *Round) run() (err error) {
	r.current = r.takeChanges()
	r.requested = false
	r.active = true
	defer func() {
		r.current = Changes{}
		r.active = false
	}()
	r.hub.opts.Guard.Call("scheduler "+r.client.Name(), func() { err = r.schedule(r) })
	return err
}

// takeChanges returns the changes since the previous round, and starts a new collection. It leaves
// out the arrived and updated pods that no longer wait.
func (r *Round) takeChanges() Changes {
	if r.next.allNodes {
		for _, n := range r.Nodes() {
			r.noteNode(n)
		}
	}
	changes := r.next
	r.next = Changes{}
	for _, n := range changes.Nodes {
		delete(r.listed, n)
	}
	for _, p := range changes.Updated {
		p.updated = false
	}
	stoppedWaiting := func(p *Pod) bool { return !p.Waiting() }
	changes.Arrived = slices.DeleteFunc(changes.Arrived, stoppedWaiting)
	changes.Updated = slices.DeleteFunc(changes.Updated, stoppedWaiting)
	for _, p := range changes.Arrived {
		p.owner = r
	}
	return changes
}

// Elapsed returns the virtual time since the start.
func (r *Round) Elapsed() time.Duration { return r.hub.opts.Loop.Elapsed() }

// Changes returns what has changed since the previous call of the scheduler.
func (r *Round) Changes() Changes { return r.current }

// Nodes returns all nodes.
func (r *Round) Nodes() []*Node { return legible.Each(r.hub.opts.Nodes.All(), r.hub.node) }

// FirstFit returns the first node that accepts the pod, or nil if there is none.
func (r *Round) FirstFit(p *Pod) *Node { return r.hub.node(r.hub.firstFit(p)) }

// check returns an error if the scheduler may not act on the pod now.
func (r *Round) check(p *Pod) error {
	switch {
	case !r.active:
		return errors.New("the Round is valid only during the call of Schedule")
	case p == nil || p.hub != r.hub:
		return errors.New("the pod is nil or belongs to another cluster")
	}
	return nil
}

var errPlanning = errors.New("the function that chooses a gang's nodes must not bind or preempt")

// BindGang binds each pod to the node that choose returns, or binds none if choose returns nil.
// It reports whether it bound the pods.
func (r *Round) BindGang(gang []*Pod, choose func(*Pod) *Node) (bool, error) {
	if r.planning {
		return false, errPlanning
	}
	chosen, err := r.plan(gang, choose)
	if err != nil || len(chosen) < len(gang) {
		return false, err
	}
	err = r.hub.opts.Guard.Permit(func() error {
		for i, p := range gang {
			if err := r.bind(p, chosen[i]); err != nil {
				return err
			}
		}
		return nil
	})
	return true, err
}

// bind assigns a pod to a node, and records the event.
func (r *Round) bind(p *Pod, n *Node) error {
	now := r.hub.opts.Loop.Timestamp()
	if err := Bind(r.client, p.row, n.node.Name, now); err != nil {
		return err
	}
	r.hub.noteProgress()
	r.record(p, jobsim.EventNormal, "Scheduled", "Successfully assigned "+p.String()+" to "+n.node.Name)
	return nil
}

// plan returns the node that choose picks for each of the gang's pods, up to the first pod for which
// choose returns nil. Each pod takes up room on its node until plan returns.
func (r *Round) plan(gang []*Pod, choose func(*Pod) *Node) (chosen []*Node, err error) {
	registry := r.hub.opts.Nodes
	r.planning = true
	defer func() {
		placed := gang[:len(chosen)]
		for _, p := range placed {
			registry.Unplace(p.row)
		}
		r.planning = false
	}()
	for _, p := range gang {
		if err := r.checkBindable(p); err != nil {
			return chosen, err
		}
		n := choose(p)
		if n == nil {
			return chosen, nil
		}
		if err := r.checkFit(p, n); err != nil {
			return chosen, err
		}
		registry.Place(p.row, n.node)
		chosen = append(chosen, n)
	}
	return chosen, nil
}

// checkBindable returns an error if the scheduler may not add the pod to the gang that it plans.
func (r *Round) checkBindable(p *Pod) error {
	if err := r.check(p); err != nil {
		return err
	}
	if err := apiserver.CheckBind(p.row); err != nil {
		return fmt.Errorf("%w; bind a pod only if its Waiting method returns true", err)
	}
	if p.owner != r {
		return fmt.Errorf("pod %s belongs to another scheduler", p)
	}
	if p.Node() != nil { // the pod is not bound, so plan has placed it
		return fmt.Errorf("pod %s is in the gang twice", p)
	}
	return nil
}

// checkFit returns an error if the node is not in the cluster or does not accept the pod.
func (r *Round) checkFit(p *Pod, n *Node) error {
	if n.hub != r.hub || n.removed {
		return fmt.Errorf("node %s has been removed or belongs to another cluster", n.node.Name)
	}
	if obstacle := r.hub.obstacle(p, n.node); obstacle != 0 {
		return fmt.Errorf("pod %s does not fit node %s (%s); check with Node.Fits first", p, n.node.Name, obstacleMessages[obstacle])
	}
	return nil
}

// Preempt marks a pod as disrupted and deletes it.
func (r *Round) Preempt(p *Pod) error {
	if err := r.check(p); err != nil {
		return err
	}
	switch {
	case r.planning:
		return errPlanning
	case p.Node() == nil:
		return fmt.Errorf("cannot preempt pod %s: it is not on a node", p)
	case p.row.Get().DeletionTimestamp != nil: // the pod is already terminating
		return nil
	}
	return r.hub.opts.Guard.Permit(func() error {
		message := r.client.Name() + ": preempting to accommodate another pod"
		if err := r.setCondition(p, pod.DisruptionTarget, jobsim.ConditionTrue, "PreemptionByScheduler", message); err != nil {
			return err
		}
		r.record(p, jobsim.EventNormal, "Preempted", "Preempted by scheduler "+r.client.Name()+" on node "+p.Node().node.Name)
		return r.client.Delete(p.row, jobsim.DeleteOptions{})
	})
}

// reasonUnschedulable is the reason of the PodScheduled condition that SetReason stores.
const reasonUnschedulable = "Unschedulable"

// SetReason stores why a pod waits, unless it no longer waits or already has that reason.
func (r *Round) SetReason(p *Pod, reason string) {
	if err := r.check(p); err != nil {
		r.stopOnError(fmt.Errorf("SetReason: %w", err))
		return
	}
	old := p.row.Outline().Status.Condition(pod.Scheduled)
	hasReason := old != nil && old.Message == reason
	if hasReason || !p.Waiting() {
		return
	}
	err := r.hub.opts.Guard.Permit(func() error {
		r.record(p, jobsim.EventWarning, "FailedScheduling", reason)
		return r.setCondition(p, pod.Scheduled, jobsim.ConditionFalse, reasonUnschedulable, reason)
	})
	r.stopOnError(err)
}

// setCondition writes a condition of the pod in the scheduler's name.
func (r *Round) setCondition(p *Pod, t pod.ConditionType, status jobsim.ConditionStatus, reason, message string) error {
	return r.client.SetPodCondition(p.row, pod.Condition{
		Type:               t,
		Status:             status,
		Reason:             reason,
		Message:            message,
		LastTransitionTime: r.hub.opts.Loop.Timestamp(),
		ObservedGeneration: p.row.Get().Generation,
	})
}

// record records an event about the pod in the scheduler's name.
func (r *Round) record(p *Pod, t jobsim.EventType, reason, message string) {
	r.events.Record(p.row, jobsim.EventNote{Type: t, Reason: reason, Message: message})
}

// WakeAt requests a round at the time t. It stops the simulation if t is not in the future.
func (r *Round) WakeAt(t time.Duration) {
	if t <= r.Elapsed() {
		r.stopOnError(fmt.Errorf("WakeAt(%s): the time is not in the future; it counts from the start of the cluster, so add Round.Elapsed to a delay", t))
		return
	}
	if !r.alarms[t] {
		r.alarms[t] = true
		r.hub.opts.Loop.After(t-r.Elapsed(), r, 0)
	}
}

// Fire runs at a time that was passed to WakeAt, and asks for the round.
func (r *Round) Fire(uint32) {
	r.hub.progress.polled = true
	delete(r.alarms, r.Elapsed())
	r.wake()
}
