package sim

import (
	"fmt"
	"slices"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/apiserver"
	"github.com/jobsim/jobsim/sim/internal/errlist"
	"github.com/jobsim/jobsim/sim/internal/nodes"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// Resource names a resource that a node can run out of, such as memory.
type Resource string

// A kubelet evicts pods when its node runs out of one of these resources.
const (
	Memory           Resource = "memory"
	EphemeralStorage Resource = "ephemeral-storage"
	PIDs             Resource = "pids"
)

// EvictPod simulates a node-pressure eviction: the pod's node runs out of the resource, and the
// kubelet evicts the pod (upstream: the kubelet's eviction manager). The containers get 2s to stop
// before they are killed. The pod is not deleted. It becomes Failed with reason Evicted, or
// Succeeded if all its containers exit with code 0.
//
// The kubelet does not evict a pod that has terminated or is being deleted, or a critical pod
// (priority class system-node-critical or system-cluster-critical).
//
// The node reports the pressure for five minutes, even if the pod was critical and so was not
// evicted. During that time it has a taint such as node.kubernetes.io/memory-pressure, so the
// scheduler places only pods there that tolerate the taint. The kubelet rejects new non-critical
// pods with reason Evicted, including pods that set nodeName. If the only pressure is on memory,
// the kubelet still admits pods that tolerate the taint or have resource requests.
func (c *Cluster) EvictPod(namespace, name string, resource Resource) error {
	kind, ok := nodes.PressureOn(string(resource))
	if !ok {
		return fmt.Errorf("sim: EvictPod: Unsupported value: %q: supported values: %q, %q, %q", resource, Memory, EphemeralStorage, PIDs)
	}
	return c.change(func() error {
		r := c.store.Pods.Find(namespace, name)
		if r == nil {
			return apiserver.NotFound("pods", name)
		}
		return c.kubelets.Evict(r, kind)
	})
}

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
