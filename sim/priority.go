package sim

import (
	"fmt"
	"slices"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/pod"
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

// highestPriority is the most that a class may have that is not Kubernetes' own (upstream:
// HighestUserDefinablePriority).
const highestPriority = 1_000_000_000

// systemClasses are those that every cluster has.
var systemClasses = []PriorityClass{
	{Name: "system-cluster-critical", Value: 2 * highestPriority},
	{Name: "system-node-critical", Value: 2*highestPriority + 1000},
}

// systemPrefix is how the names of Kubernetes' own classes begin.
const systemPrefix = "system-"

func (cfg *Config) validatePriorityClasses() error {
	var errs field.Errors
	names, hasDefault := map[string]bool{}, false
	for i, class := range cfg.PriorityClasses {
		p := field.Path("sim.Config.PriorityClasses").Index(i)
		errs.AddAt(p, class.Validate()...)
		if names[class.Name] {
			errs.Duplicate(p.Child("Name"), class.Name)
		}
		if class.GlobalDefault && hasDefault {
			errs.Forbidden(p.Child("GlobalDefault"), "only one default can exist")
		}
		names[class.Name], hasDefault = true, hasDefault || class.GlobalDefault
	}
	var all errorList
	for _, err := range errs.List() {
		all.add(err)
	}
	return all.err()
}

// Validate returns the class's validation errors in the API server's wording, or nil if the class
// is valid. The field paths in the errors refer to the fields of [PriorityClass].
func (class PriorityClass) Validate() []*jobsim.FieldError {
	var errs field.Errors
	errs.InvalidEach("Name", class.Name, field.IsDNS1123Subdomain(class.Name))
	if strings.HasPrefix(class.Name, systemPrefix) {
		if wrong := class.differsFromSystem(); wrong != "" {
			errs.Forbidden("Name", "priority class names with '"+systemPrefix+"' prefix are reserved for system use only. error: "+wrong)
		}
	} else if class.Value > highestPriority {
		errs.Forbidden("Value", fmt.Sprintf("maximum allowed value of a user defined priority is %d", highestPriority))
	}
	if class.PreemptionPolicy != "" {
		field.OneOf(&errs, "PreemptionPolicy", class.PreemptionPolicy, []pod.PreemptionPolicy{pod.PreemptLowerPriority, pod.PreemptNever}, "")
	}
	return errs.List()
}

// differsFromSystem is why the class is none of systemClasses; empty: it is one (upstream:
// IsKnownSystemPriorityClass).
func (class PriorityClass) differsFromSystem() string {
	i := slices.IndexFunc(systemClasses, func(known PriorityClass) bool { return known.Name == class.Name })
	switch {
	case i < 0:
		return class.Name + " is not a known system priority class"
	case class.Value != systemClasses[i].Value:
		return fmt.Sprintf("value of %s PriorityClass must be %d", class.Name, systemClasses[i].Value)
	case class.GlobalDefault:
		return fmt.Sprintf("globalDefault of %s PriorityClass must be false", class.Name)
	}
	return ""
}

// classOf is the class of a pod; nil: there is none of that name. As long as the Config has
// none, all pods are as important.
func (c *Cluster) classOf(p *pod.Pod) *PriorityClass {
	name, classes := p.Spec.PriorityClassName, c.cfg.PriorityClasses
	if len(classes) == 0 {
		return &ordinary
	}
	isIt := func(class PriorityClass) bool { return class.Name == name || name == "" && class.GlobalDefault }
	for _, list := range [][]PriorityClass{classes, systemClasses} {
		if i := slices.IndexFunc(list, isIt); i >= 0 {
			return &list[i]
		}
	}
	if name == "" {
		return &ordinary
	}
	return nil
}

// isCritical reports whether the pod is of one of Kubernetes' own classes, which no kubelet ends (upstream:
// IsCriticalPod).
func isCritical(p *pod.Pod) bool {
	return slices.ContainsFunc(systemClasses, func(class PriorityClass) bool { return class.Name == p.Spec.PriorityClassName })
}

// ordinary is what a pod without a class is like.
var ordinary PriorityClass

// ofKnownClass is the admission that refuses a pod whose class there is not (upstream: the plugin
// Priority). Where the Config has no classes, every name will do.
func ofKnownClass(c *Cluster, r request) error {
	if r.verb != VerbCreate {
		return nil
	}
	created, isPod := r.about.(*podRow)
	if !isPod || c.classOf(created.get()) != nil {
		return nil
	}
	p := created.get()
	return &APIError{"Forbidden", fmt.Sprintf("pods %q is forbidden: no PriorityClass with name %s was found", c.nameInRefusal(r, p), p.Spec.PriorityClassName)}
}

// nameInRefusal is how a refusal names a pod that is to be created.
func (c *Cluster) nameInRefusal(r request, p *pod.Pod) string {
	if r.owner != nil {
		return c.refusedName(r.owner, p.GenerateName)
	}
	return p.Name
}
