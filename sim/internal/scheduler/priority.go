package scheduler

import (
	"github.com/jobsim/jobsim/sim/internal/policyrules"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// pinClass records the pod's priority class, so that later changes to the classes do not affect the
// pod (upstream: the Priority admission plugin writes the class's value into the pod).
func (s *Scheduler) pinClass(r *store.Pod) {
	if class, _ := s.opts.Classes.Of(r.Get()); class.Name != "" {
		*s.classes.Of(r) = class
	}
}

// classOf returns the pod's priority class, or the zero Class if it has none.
func (s *Scheduler) classOf(r *store.Pod) policyrules.Class {
	// A cluster without priority classes admits pods that name any class. That class may have been
	// created since the pod was admitted.
	if s.classes.Get(r) == nil && r.Get().Spec.PriorityClassName != "" {
		s.pinClass(r)
	}
	if class := s.classes.Get(r); class != nil {
		return *class
	}
	return policyrules.Class{}
}
