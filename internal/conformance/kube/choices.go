package kube

import (
	"cmp"
	"slices"
	"sort"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/kubernetes/pkg/controller"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/conformance/scenario"
	"github.com/jobsim/jobsim/internal/k8s/podrules"
	"github.com/jobsim/jobsim/job"
)

// choices makes Kubernetes' Job controller pick the same pods as jobsim wherever its choice depends on Go map order.
// The informer lists a Job's pods in map order, so any order is valid. The list order decides which of several equal
// pods the controller deletes as surplus (controller.ActivePods). It also decides which ended pods a sync counts before
// it reaches MaxUncountedPods.
//
// To count a pod is to add it to the Job's status.uncountedTerminatedPods. To release a pod is to remove its tracking
// finalizer. choices sorts the list by these keys:
//
//   - The pod that fails the Job through podFailurePolicy in jobsim comes first. If that pod must wait to be
//     counted (see priorityOf), it is first only among the pods of its priority.
//   - Next come the pods that jobsim released at this instant, then the pods that it counted at this instant (a
//     sync stops at the pod that reaches the limit), then the pods still in uncountedTerminatedPods from earlier.
//   - Ended pods come before active pods, and active pods before terminating pods.
//   - Active pods follow the controller's own ranking. Its sort, unstable above 12 elements, then does not move them.
//   - Pods that jobsim deleted at this instant, or for which a call failed, come before pods that it
//     released. Pods without the tracking finalizer come next.
//   - Older pods come before newer pods.
//
// Both runs thus continue with the same pods. If the controller has no choice, the list order has no effect,
// so a wrong choice by jobsim still shows up as a difference.
//
// A trace does not reveal every choice, such as which of two failed pods is the last of its index (upstream:
// getPodsWithDelayedDeletionPerIndex). For those cases, Plan.AsListed uses jobsim's own list order.
type choices struct {
	now func() time.Duration
	// identities maps each pod created so far to an ID that, unlike its random name, is the same in jobsim's run.
	identities *scenario.Identities
	// countsFew is true if the scenario lowers MaxUncountedPods. One sync of the Job controller may then add only some
	// of the ended pods to the Job's status.
	countsFew bool
	// listed returns the pods that jobsim's Job controller saw, in order, in the sync that Kubernetes is now repeating.
	// listed is nil unless the option Plan.AsListed is set.
	listed func() []scenario.Identity
	// free is true in benchmarks. Pods are then not sorted, so the Job controller chooses among them on its own.
	free bool
	// indexed is the set of the UIDs of all Indexed Jobs seen so far.
	indexed sync.Map
	// removed holds, by simulated time, the pods that jobsim deleted or removed the tracking finalizer from, including
	// failed attempts. Here and below, a pod's key is an ID such as "#3" (scenario.Identity), not its random name.
	removed map[time.Duration]map[string]bool
	// surplus holds, by time, the pods to delete first: jobsim deleted them then, or its API call on them failed.
	surplus map[time.Duration]map[string]bool
	// released holds, for each instant, the pods whose tracking finalizer jobsim removed or tried to remove.
	released map[time.Duration]map[string]bool
	// orphaned holds, by time, the pods that lost their owner in jobsim's run before they lost their tracking
	// finalizer. Removing the finalizer normally shows that a Job counted the pod in its status. For these pods it does
	// not, because the removal may be the controller's cleanup of an orphaned pod.
	orphaned map[time.Duration]map[string]bool
	// uncounted holds, for each Job, the successive values of status.uncountedTerminatedPods in jobsim's run, oldest
	// first.
	uncounted map[string][]uncountedPods
	// synced maps each simulated time to the keys of the Jobs that jobsim synced at that time, in order.
	synced map[time.Duration][]string
	// blamed holds, per instant, the pods that made a Job fail through its podFailurePolicy.
	blamed map[time.Duration]map[string]bool
}

// uncountedPods holds the uncountedTerminatedPods of one Job status, and the time of that status.
type uncountedPods struct {
	at   time.Duration
	pods []string
}

// indexTrace fills c's lookup tables with the Jobs that jobsim synced and the pods that it changed at each time. The
// argument is the log of jobsim's run of the same test. If it is nil, the tables stay empty.
func (c *choices) indexTrace(other *scenario.Trace) {
	c.removed = map[time.Duration]map[string]bool{}
	c.released = map[time.Duration]map[string]bool{}
	c.surplus = map[time.Duration]map[string]bool{}
	c.orphaned = map[time.Duration]map[string]bool{}
	c.blamed = map[time.Duration]map[string]bool{}
	c.uncounted = map[string][]uncountedPods{}
	c.synced = map[time.Duration][]string{}
	if other == nil {
		return
	}
	for _, s := range other.Synced {
		c.synced[s.At] = append(c.synced[s.At], s.Job)
	}
	for _, e := range other.Entries {
		if job, pods, ok := e.Uncounted(); ok {
			c.uncounted[job] = append(c.uncounted[job], uncountedPods{at: e.At, pods: pods})
		}
		if e.Pod == "" {
			c.synced[e.At] = append(c.synced[e.At], e.JobKey())
			note(c.blamed, e.At, e.Blamed())
			continue
		}
		if e.Orphaned() && !c.released[e.At][e.Pod] {
			note(c.orphaned, e.At, e.Pod)
		}
		if e.Released() {
			note(c.released, e.At, e.Pod)
		}
		if e.Released() || e.Deleted() {
			note(c.removed, e.At, e.Pod)
		}
		if e.Deleted() {
			note(c.surplus, e.At, e.Pod)
		}
	}
	for _, call := range other.PodCalls {
		if !call.Failed || call.Claims {
			continue
		}
		note(c.removed, call.At, call.Pod.String())
		note(c.surplus, call.At, call.Pod.String())
		if call.Call == scenario.PatchPod {
			note(c.released, call.At, call.Pod.String())
		}
	}
}

// firstJob returns the Job that Kubernetes' controller should sync next. The slice due holds the queued Job keys.
// firstJob picks the key that jobsim synced first at the current time, or due[0] if jobsim synced none of them.
func (c *choices) firstJob(due []string) string {
	for _, key := range c.synced[c.now()] {
		if slices.Contains(due, key) {
			return key
		}
	}
	return due[0]
}

// note adds label, a string that identifies a pod, to the set pods[at]. It creates the set if needed.
func note(pods map[time.Duration]map[string]bool, at time.Duration, label string) {
	if pods[at] == nil {
		pods[at] = map[string]bool{}
	}
	pods[at][label] = true
}

// These priorities order ended pods by when jobsim counted them in the Job's status. Pods with lower values are listed
// first, so that Kubernetes' Job controller counts them first.
const (
	blamedNow = iota
	releasedNow
	countedNow
	countedBefore
	notCounted
)

// counting returns the order in which Kubernetes' Job controller must count ended pods in the Job's status to match
// jobsim. The result maps pod IDs to priorities; lower is earlier. A pod has an entry if, at the current time, jobsim
// has the pod in status.uncountedTerminatedPods or removes its tracking finalizer.
func (c *choices) counting() map[string]int {
	now := c.now()
	priorities := map[string]int{}
	for label := range c.released[now] {
		if !c.orphaned[now][label] {
			priorities[label] = releasedNow
		}
	}
	for _, statuses := range c.uncounted {
		later := sort.Search(len(statuses), func(i int) bool { return statuses[i].at > now })
		for _, s := range slices.Backward(statuses[:later]) {
			if s.at < now { // the last status before this instant
				s.list(priorities, countedBefore)
				break
			}
			s.list(priorities, countedNow)
		}
	}
	for label, priority := range priorities {
		if priority == countedBefore && c.released[now][label] {
			priorities[label] = releasedNow
		}
	}
	return priorities
}

// list sets priorities[pod] to the given priority for every pod in s.
func (s uncountedPods) list(priorities map[string]int, priority int) {
	for _, label := range s.pods {
		priorities[label] = priority
	}
}

// priorityOf returns p's priority for being counted in the Job's status, normally counting[label]; lower is earlier. A
// pod that triggers the Job's podFailurePolicy failure in jobsim gets the top priority. If MaxUncountedPods is lowered,
// that applies only if the pod has no tracking finalizer, or if jobsim counted it together with another pod.
func (c *choices) priorityOf(label string, p *corev1.Pod, counting map[string]int) int {
	if !c.blamed[c.now()][label] {
		return priority(counting, label)
	}
	isTracked := slices.Contains(p.Finalizers, job.TrackingFinalizer)
	if !c.countsFew || !isTracked || isCountedWithAnother(counting, label) {
		return blamedNow
	}
	return priority(counting, label)
}

// isCountedWithAnother reports whether jobsim added both the pod with the ID label and at least one other pod to
// status.uncountedTerminatedPods at the current time.
func isCountedWithAnother(counting map[string]int, label string) bool {
	for other, priority := range counting {
		if other != label && priority == countedNow {
			return counting[label] == countedNow
		}
	}
	return false
}

// priority returns counting[label], a pod's rank for being counted in its Job's status. The default is the last rank.
func priority(counting map[string]int, label string) int {
	if priority, ok := counting[label]; ok {
		return priority
	}
	return notCounted
}

// sortKey holds a pod and the values that compareKeys sorts it by.
type sortKey struct {
	pod      *corev1.Pod
	index    int  // completion index, by which the controller sorts an Indexed Job's pods
	priority int  // counting priority
	spared   bool // the pod did not trigger the Job's podFailurePolicy failure
	class    int
	late     int // see deletionPriority
	age      int
}

// These are the states that classOf distinguishes, in the order in which pods are listed for the Job controller.
const (
	ended = iota
	active
	terminating
)

// order sorts an informer's pods so that Kubernetes' Job controller picks the same pods as jobsim did; the type choices
// lists the sort keys. If an Indexed Job has more than 12 pods, they are sorted by index, because the controller's
// unstable sort may shuffle any other order. owner is the UID of the Job being synced, or "" if there is none.
func (c *choices) order(owner types.UID, pods []*corev1.Pod) {
	if c.free {
		return
	}
	counting := c.counting()
	list := make([]sortKey, len(pods))
	_, isIndexed := c.indexed.Load(owner)
	isIndexed = isIndexed || slices.ContainsFunc(pods, c.isOfIndexed)
	for i, p := range pods {
		id, age, _ := c.identities.Known(jobsim.UID(p.UID))
		index := 0
		if isIndexed && (len(pods) > stableUpTo || scenario.Index(p.Annotations) < 0) {
			index = scenario.Index(p.Annotations)
		}
		label := id.String()
		list[i] = sortKey{
			pod:      p,
			index:    index,
			priority: c.priorityOf(label, p, counting),
			spared:   !c.blamed[c.now()][label],
			class:    classOf(p),
			late:     c.deletionPriority(label, p),
			age:      age,
		}
	}
	slices.SortStableFunc(list, compareKeys)
	for i := range list {
		pods[i] = list[i].pod
	}
	if c.listed != nil && owner != "" {
		c.asListed(pods, isIndexed)
	}
}

// stableUpTo is the longest slice for which package sort keeps equal elements in order.
const stableUpTo = 12

// sortsStably reports whether the Job controller's sort will keep equal pods in order, as Go's sort does for at most 12
// elements. The controller sorts all pods of an Indexed Job, but only the active pods of any other Job.
func (c *choices) sortsStably(owner types.UID, pods []*corev1.Pod) bool {
	if _, isIndexed := c.indexed.Load(owner); !isIndexed {
		pods = activeOf(pods)
	}
	return len(pods) <= stableUpTo
}

func activeOf(pods []*corev1.Pod) []*corev1.Pod {
	return slices.DeleteFunc(slices.Clone(pods), func(p *corev1.Pod) bool { return classOf(p) != active })
}

// asListed sorts pods into the order in which jobsim's Job controller saw them in the same sync. Pods that jobsim did
// not see go last. If there are more than 12 pods, asListed then sorts them stably by the controller's own criteria, as
// jobsim does, because Kubernetes' unstable sort could shuffle a list that is not already sorted.
func (c *choices) asListed(pods []*corev1.Pod, isIndexed bool) {
	other := c.listed()
	sortByPlace(pods, func(p *corev1.Pod) int {
		id, _, _ := c.identities.Known(jobsim.UID(p.UID))
		return slices.Index(other, id)
	})
	if isIndexed && len(pods) > stableUpTo {
		slices.SortStableFunc(pods, func(a, b *corev1.Pod) int {
			return cmp.Compare(scenario.Index(a.Annotations), scenario.Index(b.Annotations))
		})
		return
	}
	ranked := activeOf(pods)
	if len(ranked) <= stableUpTo {
		return
	}
	slices.SortStableFunc(ranked, compareRank)
	for i, p := range pods {
		if classOf(p) == active {
			pods[i], ranked = ranked[0], ranked[1:]
		}
	}
}

// deletionPriority returns the pod's priority for deletion as a surplus pod. Lower values are deleted first.
func (c *choices) deletionPriority(label string, p *corev1.Pod) int {
	switch {
	case c.surplus[c.now()][label] && classOf(p) == active:
		return 0
	case c.removed[c.now()][label]: // jobsim may have removed its finalizer while it was an orphan, and adopted it since
		return 1
	case !slices.Contains(p.Finalizers, job.TrackingFinalizer):
		return 2
	}
	return 3
}

// isOfIndexed reports whether an Indexed Job controls p. The index annotation cannot tell, as any pod may have it.
func (c *choices) isOfIndexed(p *corev1.Pod) bool {
	by := metav1.GetControllerOf(p)
	if by == nil {
		return false
	}
	_, is := c.indexed.Load(by.UID)
	return is
}

func classOf(p *corev1.Pod) int {
	switch {
	case p.Status.Phase == corev1.PodSucceeded, p.Status.Phase == corev1.PodFailed:
		return ended
	case p.DeletionTimestamp != nil:
		return terminating
	}
	return active
}

func compareKeys(a, b sortKey) int {
	rank := 0
	if a.class == active && b.class == active && a.index >= 0 { // pods without an index are all deleted, in list order
		rank = compareRank(a.pod, b.pod)
	}
	return cmp.Or(
		podrules.FalseFirst(a.priority != blamedNow, b.priority != blamedNow),
		cmp.Compare(a.index, b.index),
		cmp.Compare(a.priority, b.priority),
		podrules.FalseFirst(a.spared, b.spared),
		cmp.Compare(a.class, b.class),
		rank,
		cmp.Compare(a.late, b.late),
		cmp.Compare(a.age, b.age),
	)
}

// compareRank compares two active pods by the controller's deletion order.
func compareRank(a, b *corev1.Pod) int {
	pair := controller.ActivePods{a, b}
	switch {
	case pair.Less(0, 1):
		return -1
	case pair.Less(1, 0):
		return 1
	}
	return 0
}
