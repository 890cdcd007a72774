package scheduler

import (
	"github.com/jobsim/jobsim/internal/k8s/unschedulable"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// longQueue is the number of waiting pods above which Options.QuietQueue takes effect.
const longQueue = 20

// isQuiet reports whether Options.QuietQueue is in effect. If so, the scheduler skips the retries that
// would only update a pod's message.
func (s *Scheduler) isQuiet() bool { return s.opts.QuietQueue && s.waiting.Len() > longQueue }

// dropMessageIfQuiet removes the message from a refusal while Options.QuietQueue is in effect. Pods
// with equal requirements then stay in one retry group, although their messages would differ.
func (s *Scheduler) dropMessageIfQuiet(r *store.Pod, refusal unschedulable.Refusal) unschedulable.Refusal {
	hasRetryGroup := refusal.Of != ""
	if s.isQuiet() && hasRetryGroup && s.nominatedNode(r) == nil { // a nominated pod has a result of its own
		refusal.Words = ""
	}
	return refusal
}

// retryMayDiffer reports whether retrying a refused pod may change more than the node counts in its
// message. A change of the reasons matters too, because they decide which node changes wake the pod.
func (s *Scheduler) retryMayDiffer(r *store.Pod, before unschedulable.Refusal) bool {
	keptMessage := before.Words != "" // see dropMessageIfQuiet
	if keptMessage || len(s.opts.Nodes.All()) == 0 {
		return true
	}
	p := s.podInfo(r)
	o := s.outlookOf(r, p)
	if o.fit != doesNotFit || o.allReasons() != before.Reasons {
		return true
	}
	// The pod must also still belong to its retry group, whose key is before.Of.
	isPooled := s.pooled && before.Of == poolKey(s.describe(r, p))
	return !isPooled && before.Of != s.signature(r, p)
}

// CurrentMessage returns the up-to-date reason why no node accepts a waiting pod. With
// Options.QuietQueue, the message in the pod's condition may be out of date. CurrentMessage returns ""
// if that message cannot be out of date, or if a node now accepts the pod.
func (s *Scheduler) CurrentMessage(r *store.Pod) string {
	state, p := s.states.Get(r), r.Get()
	isWaiting := state != nil && state.refused && p.Spec.NodeName == ""
	if !s.opts.QuietQueue || !isWaiting {
		return ""
	}
	if len(s.opts.Nodes.All()) == 0 || s.missingClaim(p) != "" { // these messages do not go out of date
		return ""
	}
	o := s.outlookOf(r, s.podInfo(r))
	if acceptingNodes := o.reasons[0]; acceptingNodes == 0 { // reason 0 means that the node accepts the pod
		return o.unavailable(o.rejections)
	}
	return ""
}
