package scheduler

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/unschedulable"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/apiserver"
	"github.com/jobsim/jobsim/sim/internal/nodes"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// reasonPreempted is the reason of a victim's DisruptionTarget condition.
const reasonPreempted = "PreemptionByScheduler"

// These are the messages for a node on which preemption is not tried.
var notHelpful, noVictims = []string{"Preemption is not helpful for scheduling"}, []string{"No preemption victims found for incoming pod"}

// preempt deletes pods of lower priority if that makes room for an unschedulable pod with outlook o.
// It returns the scheduler's whole message, which ends with the outcome (upstream: Evaluator.Preempt).
func (s *Scheduler) preempt(r *store.Pod, p podInfo, o outlook) string {
	message := func(outcome string) string { return o.unavailable(o.rejections) + " preemption: " + outcome }
	if p.neverPreempts {
		return message("not eligible due to preemptionPolicy=Never.")
	}
	if n := s.nominatedNode(r); n != nil && s.awaitsVictims(n, s.withNeighbors(p)) {
		return message("not eligible due to a terminating pod on the nominated node.")
	}
	if o.fit == doesNotFit {
		s.nominate(r, nil, 0)
		if o.message == "" {
			o.message = message(o.unavailable(o.noPreemption))
		}
		return o.message
	}
	n := s.opts.Nodes.All()[o.best]
	victims, _ := s.selectVictims(n, s.withNeighbors(p))
	words := message(fmt.Sprintf("found a potential placement for pod on node %s, preempting %d victims", n.Name, len(victims)))
	if s.preemptOn(n, victims, r, p) != nil {
		s.retryIfWaitingAfter(r, podBackoff.Initial)
	}
	return words
}

// awaitsVictims reports whether a preempted pod is still terminating on a node that may then
// accept p.
func (s *Scheduler) awaitsVictims(n *nodes.Node, p podInfo) bool {
	return !s.isUnresolvable(n, s.withNominated(n, p), p) && slices.ContainsFunc(s.lowerPriority(n, p), func(r *store.Pod) bool {
		c := r.Get().Status.Condition(pod.DisruptionTarget)
		return r.Get().DeletionTimestamp != nil && c != nil && c.Reason == reasonPreempted
	})
}

// selectVictims returns the pods that must go for p to fit on the node, highest priority first. If
// preemption would not help, it returns messages that say why (upstream: SelectVictimsOnNode).
func (s *Scheduler) selectVictims(n *nodes.Node, p podInfo) (victims []*store.Pod, messages []string) {
	seen := s.withNominated(n, p)
	if p.neverPreempts || s.isUnresolvable(n, seen, p) {
		return nil, notHelpful
	}
	lower := s.lowerPriority(n, p)
	if len(lower) == 0 {
		return nil, noVictims
	}
	trial := seen.Hypothetical()
	count := func(delta int, pods ...*store.Pod) {
		for _, r := range pods {
			trial.Count(s.podInfo(r).demand, delta)
			p.neighbors.count(r.Get(), n, delta)
		}
	}
	count(-1, lower...)
	if reason := s.check(n, trial, p); reason != 0 {
		messages = rejection(reason, trial, p)
		count(1, lower...) // restore the counts, which the other nodes also use
		return nil, messages
	}
	slices.SortStableFunc(lower, func(a, b *store.Pod) int {
		highestPriorityFirst := cmp.Compare(s.podInfo(b).priority, s.podInfo(a).priority)
		oldestFirst := s.startTime(a).Compare(s.startTime(b))
		return cmp.Or(highestPriorityFirst, oldestFirst)
	})
	for _, r := range lower { // spare as many pods as possible
		count(1, r)
		if s.check(n, trial, p) != 0 {
			count(-1, r)
			victims = append(victims, r)
		}
	}
	count(1, victims...) // restore the counts
	return victims, nil
}

// isUnresolvable reports whether removing other pods would not change whether the node accepts p.
func (s *Scheduler) isUnresolvable(n, seen *nodes.Node, p podInfo) bool {
	const resolvable = unschedulable.PortInUse | unschedulable.Skewed | unschedulable.AntiAffinity | unschedulable.ExistingAntiAffinity
	reason := s.check(n, seen, p)
	if reason == unschedulable.Full {
		return n.IsTooSmall(p.demand)
	}
	return reason&resolvable == 0
}

// lowerPriority returns the pods on the node that p may preempt.
func (s *Scheduler) lowerPriority(n *nodes.Node, p podInfo) []*store.Pod {
	return legible.Where(n.Placed(), func(r *store.Pod) bool { return s.podInfo(r).priority < p.priority })
}

// startTime returns when the pod started, or the current time if it has not.
func (s *Scheduler) startTime(r *store.Pod) time.Time {
	if at := r.Get().Status.StartTime; at != nil {
		return *at
	}
	return s.opts.Loop.Timestamp()
}

// rank returns the sort key of a node on which the given pods would be preempted. The lowest key wins.
// It compares the victims' highest priority, the sum of their priorities, their number, and how long
// the first victim has run (upstream: pickOneNodeForPreemption). victims[0] must have the highest priority.
func (s *Scheduler) rank(victims []*store.Pod) [5]int64 {
	if len(victims) == 0 {
		return [5]int64{doesNotFit}
	}
	sum := int64(0)
	for _, r := range victims {
		sum += int64(s.podInfo(r).priority) + 1<<31 // the offset keeps a negative priority from lowering the sum
	}
	highestPriority := int64(s.podInfo(victims[0]).priority)
	latestStartFirst := -s.startTime(victims[0]).Unix()
	return [5]int64{fitsAfterPreemption, highestPriority, sum, int64(len(victims)), latestStartFirst}
}

// preemptOn nominates the pod for node n and deletes the victims (upstream:
// PreemptPod). Pods of lower priority lose their nomination for that node.
func (s *Scheduler) preemptOn(n *nodes.Node, victims []*store.Pod, r *store.Pod, p podInfo) error {
	for _, m := range slices.Clone(s.nominations) {
		if m.node == n && m.priority < p.priority {
			s.nominate(m.pod, nil, 0)
		}
	}
	s.nominate(r, n, p.priority)
	s.waiting.Moved()
	var errs apiserver.Errors
	for _, victim := range victims {
		if victim.Get().DeletionTimestamp == nil {
			err := s.deleteVictim(victim, fmt.Sprintf("Preempted by pod %s on node %s", p.UID, n.Name))
			errs.Add(apiserver.IgnoreNotFound(err))
		}
	}
	return errs.Err()
}

func (s *Scheduler) deleteVictim(r *store.Pod, message string) error {
	client := s.opts.Client
	if err := client.SetPodCondition(r, pod.Condition{
		Type: pod.DisruptionTarget, Status: jobsim.ConditionTrue, LastTransitionTime: s.opts.Loop.Timestamp(), ObservedGeneration: r.Get().Generation,
		Reason: reasonPreempted, Message: client.Name() + ": preempting to accommodate a higher priority pod",
	}); err != nil {
		return err
	}
	s.opts.Events.Record(r, jobsim.EventNote{Type: jobsim.EventNormal, Reason: "Preempted", Message: message})
	return client.Delete(r, jobsim.DeleteOptions{})
}
