package sim

import (
	"fmt"
	"slices"
	"time"

	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/pod/kubelet"
)

// pressure is what a node shows when a resource has run out: a condition, and the taint which the node lifecycle
// controller makes of it (upstream: nodeConditionToTaintKeyStatusMap).
type pressure struct {
	resource         Resource
	condition, taint string
}

var pressures = [...]pressure{
	{Memory, "MemoryPressure", "node.kubernetes.io/memory-pressure"},
	{EphemeralStorage, "DiskPressure", "node.kubernetes.io/disk-pressure"},
	{PIDs, "PIDPressure", "node.kubernetes.io/pid-pressure"},
}

// pressureTransition is how long a node shows that after it was last so (KubeletConfiguration:
// evictionPressureTransitionPeriod).
const pressureTransition = 5 * time.Minute

// shortage is until when a node shows that each of the resources has run out, in the order of pressures; 0: it
// does not.
type shortage [len(pressures)]time.Duration

// taints are those that come of it.
func (s shortage) taints() []pod.Taint {
	var taints []pod.Taint
	for i, until := range s {
		if until > 0 {
			taints = append(taints, pod.Taint{Key: pressures[i].taint, Effect: pod.NoSchedule})
		}
	}
	return taints
}

// objection is why a kubelet whose node shows this does not run a pod; nil: it does (upstream: managerImpl.Admit). That
// memory has run out matters only to pods that request nothing.
func (s shortage) objection(p *pod.Pod) *kubelet.Rejection {
	if s == (shortage{}) || isCritical(p) {
		return nil
	}
	var conditions []string
	for i, until := range s {
		if until > 0 {
			conditions = append(conditions, pressures[i].condition)
		}
	}
	isOnlyMemory := len(conditions) == 1 && s[pressureOf(Memory)] > 0
	if isOnlyMemory && (p.Spec.QOSClass() != pod.QOSBestEffort || isTolerated(s.taints()[0], p.Spec.Tolerations)) {
		return nil
	}
	return &kubelet.Rejection{Reason: "Evicted", Message: fmt.Sprintf("The node had condition: %v. ", conditions)}
}

// pressureOf is the number of the pressure by a resource; -1: there is none.
func pressureOf(r Resource) int {
	return slices.IndexFunc(pressures[:], func(p pressure) bool { return p.resource == r })
}

// runOut has a node show that a resource has run out.
func (c *Cluster) runOut(n *node, of Resource) {
	i, until := pressureOf(of), c.now+pressureTransition
	c.setShortage(n, i, until)
	c.after(pressureTransition, taskFunc(func(c *Cluster) {
		if n.short[i] == until { // it has not run out again
			c.setShortage(n, i, 0)
		}
	}), 0)
}

// relieve has a node show no more that anything has run out: its kubelet knows that only in its memory (upstream:
// nodeConditionsLastObservedAt).
func (c *Cluster) relieve(n *node) {
	for i, until := range n.short {
		if until > 0 {
			c.setShortage(n, i, 0)
		}
	}
}

func (c *Cluster) setShortage(n *node, of int, until time.Duration) {
	before := *n
	if n.short[of] = until; !n.lost {
		n.reported = n.short
	}
	c.scheduler.nodeChanged(&before, n)
}
