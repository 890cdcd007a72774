package sim

import (
	"slices"
	"time"

	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/pod"
)

// The taints that Kubernetes gives to nodes.
const (
	// unschedulableTaint is that of a cordoned node. A pod that tolerates it is
	// scheduled there nonetheless, such as those of a DaemonSet.
	unschedulableTaint = "node.kubernetes.io/unschedulable"
	// unreachableTaint is what a node has that does not answer: with the effect NoSchedule at
	// once, and with NoExecute as package outage has it.
	unreachableTaint = "node.kubernetes.io/unreachable"
	notReadyTaint    = "node.kubernetes.io/not-ready"
	// outOfServiceTaint is what somebody gives a node whose machine is off, with this value.
	outOfServiceTaint, outOfServiceValue = "node.kubernetes.io/out-of-service", "nodeshutdown"
)

// defaultToleration is for how many seconds a pod tolerates that its node is unreachable or not
// ready, if it says nothing of it (admission plugin DefaultTolerationSeconds).
const defaultToleration = 300

// hasTaints is whether there are any.
func (n *node) hasTaints() bool {
	return n.Unschedulable || n.unreachable || n.tainted || n.outOfService || n.reported != shortage{} || len(n.Taints) > 0
}

// taints are all that the node has.
func (n *node) taints() []pod.Taint {
	all := slices.Clip(n.Taints)
	if n.Unschedulable {
		all = append(all, pod.Taint{Key: unschedulableTaint, Effect: pod.NoSchedule})
	}
	if n.unreachable {
		all = append(all, pod.Taint{Key: unreachableTaint, Effect: pod.NoSchedule})
	} else {
		all = append(all, n.reported.taints()...)
	}
	if n.tainted {
		all = append(all, pod.Taint{Key: unreachableTaint, Effect: pod.NoExecute})
	}
	if n.outOfService {
		all = append(all, pod.Taint{Key: outOfServiceTaint, Value: outOfServiceValue, Effect: pod.NoExecute})
	}
	return all
}

// evictingTaints are those that evict pods.
func (n *node) evictingTaints() []pod.Taint {
	return slices.DeleteFunc(slices.Clone(n.taints()), func(t pod.Taint) bool { return t.Effect != pod.NoExecute })
}

// isTolerated reports whether a pod tolerates all taints of the node that keep it away (upstream: the
// plugin TaintToleration).
func (n *node) isTolerated(p *pod.Pod) bool {
	tolerations := tolerationsOf(p)
	return !slices.ContainsFunc(n.taints(), func(t pod.Taint) bool {
		return t.Effect != pod.PreferNoSchedule && !isTolerated(t, tolerations)
	})
}

// dislikes counts the taints that pods avoid where they can, and this one does not tolerate.
func (n *node) dislikes(p *pod.Pod) (taints int) {
	for _, t := range n.Taints {
		if t.Effect == pod.PreferNoSchedule && !isTolerated(t, p.Spec.Tolerations) {
			taints++
		}
	}
	return taints
}

func isTolerated(t pod.Taint, tolerations []pod.Toleration) bool {
	return tolerationOf(t, tolerations) != nil
}

// tolerationOf is the toleration of a taint, of several the first; nil: there is none.
func tolerationOf(t pod.Taint, tolerations []pod.Toleration) *pod.Toleration {
	i := slices.IndexFunc(tolerations, func(one pod.Toleration) bool { return one.Tolerates(t.Key, t.Value, t.Effect) })
	if i < 0 {
		return nil
	}
	return &tolerations[i]
}

// tolerationsOf are those of a pod, with the default ones. One that names a taint, and does not
// match it, keeps the default one away (upstream: defaulttolerationseconds).
func tolerationsOf(p *pod.Pod) []pod.Toleration {
	all := slices.Clip(p.Spec.Tolerations)
	for _, key := range []string{notReadyTaint, unreachableTaint} {
		isNamed := func(t pod.Toleration) bool {
			return (t.Key == "" || t.Key == key) && (t.Effect == "" || t.Effect == pod.NoExecute)
		}
		if !slices.ContainsFunc(p.Spec.Tolerations, isNamed) {
			all = append(all, pod.Toleration{
				Key: key, Operator: pod.TolerationExists, Effect: pod.NoExecute, TolerationSeconds: new(int64(defaultToleration)),
			})
		}
	}
	return all
}

// patience is how long a pod may stay on the node, and whether it tolerates the taints that evict it at all;
// never: they do not (upstream: GetMatchingTolerations, getMinTolerationTime).
func (n *node) patience(p *pod.Pod) (wait time.Duration, isTolerated bool) {
	least, tolerations := never, tolerationsOf(p)
	for _, t := range n.evictingTaints() {
		switch used := tolerationOf(t, tolerations); {
		case used == nil:
			return 0, false
		case used.TolerationSeconds == nil:
		default:
			if wait := apitime.Seconds(max(0, *used.TolerationSeconds)); least == never || wait < least {
				least = wait
			}
		}
	}
	return least, true
}
