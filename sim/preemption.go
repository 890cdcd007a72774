package sim

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/conditions"
	"github.com/jobsim/jobsim/internal/k8s/unschedulable"
	"github.com/jobsim/jobsim/pod"
)

// preempted is the reason of the condition DisruptionTarget of a pod that is ended for another one.
const preempted = "PreemptionByScheduler"

// Why a node is none on which pods are ended.
const (
	notHelpful = "Preemption is not helpful for scheduling"
	noVictims  = "No preemption victims found for incoming pod"
)

// preempt ends less important pods for one that no node takes, if it finds a place then (upstream:
// Evaluator.Preempt). It returns what the scheduler says of that.
func (s *scheduler) preempt(r *podRow, a applicant) string {
	if a.never {
		return "not eligible due to preemptionPolicy=Never."
	}
	if n := s.nominationOf(r); n != nil && s.isBeingCleared(n, a) {
		return "not eligible due to a terminating pod on the nominated node."
	}
	var best sacrifice
	words := map[string]int{}
	for _, n := range s.nodes {
		victims, refusal := s.victims(n, a)
		for _, one := range refusal {
			words[one]++
		}
		if one := s.sacrifice(n, victims); len(victims) > 0 && (best.node == nil || slices.Compare(one.cost[:], best.cost[:]) < 0) {
			best = one
		}
	}
	if best.node == nil {
		s.nominate(r, nil, a)
		return fmt.Sprintf("0/%d nodes are available: %s", len(s.nodes), histogram(words))
	}
	if s.end(best, r, a) != nil {
		s.cluster.after(schedulingBackOff.Initial, (*leftover)(r), 0)
	}
	return fmt.Sprintf("found a potential placement for pod on node %s, preempting %d victims", best.node.Name, len(best.victims))
}

// victims are the pods that have to end so that another one finds a place on a node, the most important one
// first; or why that would not help (upstream: SelectVictimsOnNode).
func (s *scheduler) victims(n *node, a applicant) (victims []*podRow, refusal []string) {
	seen := s.reserved(n, a)
	if seen.isHopeless(a) {
		return nil, []string{notHelpful}
	}
	all := s.lessImportant(n, a)
	if len(all) == 0 {
		return nil, []string{noVictims}
	}
	left := seen.imagined()
	for _, r := range all {
		left.count(s.applicant(r.get()), -1)
	}
	if !left.hasRoom(a) {
		refusal, _ = left.shortages(a)
		return nil, refusal
	}
	slices.SortStableFunc(all, func(r, than *podRow) int {
		return cmp.Or(cmp.Compare(s.applicant(than.get()).priority, s.applicant(r.get()).priority), s.startOf(r).Compare(s.startOf(than)))
	})
	for _, r := range all { // as many as possible stay
		one := s.applicant(r.get())
		if left.count(one, 1); !left.hasRoom(a) {
			left.count(one, -1)
			victims = append(victims, r)
		}
	}
	return victims, nil
}

// isHopeless reports whether a node would not take the pod either if there were no other.
func (n *node) isHopeless(a applicant) bool {
	_, never := n.shortages(a)
	return never || n.refuses(a) != unschedulable.Full
}

// lessImportant are the pods on a node that may be ended for another one.
func (s *scheduler) lessImportant(n *node, a applicant) []*podRow {
	var pods []*podRow
	for _, r := range n.rows {
		if s.applicant(r.get()).priority < a.priority {
			pods = append(pods, r)
		}
	}
	return pods
}

// startOf is when a pod started; now, if it has not.
func (s *scheduler) startOf(r *podRow) time.Time {
	if at := r.get().Status.StartTime; at != nil {
		return *at
	}
	return s.cluster.nowWhole()
}

// sacrifice is a node with the pods that would be ended there. Of several the one with the least cost is
// chosen: by the highest priority among the pods, the sum of all, their number, and how long the most
// important one has run (upstream: pickOneNodeForPreemption).
type sacrifice struct {
	node    *node
	victims []*podRow
	cost    [4]int64
}

func (s *scheduler) sacrifice(n *node, victims []*podRow) sacrifice {
	one := sacrifice{node: n, victims: victims}
	if len(victims) == 0 {
		return one
	}
	sum := int64(0)
	for _, r := range victims {
		sum += int64(s.applicant(r.get()).priority) + 1<<31 // so that a further pod costs something, whatever its priority
	}
	one.cost = [4]int64{int64(s.applicant(victims[0].get()).priority), sum, int64(len(victims)), -s.startOf(victims[0]).Unix()}
	return one
}

// end deletes pods for another one, which waits for their node from now on (upstream: PreemptPod). Less
// important pods that waited for it do so no more.
func (s *scheduler) end(of sacrifice, r *podRow, a applicant) error {
	var errs errorList
	for _, other := range slices.Clone(s.nominated) {
		if other.node == of.node && other.priority < a.priority {
			s.nominate(other.pod, nil, a)
		}
	}
	s.nominate(r, of.node, a)
	s.waiting.Moved()
	for _, victim := range of.victims {
		if p := victim.get(); p.DeletionTimestamp == nil {
			errs.add(s.endOne(victim, fmt.Sprintf("Preempted by pod %s on node %s", r.get().UID, of.node.Name)))
		}
	}
	return errs.err()
}

func (s *scheduler) endOne(victim *podRow, message string) error {
	c, p := s.cluster, victim.get()
	disrupted := conditions.With(p.Status.Conditions, pod.Condition{
		Type: pod.DisruptionTarget, Status: jobsim.ConditionTrue, LastTransitionTime: c.nowWhole(), ObservedGeneration: p.Generation,
		Reason: preempted, Message: string(ComponentScheduler) + ": preempting to accommodate a higher priority pod",
	})
	if err := ask(c, ComponentScheduler, VerbUpdateStatus, victim, podConditions(disrupted)); err != nil {
		return ignoreNotFound(err)
	}
	c.record(victim, ComponentScheduler, jobsim.EventNote{Type: jobsim.EventNormal, Reason: "Preempted", Message: message})
	return ignoreNotFound(victim.askDelete(c, ComponentScheduler, jobsim.DeleteOptions{}))
}
