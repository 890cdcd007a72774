package sim

import (
	"maps"
	"slices"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// podChanged keeps whose pod it is, and queues the Jobs that it concerns
// (upstream: addPod, updatePod, deletePod).
func (jc *jobController) podChanged(n notice[pod.Pod, podDerived]) {
	r := n.row
	if before := r.derived.job; before != nil {
		before.derived.sync.pods.forget(r, n.old)
	}
	relabelled := n.kind == Modified && !sameLabels(n.old.Labels, r.get().Labels)
	if relabelled {
		r.derived.place.matched = false
	}
	if reassigned(n) {
		jc.assign(r, controllerOf(jc.view.jobs, r.get()))
	}
	offered := jc.strays.podChanged(n, relabelled)
	jc.orphans.podChanged(r, relabelled)
	if owner := r.derived.job; owner != nil && !owner.removed && !owner.get().Status.Finished() {
		owner.derived.sync.expected.observe(n)
	}
	deleting := n.kind == Deleted || r.get().DeletionTimestamp != nil
	switch owner := r.derived.job; {
	case owner == nil || owner.removed:
		jc.orphans.leave(r)
		if deleting || r.get().ControllerOf() == nil {
			jc.orphans.add(r)
		}
		if offered {
			jc.offer(r)
		}
	case owner.get().Status.Finished():
		jc.orphans.leave(r)
		if deleting {
			jc.orphans.add(r)
		} else {
			jc.syncLater(owner)
		}
	default:
		if n.kind == Modified {
			jc.recall(owner, n, relabelled)
		}
		jc.syncLater(owner)
	}
	if owner := r.derived.job; owner != nil {
		owner.derived.sync.pods.follow(r, owner.get().Spec.Selector)
	}
}

// sameLabels compares labels. Those that have not changed are mostly one and the
// same map, since maps of the store are replaced and never written into.
func sameLabels(a, b map[string]string) bool {
	return field.SameMap(a, b) || maps.Equal(a, b)
}

// podListed queues what a pod concerns that a new process of the controller finds
// (upstream: addPod).
func (jc *jobController) podListed(r *podRow) {
	p := r.outline()
	switch owner := r.derived.job; {
	case owner != nil && !owner.removed && (p.DeletionTimestamp == nil || !owner.get().Status.Finished()):
		jc.syncLater(owner)
	case p.ControllerOf() == nil || p.DeletionTimestamp != nil:
		jc.orphans.add(r)
		jc.offer(r)
	}
}

// recall makes the next sync look at a pod of the Job that was history, if it is so no
// longer: its labels have changed, a condition has been set on it that a podFailurePolicy
// asks for, or somebody has given it back the finalizer, with which it counts once more.
func (jc *jobController) recall(owner *jobRow, n notice[pod.Pod, podDerived], relabelled bool) {
	r := n.row
	r.derived.relabelled = r.derived.relabelled || relabelled
	if r.derived.place.number == 0 && (relabelled || hasEnded(n.old) && !owner.get().IsHistory(r.get())) {
		jc.add(owner, r)
	}
}

// add makes a pod one of those that the syncs of the Job look at.
func (jc *jobController) add(owner *jobRow, r *podRow) {
	jc.places++
	owner.derived.sync.pods.add(r, jc.places)
}

// assign makes the pod one of those that the Job looks after; nil: of none. The
// Job that had it before is queued, unless the pod is being deleted (upstream:
// updatePod takes that for a deletion, of which only the present owner is notified).
func (jc *jobController) assign(r *podRow, owner *jobRow) {
	before := r.derived.job
	if before == owner {
		return
	}
	if before != nil {
		if !r.get().HasFinalizer(job.TrackingFinalizer) { // otherwise that stays expected, also if the Job adopts it again
			delete(before.derived.sync.expected.releasing, r.get().UID)
		}
		before.derived.sync.pods.drop(r)
		if !before.removed && r.get().DeletionTimestamp == nil {
			jc.syncLater(before)
		}
	}
	r.derived.job = owner
	if owner != nil {
		jc.add(owner, r)
	}
}

// offer queues the Jobs that would adopt a pod without a controller.
func (jc *jobController) offer(r *podRow) {
	if r.removed || r.get().ControllerOf() != nil || r.get().DeletionTimestamp != nil {
		return
	}
	for _, j := range jc.strays.jobsFor(r.get()) {
		jc.syncLater(j)
	}
}

// decide plans a sync. It looks at single pods where something has changed, and at all of
// the Job's that are not history only where the plan has to choose among them.
func (jc *jobController) decide(r *jobRow, o *job.Observation) job.Plan {
	pods := &r.derived.sync.pods
	jc.rows = pods.look(jc.rows[:0], r.get())
	if rules, builtIn := jc.rules.(job.Controller); builtIn {
		o.Pods = jc.observe(r)
		plan, ok := rules.PlanCounted(*o, pods.counts)
		if ok && len(plan.Adopt) == 0 {
			return plan
		}
	}
	jc.rows = jc.rows[:0]
	for _, e := range pods.inOrder() {
		jc.rows = append(jc.rows, e.row)
	}
	o.Pods = jc.observe(r)
	return jc.rules.Plan(*o)
}

// observe lists the pods of jc.rows, after it has added those without a controller that the Job's
// selector matches.
func (jc *jobController) observe(r *jobRow) []*pod.Pod {
	jc.rows = append(jc.rows, jc.strays.podsFor(r.get())...)
	jc.observed = jc.observed[:0]
	for _, p := range jc.rows {
		jc.observed = append(jc.observed, p.get())
	}
	return jc.observed
}

// hasEnded reports whether the pod has ended and is counted.
func hasEnded(p *pod.Pod) bool { return p.IsTerminal() && !p.HasFinalizer(job.TrackingFinalizer) }

// isLost reports whether the labels of the pod have changed so that the selector of
// its owner no longer matches.
func isLost(r *podRow, selector *jobsim.LabelSelector) bool {
	d := &r.derived
	d.relabelled = d.relabelled && !selector.Matches(r.get().Labels)
	return d.relabelled
}

// row finds the row of a pod that a decision names; nil: it is gone.
func (jc *jobController) row(p *pod.Pod) *podRow {
	if p == nil {
		return nil
	}
	r := jc.view.pods.find(p.Namespace, p.Name)
	if r == nil || r.get().UID != p.UID {
		return nil
	}
	return r
}

// rowAfter finds the row of a pod that the sync has observed, also of one that is gone since. Most
// stand in jc.rows at next or after it, and next is moved there. Others are found by their name, and
// only those that are gone need the rest of the list.
func (jc *jobController) rowAfter(next *int, p *pod.Pod) *podRow {
	if p == nil {
		return nil
	}
	isOfPod := func(r *podRow) bool { return r.get().UID == p.UID }
	if i := slices.IndexFunc(jc.rows[*next:], isOfPod); i >= 0 {
		*next += i + 1
		return jc.rows[*next-1]
	}
	if r := jc.row(p); r != nil {
		return r
	}
	if i := slices.IndexFunc(jc.rows[:*next], isOfPod); i >= 0 {
		return jc.rows[i]
	}
	return nil
}
