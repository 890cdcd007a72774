package workload

import (
	"slices"

	"github.com/jobsim/jobsim/internal/util/hidden"
	"github.com/jobsim/jobsim/pod"
)

// losesChildOfInit reports whether o is [OOMKilledChild] for an init container other than a sidecar. The
// simulator refuses that outcome, so no shortcut may describe it.
func (o *Outcome) losesChildOfInit(a *Attempt) bool {
	if o.ExitCode != 0 || o.Reason != pod.ReasonOOMKilled || a.Sidecar {
		return false
	}
	spec := hidden.Of(a).Spec
	return spec != nil && slices.ContainsFunc(spec.InitContainers, func(c pod.Container) bool { return c.Name == a.Container })
}
