package setup

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/input/document"
	"github.com/jobsim/jobsim/internal/input/strict"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
)

// capacityFields are the fields that set a node's capacity. nodeFields are all fields of a node
// except its name.
var (
	capacityFields = []string{"pods", "cpu", "memory", "resources"}
	nodeFields     = append([]string{"labels", "taints", "unschedulable"}, capacityFields...)
)

func (d *decoder) nodeList(o strict.Object) []sim.Node {
	var nodes []sim.Node
	for _, v := range d.optionalList(o, "nodes") {
		nodes = append(nodes, d.node(d.Object(v, append([]string{"name"}, nodeFields...)...), "name"))
	}
	if len(nodes) == 0 {
		d.nodes = append(d.nodes, sim.DefaultNode)
	}
	return nodes
}

// room reads a node's pod capacity. It returns 0, meaning unlimited, if the field is absent.
func (d *decoder) room(o strict.Object) int {
	n := d.number(o, "pods", false)
	if given := o.Get("pods"); isZero(given) {
		d.Invalid(given, "must be greater than 0; to keep new pods off the node, set unschedulable: true")
	}
	return n
}

// node reads a node definition. name is the key that holds the node's name.
func (d *decoder) node(o strict.Object, name string) sim.Node {
	n := sim.Node{
		Name: d.name(o, name), Pods: d.room(o), Allocatable: d.resources(o),
		Taints: d.taints(o), Unschedulable: d.Boolean(o, "unschedulable"),
	}
	for key, value := range d.labels(o) {
		if value != nil {
			field.Put(&n.Labels, key, *value)
		}
	}
	d.checkNode(o, n)
	switch {
	case n.Name == "", slices.Contains(d.removedNodes, n.Name):
	case slices.Contains(d.nodes, n.Name):
		v := o.Get(name)
		d.Add(jobsim.ErrorTypeDuplicate, v.Line, v.Path, strconv.Quote(n.Name), "a node with this name already exists")
	default:
		d.nodes = append(d.nodes, n.Name)
	}
	return n
}

// checkNode records the validation errors that the API server would return for the node.
func (d *decoder) checkNode(o strict.Object, n sim.Node) {
	n.Name = "checked"
	for _, wrong := range n.Validate() {
		part, rest, _ := strings.Cut(wrong.Field, "[")
		v := o.Get(strings.ToLower(part))
		if part == "Allocatable" { // cpu and memory can be set outside "resources"
			v, rest = o.Get(strings.TrimSuffix(rest, "]")), ""
		}
		if !v.Given() {
			v, rest = o.Get("resources"), strings.TrimPrefix(wrong.Field, part+"[")
		}
		if rest != "" {
			rest = "[" + rest
		}
		d.Add(wrong.Type, v.Line, v.Path+rest, wrong.BadValue, wrong.Detail)
	}
}

// resources reads how much of each resource a node has.
func (d *decoder) resources(o strict.Object) pod.ResourceList {
	var list pod.ResourceList
	read := func(name string, v strict.Value) {
		q, err := pod.ParseQuantity(strict.ScalarText(v.Node))
		if err != nil {
			d.Invalid(v, "must be a quantity such as 500m, 4 or 16Gi")
			return
		}
		field.Put(&list, name, q)
	}
	for _, name := range []string{"cpu", "memory"} {
		if v := o.Get(name); v.Given() {
			read(name, v)
		}
	}
	if others := o.Get("resources"); others.Given() {
		d.Entries(others, read)
	}
	return list
}

// labels reads the "labels" mapping. A nil value means that the label should be removed.
func (d *decoder) labels(o strict.Object) map[string]*string {
	v := o.Get("labels")
	if !v.Given() {
		return nil
	}
	labels := map[string]*string{}
	d.Entries(v, func(key string, v strict.Value) {
		switch v.Kind {
		case document.Null:
			labels[key] = nil
		case document.Text:
			labels[key] = &v.Value
		default:
			d.WrongType(v, "must be a string")
		}
	})
	return labels
}

// taints reads a list of taints in the syntax of kubectl taint.
func (d *decoder) taints(o strict.Object) []pod.Taint {
	var taints []pod.Taint
	for _, text := range d.Lines(o, "taints") {
		t, err := pod.ParseTaint(text)
		if err != nil {
			d.Invalid(o.Get("taints"), err.Error())
			continue
		}
		taints = append(taints, t)
	}
	return taints
}

func (d *decoder) addNode(o strict.Object, field string) action {
	n := d.node(o, field)
	return func(c *sim.Cluster, _ string) error { return c.AddNode(n) }
}

// update returns a step function that applies edit to the named node.
func update(name string, edit func(*sim.Node)) action {
	return func(c *sim.Cluster, _ string) error { return c.UpdateNode(name, edit) }
}

func (d *decoder) setCapacity(o strict.Object, verb string) action {
	name, pods, resources := d.knownNode(o, verb), d.room(o), d.resources(o)
	d.checkNode(o, sim.Node{Allocatable: resources})
	setsPods := o.Get("pods").Given()
	if !setsPods && len(resources) == 0 {
		d.Required(o, "pods", `set at least one of "pods", "cpu", "memory" and "resources"`)
	}
	return update(name, func(n *sim.Node) {
		if setsPods {
			n.Pods = pods
		}
		for resource, q := range resources {
			field.Put(&n.Allocatable, resource, q)
		}
	})
}

func (d *decoder) labelNode(o strict.Object, verb string) action {
	name, labels := d.knownNode(o, verb), d.labels(o)
	if len(labels) == 0 {
		d.Required(o, "labels", "must be a mapping of labels, such as {disk: fast}; a null value removes the label")
	}
	set := map[string]string{}
	for key, value := range labels {
		if value != nil {
			set[key] = *value
		}
	}
	d.checkNode(o, sim.Node{Labels: set})
	return update(name, func(n *sim.Node) {
		maps.DeleteFunc(n.Labels, func(key, _ string) bool { _, changes := labels[key]; return changes })
		for key, value := range set {
			field.Put(&n.Labels, key, value)
		}
	})
}

// taintNode reads a step that adds taints to a node. Each taint replaces any existing taint with
// the same key and effect.
func (d *decoder) taintNode(o strict.Object, field string) action {
	name, taints := d.knownNode(o, field), d.taints(o)
	if !o.Get("taints").Given() {
		d.Required(o, "taints", "must list the taints to add, such as key=value:NoSchedule")
	}
	d.checkNode(o, sim.Node{Taints: taints})
	return update(name, func(n *sim.Node) {
		n.Taints = append(slices.DeleteFunc(n.Taints, func(had pod.Taint) bool {
			return slices.ContainsFunc(taints, func(t pod.Taint) bool { return t.Key == had.Key && t.Effect == had.Effect })
		}), taints...)
	})
}

// untaintNode reads a step that removes taints from a node, by key or by key:effect.
func (d *decoder) untaintNode(o strict.Object, field string) action {
	name, taints := d.knownNode(o, field), d.Lines(o, "taints")
	if len(taints) == 0 {
		d.Required(o, "taints", "must list the taints to remove, as key or key:effect")
	}
	return update(name, func(n *sim.Node) {
		n.Taints = slices.DeleteFunc(n.Taints, func(t pod.Taint) bool {
			return slices.Contains(taints, t.Key) || slices.Contains(taints, t.Key+":"+string(t.Effect))
		})
	})
}
