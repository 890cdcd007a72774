package sim

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/jobsim/jobsim/internal/few"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/pod"
)

// resource is one of which a node has a limited amount: of cpu in thousandths, of others in ones.
type resource struct {
	name                   string
	allocatable, requested int64
}

func amountOf(name string, q pod.Quantity) int64 {
	if name == "cpu" {
		return q.MilliValue()
	}
	return q.Value()
}

// demand is how much a pod takes of resources.
type demand []asked

type asked struct {
	name   string
	amount int64
}

func (d demand) of(name string) int64 {
	for _, one := range d {
		if one.name == name {
			return one.amount
		}
	}
	return 0
}

// applicant is a pod for which a node is looked for.
type applicant struct {
	*pod.Pod
	demand demand // nil where no node has a limited resource
	// priority is that of its class, and never that it ends no other pod.
	priority int32
	never    bool
}

// applicant works out what a pod takes. The pods of a Job share their containers, so that what
// was worked out last mostly holds for the next one.
func (s *scheduler) applicant(p *pod.Pod) applicant {
	if !s.measures {
		return applicant{Pod: p}
	}
	of := [2]*pod.Container{first(p.Spec.InitContainers), first(p.Spec.Containers)}
	if s.measured.of != of {
		s.measured.of, s.measured.demand = of, nil
		list := p.Spec.Requests()
		for _, name := range field.Keys(list) {
			if amount := amountOf(name, list[name]); amount > 0 {
				s.measured.demand = append(s.measured.demand, asked{name, amount})
			}
		}
	}
	a := applicant{Pod: p, demand: s.measured.demand}
	if class := s.cluster.classOf(p); class != nil {
		a.priority, a.never = class.Value, class.PreemptionPolicy == pod.PreemptNever
	}
	return a
}

func first(containers []pod.Container) *pod.Container {
	if len(containers) == 0 {
		return nil
	}
	return &containers[0]
}

// isEverywhere reports whether each node has the resource: as much as is asked for, where it does not
// say how much.
func isEverywhere(name string) bool {
	return name == "cpu" || name == "memory" || name == "ephemeral-storage"
}

// measure works out what pods find on each node, which the others decide too, those that are gone
// included: of a resource such as nvidia.com/gpu that one has named, those that do not have none, and
// labels count as soon as one has had some.
func (s *scheduler) measure() {
	for _, n := range s.nodes {
		s.labelled = s.labelled || len(n.Labels) > 0
		for name := range n.Allocatable {
			if !isEverywhere(name) {
				few.Put(&s.named, name, "")
			}
		}
	}
	s.measures = len(s.cluster.cfg.PriorityClasses) > 0
	for _, n := range s.nodes {
		n.selectable, n.labelled = nil, s.labelled
		n.resources = nil
		has := n.Allocatable
		if len(s.named) > 0 {
			has = maps.Clone(s.named)
			maps.Copy(has, n.Allocatable)
		}
		for _, name := range field.Keys(has) {
			n.resources = append(n.resources, resource{name: name, allocatable: amountOf(name, has[name])})
		}
		s.measures = s.measures || len(has) > 0
	}
	if !s.measures {
		return
	}
	for r := range s.cluster.pods.all("") {
		if n := r.derived.node; n != nil {
			n.take(s.applicant(r.get()), 1)
		}
	}
}

// enter counts a pod on a node, and leave does so no more.
func (s *scheduler) enter(n *node, r *podRow) {
	r.derived.node = n
	n.count(s.applicant(r.get()), 1)
	if len(s.cluster.cfg.PriorityClasses) > 0 {
		n.rows = append(n.rows, r)
	}
}

func (s *scheduler) leave(r *podRow) {
	n := r.derived.node
	r.derived.node = nil
	n.count(s.applicant(r.get()), -1)
	if i := slices.Index(n.rows, r); i >= 0 {
		n.rows = slices.Delete(n.rows, i, i+1)
	}
}

func (n *node) count(a applicant, times int) {
	n.pods += times
	n.take(a, int64(times))
}

// take adds what a pod requests, times a number, to what is requested of the node.
func (n *node) take(a applicant, times int64) {
	for i := range n.resources {
		n.resources[i].requested += times * a.demand.of(n.resources[i].name)
	}
}

// hasRoom reports whether a pod finds a place, and enough of each resource (upstream: fitsRequest).
func (n *node) hasRoom(a applicant) bool {
	return (n.Pods == 0 || n.pods < n.Pods) && (len(n.resources) == 0 || !slices.ContainsFunc(n.resources, a.lacks))
}

func (a applicant) lacks(r resource) bool {
	want := a.demand.of(r.name)
	return want > 0 && want > r.allocatable-r.requested
}

// shortages are the words for what a node has too little of. Hopeless: it would have too little
// without any other pod.
func (n *node) shortages(a applicant) (words []string, hopeless bool) {
	if n.Pods != 0 && n.pods >= n.Pods {
		words = append(words, "Too many pods")
	}
	for _, r := range n.resources {
		if a.lacks(r) {
			words = append(words, "Insufficient "+r.name)
			hopeless = hopeless || a.demand.of(r.name) > r.allocatable
		}
	}
	return words, hopeless
}

// hasGrown reports whether a node, without any other pod, has room for one, and more than it had of
// something that the pod takes (upstream: haveAnyRequestedResourcesIncreased).
func (n *node) hasGrown(before *node, a applicant) bool {
	if slices.ContainsFunc(n.resources, func(r resource) bool { return a.demand.of(r.name) > r.allocatable }) {
		return false
	}
	return before == nil || before.Pods > 0 && (n.Pods == 0 || n.Pods > before.Pods) ||
		slices.ContainsFunc(a.demand, func(one asked) bool { return n.allocatable(one.name) > before.allocatable(one.name) })
}

// allocatable is how much the node has of a resource.
func (n *node) allocatable(name string) int64 {
	for _, r := range n.resources {
		if r.name == name {
			return r.allocatable
		}
	}
	return math.MaxInt64
}

// asksFor is all of a pod that decides which nodes take it, as a text.
func (a applicant) asksFor() string {
	spec := pod.Spec{PriorityClassName: a.Spec.PriorityClassName, NodeSelector: a.Spec.NodeSelector, Affinity: a.Spec.Affinity, Tolerations: a.Spec.Tolerations}
	text, _ := json.Marshal(&spec) // there is nothing in it that JSON cannot say
	return fmt.Sprint(a.demand) + string(text)
}
