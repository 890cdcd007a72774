package sim

import (
	"fmt"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/pod/kubelet"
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
	if pressureOf(resource) < 0 {
		return fmt.Errorf("sim: EvictPod: Unsupported value: %q: supported values: %q, %q, %q", resource, Memory, EphemeralStorage, PIDs)
	}
	return c.set(func() error {
		r, err := c.pod(namespace, name)
		if err != nil {
			return err
		}
		return c.kubelets.evict(c, r, resource)
	})
}

func (k *kubelets) evict(c *Cluster, r *podRow, resource Resource) error {
	w, n := r.derived.worker, r.derived.node
	switch {
	case w == nil && r.get().IsTerminal():
		return nil
	case w == nil || n == nil || n.lost:
		return &APIError{"BadRequest", "pod " + r.get().Name + " is on no node that could evict it"}
	}
	if w.view.of(r).IsTerminal() {
		return nil // the kubelet may know of an end that it has not stored yet
	}
	if isCritical(r.get()) {
		c.runOut(n, resource)
		return nil
	}
	message := "The node was low on resource: " + string(resource) + ". "
	c.record(r, ComponentKubelet, jobsim.EventNote{Type: jobsim.EventWarning, Reason: "Evicted", Message: message})
	if w.view.of(r).DeletionTimestamp == nil && w.eviction == nil {
		w.eviction = &kubelet.Eviction{Message: message}
		k.sync(c, w)
	}
	c.after(evictionTimeout, (*eviction)(r), w.restarts)
	c.runOut(n, resource)
	return nil
}

// evictionTimeout is how long an eviction may take before the kubelet says that it does
// (upstream: killPodNow). It is longer where containers had begun to stop before.
const evictionTimeout = 10 * time.Second

// eviction is a pod as the task of looking whether it has ended since it was evicted.
type eviction podRow

func (e *eviction) fire(c *Cluster, restarts uint32) {
	r := (*podRow)(e)
	if w := r.derived.worker; w != nil && !w.view.offline && w.restarts == restarts {
		c.record(r, ComponentKubelet, jobsim.EventNote{
			Type: jobsim.EventWarning, Reason: "ExceededGracePeriod", Message: "Container runtime did not kill the pod within specified grace period.",
		})
	}
}
