package sim

import (
	"github.com/jobsim/jobsim/internal/conditions"
	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/pod"
)

// SetPodCondition sets a condition in a pod's status, as an external controller would. It replaces
// the condition of the same type, or appends the condition if there is none. A Job's
// podFailurePolicy can match the condition. The kubelet preserves it, unless the kubelet manages
// that type itself, such as Ready.
//
// A zero LastTransitionTime defaults to the current time. If the condition's status does not
// change, the existing LastTransitionTime is kept. If the resulting pod status is invalid,
// SetPodCondition returns a *jobsim.InvalidError; see [pod.ValidateStatusUpdate].
func (c *Cluster) SetPodCondition(namespace, name string, condition pod.Condition) error {
	if c.isZero() {
		return errZeroCluster
	}
	r, err := c.pod(namespace, name)
	if err != nil {
		return err
	}
	condition.LastTransitionTime = apitime.Whole(condition.LastTransitionTime)
	if condition.LastTransitionTime.IsZero() {
		condition.LastTransitionTime = c.nowWhole()
	}
	next := conditions.With(r.get().Status.Conditions, condition)
	return ask(c, actorUser, VerbUpdateStatus, r, podConditions(next))
}
