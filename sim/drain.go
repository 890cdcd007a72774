package sim

import (
	"slices"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/errlist"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// EvictByAPI evicts a pod through the Eviction API, as kubectl drain does. The pod gets the
// DisruptionTarget condition and is deleted with its own grace period (upstream:
// addConditionAndDeletePod). PodDisruptionBudgets are not simulated, so they never block the
// eviction. For node-pressure eviction, see [Cluster.EvictPod].
func (c *Cluster) EvictByAPI(namespace, name string) error {
	err := c.SetPodCondition(namespace, name, pod.Condition{
		Type: pod.DisruptionTarget, Status: jobsim.ConditionTrue, Reason: "EvictionByEvictionAPI", Message: "Eviction API: evicting",
	})
	if err != nil {
		return err
	}
	return c.DeletePod(namespace, name, nil)
}

// DrainNode cordons a node and evicts all its pods, as kubectl drain --force does. That includes
// terminated pods and pods without a controller.
func (c *Cluster) DrainNode(name string) error {
	if err := c.Cordon(name); err != nil {
		return err
	}
	c.results.Draining = true
	defer func() { c.results.Draining = false }()
	var errs errlist.List
	for _, r := range slices.Collect(store.PodsOn(&c.store.Pods, name)) {
		errs.Add(c.EvictByAPI(r.Namespace(), r.Name()))
	}
	return errs.Err()
}
