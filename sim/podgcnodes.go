package sim

import (
	"iter"
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/conditions"
	"github.com/jobsim/jobsim/pod"
)

// What the pod garbage collector does for nodes that are gone, or whose machines are off.

// podsOn are the pods on the node of a name, oldest first.
func (g *podGC) podsOn(name string) iter.Seq[*podRow] {
	return func(yield func(*podRow) bool) {
		for r := range g.view.pods.all("") {
			if r.outline().Spec.NodeName == name && !yield(r) {
				return
			}
		}
	}
}

// quarantine is how long a node has to be gone before its pods are deleted (upstream: podgc's
// quarantineTime). The collector sees only at a look that it is.
const quarantine = 40 * time.Second

// isOrphan reports whether a new pod names a node that is not there.
func (g *podGC) isOrphan(p *pod.Pod) bool {
	return p.Spec.NodeName != "" && g.cluster.scheduler.node(p.Spec.NodeName) == nil
}

// quarantineAtLook begins the quarantine of that node at the next look, if the pod is still there.
func (g *podGC) quarantineAtLook(r *podRow, untilLook time.Duration) {
	g.cluster.after(untilLook, taskFunc(func(*Cluster) {
		if !r.removed {
			g.gone.addAfter(r.outline().Spec.NodeName, quarantine)
		}
	}), 0)
}

// nodeGone has the pods of a node deleted that is there no longer.
func (g *podGC) nodeGone(name string) {
	untilLook := (podGCPeriod - g.cluster.now%podGCPeriod) % podGCPeriod
	g.gone.addAfter(name, untilLook+quarantine)
}

// collect deletes the pods of a node that is gone, unless there is another one of its name. The name is in
// quarantine again at once, so that a pod which comes now may have less time than the first one.
func (g *podGC) collect(name string) error {
	if g.cluster.scheduler.node(name) != nil {
		return nil
	}
	var errs errorList
	for _, r := range slices.Collect(g.podsOn(name)) {
		if isRemovedByForce(r.outline()) {
			continue
		}
		g.gone.addWake(name, quarantine, true)
		errs.add(ignoreNotFound(g.removeByForce(r, g.disrupted(r.get()))))
	}
	return errs.err()
}

// disrupted are the conditions of a pod whose node is gone.
func (g *podGC) disrupted(p *pod.Pod) []pod.Condition {
	return conditions.With(p.Status.Conditions, pod.Condition{
		Type: pod.DisruptionTarget, Status: jobsim.ConditionTrue, LastTransitionTime: g.cluster.nowWhole(), ObservedGeneration: p.Generation,
		Reason: "DeletionByPodGC", Message: "PodGC: node no longer exists",
	})
}

// removeByForce marks a pod as failed, if it has not ended, and deletes it without grace (upstream:
// markFailedAndDeletePodWithCondition). Without conditions it keeps those that it has.
func (g *podGC) removeByForce(r *podRow, disrupted []pod.Condition) error {
	if !r.get().IsTerminal() {
		if err := ask(g.cluster, ComponentPodGC, VerbUpdateStatus, r, podDisrupted(disrupted)); err != nil {
			return err
		}
	}
	return r.askDelete(g.cluster, ComponentPodGC, jobsim.DeleteOptions{GracePeriodSeconds: new(int64)})
}

// isRemovedByForce reports whether that has been done, and only finalizers hold the pod.
func isRemovedByForce(p *pod.Pod) bool {
	return p.IsTerminal() && p.DeletionTimestamp != nil && *p.DeletionGracePeriodSeconds == 0
}

// podDisrupted makes a pod count as Failed, with these conditions; nil: with those that it has.
type podDisrupted podConditions

func (d podDisrupted) apply(p *pod.Pod) bool {
	changed := d != nil && podConditions(d).apply(p)
	return podFailed{}.apply(p) || changed
}

// isOff reports whether the pods of a node may be removed by force: it does not answer, and has the taint
// which says that its machine is off, with whatever value and effect (upstream: gcTerminating).
func (n *node) isOff() bool {
	return n.unreachable && slices.ContainsFunc(n.taints(), func(t pod.Taint) bool { return t.Key == outOfServiceTaint })
}

// nodeChanged has the next look remove what is being deleted on a node whose machine is off.
func (g *podGC) nodeChanged(n *node) {
	if n.isOff() {
		g.off.addAfter(n, podGCPeriod-g.cluster.now%podGCPeriod)
	}
}

// collectOff removes what is being deleted on a node, if its machine is off.
func (g *podGC) collectOff(n *node) error {
	if !n.isOff() {
		return nil
	}
	var errs errorList
	for _, r := range slices.Collect(g.podsOn(n.Name)) {
		if p := r.outline(); p.DeletionTimestamp != nil && !isRemovedByForce(p) {
			errs.add(ignoreNotFound(g.removeByForce(r, nil)))
		}
	}
	return errs.err()
}
