package sim

import (
	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/policyrules"
)

// PriorityClass defines a scheduling priority that pods can refer to by name, like the Kubernetes
// object of the same name.
type PriorityClass struct {
	// Name is the name that pods use in spec.priorityClassName.
	Name string
	// Value is the priority. Pods with higher values take precedence. It must not exceed one
	// billion, except in Kubernetes' built-in classes.
	Value int32
	// PreemptionPolicy controls whether pods of this class may preempt pods with lower priority. If
	// it is empty, they may.
	PreemptionPolicy pod.PreemptionPolicy
	// GlobalDefault makes this the class of pods that have no priorityClassName. If no class is the
	// global default, those pods have priority 0.
	GlobalDefault bool
}

// Validate returns the class's validation errors in the API server's wording, or nil if the class
// is valid. The field paths in the errors refer to the fields of [PriorityClass].
func (class PriorityClass) Validate() []*jobsim.FieldError {
	return policyrules.Class(class).Validate()
}

func (cfg *Config) priorityClasses() (classes policyrules.Classes) {
	for _, class := range cfg.PriorityClasses {
		classes = append(classes, policyrules.Class(class))
	}
	return classes
}
