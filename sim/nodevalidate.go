package sim

import (
	"fmt"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/pod"
)

// validateNodes returns what is wrong with nodes that are to be added to the
// others, which the cluster has already. Path is the field that holds nodes, for
// the errors.
func validateNodes(path string, nodes []Node, others []*node) error {
	var errs errorList
	seen := map[string]bool{}
	for _, n := range others {
		seen[n.Name] = true
	}
	for i, n := range nodes {
		if seen[n.Name] && n.Name != "" {
			errs.add(fmt.Errorf("%s[%d].Name: Duplicate value: %q", path, i, n.Name))
		}
		for _, wrong := range n.Validate() {
			wrong.Field = fmt.Sprintf("%s[%d].%s", path, i, wrong.Field)
			errs.add(wrong)
		}
		seen[n.Name] = true
	}
	return errs.err()
}

// Validate returns the node's validation errors in the API server's wording, or nil if the node is
// valid. The field paths in the errors refer to the fields of [Node].
func (n Node) Validate() []*jobsim.FieldError {
	var errs field.Errors
	if n.Name == "" {
		errs.Required("Name", "")
	}
	errs.Nonnegative("Pods", int64(n.Pods))
	addIn(&errs, "Allocatable", n.Allocatable.Validate())
	errs.Labels("Labels", n.Labels)
	addIn(&errs, "Taints", pod.ValidateTaints(n.Taints))
	for i, t := range n.Taints {
		if instead := ownTaints[pod.Taint{Key: t.Key, Effect: t.Effect}]; instead != "" {
			errs.Forbidden(field.Path("Taints").Index(i), fmt.Sprintf("Kubernetes itself gives a node the taint %s:%s, and takes it off again: %s", t.Key, t.Effect, instead))
		}
	}
	return errs.List()
}

// ownTaints are those that the node lifecycle controller gives to nodes, with what leads to them. It takes them off within
// seconds where there is no such reason (upstream: doNoScheduleTaintingPass, markNodeAsReachable).
var ownTaints = map[pod.Taint]string{
	{Key: unreachableTaint, Effect: pod.NoSchedule}:   "lose the node",
	{Key: unreachableTaint, Effect: pod.NoExecute}:    "lose the node",
	{Key: notReadyTaint, Effect: pod.NoSchedule}:      "lose the node",
	{Key: notReadyTaint, Effect: pod.NoExecute}:       "lose the node",
	{Key: unschedulableTaint, Effect: pod.NoSchedule}: "cordon the node",
	{Key: pressures[0].taint, Effect: pod.NoSchedule}: "evict a pod for the resource",
	{Key: pressures[1].taint, Effect: pod.NoSchedule}: "evict a pod for the resource",
	{Key: pressures[2].taint, Effect: pod.NoSchedule}: "evict a pod for the resource",
}

// addIn adds what is wrong in a list or a map.
func addIn(errs *field.Errors, name string, wrong []*jobsim.FieldError) {
	for _, err := range wrong {
		err.Field = name + err.Field
		errs.Add(err)
	}
}
