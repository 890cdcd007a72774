package scheduler

import (
	"github.com/jobsim/jobsim/sim/internal/nodes"
	"github.com/jobsim/jobsim/sim/internal/policyrules"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// podState is what the scheduler remembers about a pod until the pod terminates.
type podState struct {
	class  policyrules.Class // as it was at admission, or zero if the pod has none
	demand nodes.Demand
	// signature encodes the pod's requirements, and is empty until it is needed. shape is the same
	// without pod affinity and anti-affinity.
	signature, shape     string
	signatureWhenRefused string // the result of Scheduler.signature when the pod was last refused
	hasDemand            bool   // demand has been set
	podsDiffered         bool   // the value of Registry.PodsDiffer when signature was set
	refused              bool   // the pod has been reported as unschedulable
}

// pinClass records the pod's priority class, so that later changes to the classes do not affect the
// pod (upstream: the Priority admission plugin writes the class's value into the pod).
func (s *Scheduler) pinClass(r *store.Pod) {
	if class, _ := s.opts.Classes.Of(r.Get()); class.Name != "" {
		state := s.states.Of(r)
		state.class = class
		state.signature = ""
		s.poolingEnded = true
	}
}

// stateOf returns the pod's state, with its priority class and demand filled in.
func (s *Scheduler) stateOf(r *store.Pod) *podState {
	state := s.states.Of(r)
	// A cluster without priority classes admits pods that name any class. That class may have been
	// created since the pod was admitted.
	if state.class.Name == "" && r.Get().Spec.PriorityClassName != "" {
		s.pinClass(r)
	}
	if !state.hasDemand {
		state.hasDemand = true
		state.demand = s.opts.Nodes.Demand(r.Get())
	}
	return state
}
