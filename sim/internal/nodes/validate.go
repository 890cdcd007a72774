package nodes

import (
	"fmt"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/pod"
)

// Validate returns the spec's validation errors in the API server's wording.
func (s Spec) Validate() []*jobsim.FieldError {
	var errs field.Errors
	addAll := func(name string, list []*jobsim.FieldError) {
		for _, err := range list {
			err.Field = name + err.Field
			errs.Add(err)
		}
	}
	if s.Name == "" {
		errs.Required("Name", "")
	}
	errs.Nonnegative("Pods", int64(s.Pods))
	addAll("Allocatable", s.Allocatable.Validate())
	errs.Labels("Labels", s.Labels)
	addAll("Taints", pod.ValidateTaints(s.Taints))
	for i, t := range s.Taints {
		if instead := managedTaints[pod.Taint{Key: t.Key, Effect: t.Effect}]; instead != "" {
			detail := fmt.Sprintf("Kubernetes adds and removes the taint %s:%s itself; to get it, %s", t.Key, t.Effect, instead)
			errs.Forbidden(field.Path("Taints").Index(i), detail)
		}
	}
	return errs.List()
}

// managedTaints maps each taint that the node lifecycle controller manages to the user action that
// causes it. If the taint is set directly, the controller removes it within seconds (upstream:
// doNoScheduleTaintingPass, markNodeAsReachable).
var managedTaints = map[pod.Taint]string{
	{Key: unreachableTaint, Effect: pod.NoSchedule}:                    "lose the node",
	{Key: unreachableTaint, Effect: pod.NoExecute}:                     "lose the node",
	{Key: notReadyTaint, Effect: pod.NoSchedule}:                       "lose the node",
	{Key: notReadyTaint, Effect: pod.NoExecute}:                        "lose the node",
	{Key: unschedulableTaint, Effect: pod.NoSchedule}:                  "cordon the node",
	{Key: pressureKinds[MemoryPressure].taint, Effect: pod.NoSchedule}: "evict a pod for lack of that resource",
	{Key: pressureKinds[DiskPressure].taint, Effect: pod.NoSchedule}:   "evict a pod for lack of that resource",
	{Key: pressureKinds[PIDPressure].taint, Effect: pod.NoSchedule}:    "evict a pod for lack of that resource",
}
