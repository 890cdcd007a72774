package sim

import (
	"slices"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/pod"
)

// EvictByAPI asks the eviction API to end a pod, as kubectl drain does: the pod gets the condition
// DisruptionTarget and is deleted with its own grace period (upstream: addConditionAndDeletePod).
// There are no PodDisruptionBudgets, which might refuse that. For the eviction by a node that runs
// out of memory see [Cluster.EvictPod].
func (c *Cluster) EvictByAPI(namespace, name string) error {
	err := c.SetPodCondition(namespace, name, pod.Condition{
		Type: pod.DisruptionTarget, Status: jobsim.ConditionTrue, Reason: "EvictionByEvictionAPI", Message: "Eviction API: evicting",
	})
	if err != nil {
		return err
	}
	return c.DeletePod(namespace, name, nil)
}

// DrainNode cordons a node and evicts the pods on it, also those that have ended and those of no
// controller, as kubectl drain --force does.
func (c *Cluster) DrainNode(name string) error {
	if err := c.Cordon(name); err != nil {
		return err
	}
	if r := c.records; r != nil {
		r.draining = true
		defer func() { r.draining = false }()
	}
	var errs errorList
	for _, r := range slices.Collect(c.podsOn(c.scheduler.node(name))) {
		errs.add(c.EvictByAPI(r.namespace(), r.name()))
	}
	return errs.err()
}
