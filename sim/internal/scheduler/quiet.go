package scheduler

import (
	"github.com/jobsim/jobsim/internal/k8s/unschedulable"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// longQueue is the number of waiting pods above which Options.QuietQueue takes effect.
const longQueue = 20

func (s *Scheduler) isQuiet() bool { return s.opts.QuietQueue && s.waiting.Len() > longQueue }

// quieten drops the refusal's message if the queue is quiet, so that the pods of a shape stay in one
// group. It keeps the message of a pod whose result does not follow from its shape alone.
func (s *Scheduler) quieten(r *store.Pod, refusal unschedulable.Refusal) unschedulable.Refusal {
	if s.isQuiet() && refusal.Of != "" && s.nominatedNode(r) == nil {
		refusal.Words = ""
	}
	return refusal
}

// mayDiffer reports whether retrying the pod may change more than the counts in its message. The
// reasons must stay current, because they decide which node changes wake the pod.
func (s *Scheduler) mayDiffer(r *store.Pod, before unschedulable.Refusal) bool {
	if before.Words != "" || len(s.opts.Nodes.All()) == 0 {
		return true
	}
	p := s.podInfo(r)
	o := s.outlookOf(r, p)
	if o.fit != doesNotFit || o.allReasons() != before.Reasons {
		return true
	}
	isPooled := s.pooled && before.Of == poolOf(s.describe(r, p))
	return !isPooled && before.Of != s.signature(r, p)
}

// CurrentMessage returns why no node accepts a pod whose condition may be out of date because of
// Options.QuietQueue. For any other pod, it returns "".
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
	if acceptingNodes := o.reasons[0]; acceptingNodes == 0 {
		return o.unavailable(o.rejections)
	}
	return ""
}
