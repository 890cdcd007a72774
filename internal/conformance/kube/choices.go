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
	"github.com/jobsim/jobsim/internal/podorder"
	"github.com/jobsim/jobsim/job"
)

// choices makes the real controller pick the same pods as jobsim wherever its choice depends on Go map order.
// The informer lists a Job's pods in map order, so any order is valid. The controller sorts active pods
// before it deletes surplus ones (controller.ActivePods), but keeps pods of equal rank in list order. It also
// counts ended pods in list order, up to a limit. choices sorts the list by these keys:
//
//   - The pod that fails the Job through podFailurePolicy in jobsim comes first. If MaxUncountedPods is set
//     and that pod is not counted yet, it only comes first among the pods with the same counting priority.
//   - Next come the pods that this sync must count: those that jobsim released at this instant, then those
//     that it listed as uncounted at this instant (a sync stops at the pod that reaches the limit), then
//     those that it listed as uncounted earlier.
//   - Ended pods come before active pods, and active pods before terminating pods.
//   - Active pods follow the controller's own ranking, so that its sort, which is unstable above 12 elements,
//     does not move them.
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
	// identities identifies every pod created so far.
	identities *scenario.Identities
	// countsFew is true if the scenario sets MaxUncountedPods, so that a sync may not count every ended pod.
	countsFew bool
	// listed, if not nil, returns the pods that jobsim listed for the current sync.
	listed func() []scenario.Identity
	// free disables the sorting, for benchmarks.
	free bool
	// indexed is the set of the UIDs of all Indexed Jobs seen so far.
	indexed sync.Map
	// removed holds, per instant, the labels of the pods that jobsim released or deleted, or tried to.
	removed map[time.Duration]map[string]bool
	// surplus is the subset of removed that jobsim deleted, or for which an API call failed.
	surplus map[time.Duration]map[string]bool
	// released is the subset of removed whose tracking finalizer jobsim removed, or tried to remove.
	released map[time.Duration]map[string]bool
	// orphaned holds, per instant, the pods that lost their owner before being released. If such a pod was
	// released at the same instant and not counted, it was released as an orphan.
	orphaned map[time.Duration]map[string]bool
	// uncounted holds, for each Job, the uncounted pods of each of its statuses in chronological order.
	uncounted map[string][]uncountedPods
	// synced holds, per instant, the keys of the Jobs that jobsim synced, in order.
	synced map[time.Duration][]string
	// blamed holds, per instant, the pods that made a Job fail through its podFailurePolicy.
	blamed map[time.Duration]map[string]bool
}

// uncountedPods holds the uncountedTerminatedPods of one Job status, and the time of that status.
type uncountedPods struct {
	at   time.Duration
	pods []string
}

// alike indexes the syncs and pod changes in jobsim's trace by time. The trace may be nil.
func (c *choices) alike(other *scenario.Trace) {
	c.removed, c.released = map[time.Duration]map[string]bool{}, map[time.Duration]map[string]bool{}
	c.surplus = map[time.Duration]map[string]bool{}
	c.orphaned, c.blamed = map[time.Duration]map[string]bool{}, map[time.Duration]map[string]bool{}
	c.uncounted, c.synced = map[string][]uncountedPods{}, map[time.Duration][]string{}
	if other == nil {
		return
	}
	for _, s := range other.Synced {
		c.synced[s.At] = append(c.synced[s.At], s.Job)
	}
	for _, e := range other.Entries {
		if job, pods, ok := e.Uncounted(); ok {
			c.uncounted[job] = append(c.uncounted[job], uncountedPods{e.At, pods})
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

// firstJob returns the key in due that jobsim synced first at this instant, or due[0] if it synced none.
func (c *choices) firstJob(due []string) string {
	for _, key := range c.synced[c.now()] {
		if slices.Contains(due, key) {
			return key
		}
	}
	return due[0]
}

func note(pods map[time.Duration]map[string]bool, at time.Duration, label string) {
	if pods[at] == nil {
		pods[at] = map[string]bool{}
	}
	pods[at][label] = true
}

// Counting priorities. The controller is made to count pods with lower values first.
const (
	blamedNow = iota
	releasedNow
	countedNow
	countedBefore
	notCounted
)

// counting returns a priority, keyed by trace label, for each pod that jobsim released at this instant or listed in
// uncountedTerminatedPods. The Job controller is made to count pods with lower values first.
func (c *choices) counting() map[string]int {
	now := c.now()
	turns := map[string]int{}
	for label := range c.released[now] {
		if !c.orphaned[now][label] {
			turns[label] = releasedNow
		}
	}
	for _, statuses := range c.uncounted {
		later := sort.Search(len(statuses), func(i int) bool { return statuses[i].at > now })
		for _, s := range slices.Backward(statuses[:later]) {
			if s.at < now { // the last status before this instant
				s.list(turns, countedBefore)
				break
			}
			s.list(turns, countedNow)
		}
	}
	for label, turn := range turns {
		if turn == countedBefore && c.released[now][label] {
			turns[label] = releasedNow
		}
	}
	return turns
}

// list sets turns[label] to the priority turn for each pod in s. Pods with lower values are counted first.
func (s uncountedPods) list(turns map[string]int, turn int) {
	for _, label := range s.pods {
		turns[label] = turn
	}
}

// turnOf returns the priority with which the Job controller should count p in the Job's status; lower is earlier. It
// is normally counting[label], or notCounted if there is no entry. The pod that fails the Job in jobsim comes first,
// unless MaxUncountedPods is set and the pod has to wait to be counted.
func (c *choices) turnOf(label string, p *corev1.Pod, counting map[string]int) int {
	if c.blamed[c.now()][label] && (!c.countsFew || !slices.Contains(p.Finalizers, job.TrackingFinalizer) || isCountedWithAnother(counting, label)) {
		return blamedNow
	}
	return turn(counting, label)
}

// isCountedWithAnother reports whether the pod and at least one other are counted at this instant.
func isCountedWithAnother(counting map[string]int, label string) bool {
	for other, turn := range counting {
		if other != label && turn == countedNow {
			return counting[label] == countedNow
		}
	}
	return false
}

func turn(counting map[string]int, label string) int {
	if turn, ok := counting[label]; ok {
		return turn
	}
	return notCounted
}

// sortKey holds a pod and the values that compareKeys sorts it by.
type sortKey struct {
	pod    *corev1.Pod
	index  int  // completion index, by which the controller sorts an Indexed Job's pods
	turn   int  // counting priority
	spared bool // the pod did not trigger the Job's podFailurePolicy failure
	class  int
	late   int // deletion priority; see lateness
	age    int
}

// Pod classes, in sort order.
const (
	ended = iota
	active
	terminating
)

// order sorts pods deterministically, as described at choices. If an Indexed Job has more than 12 pods, they
// are sorted by index, because the controller's unstable sort leaves only a sorted list unchanged. owner is
// the Job that lists the pods and may adopt them, or "" if the list is not for a Job.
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
		list[i] = sortKey{p, index, c.turnOf(id.String(), p, counting), !c.blamed[c.now()][id.String()], classOf(p), c.lateness(id.String(), p), age}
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

// sortsStably reports whether the controller will sort at most stableUpTo pods. It sorts all pods of an
// Indexed Job, and only the active pods of any other Job.
func (c *choices) sortsStably(owner types.UID, pods []*corev1.Pod) bool {
	if _, isIndexed := c.indexed.Load(owner); !isIndexed {
		pods = activeOf(pods)
	}
	return len(pods) <= stableUpTo
}

func activeOf(pods []*corev1.Pod) []*corev1.Pod {
	return slices.DeleteFunc(slices.Clone(pods), func(p *corev1.Pod) bool { return classOf(p) != active })
}

// asListed sorts pods into the order in which jobsim listed them, with unlisted pods last. jobsim's sorts are
// stable, so if the controller's sort would be unstable, asListed also presorts the list.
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

// lateness returns the pod's priority for deletion as a surplus pod. Lower values are deleted first.
func (c *choices) lateness(label string, p *corev1.Pod) int {
	switch {
	case c.surplus[c.now()][label] && classOf(p) == active:
		return 0
	case c.removed[c.now()][label]: // it may have been released as an orphan and adopted since
		return 1
	case !slices.Contains(p.Finalizers, job.TrackingFinalizer):
		return 2
	}
	return 3
}

// isOfIndexed reports whether an Indexed Job controls p. Other pods may have an index annotation too.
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
	return cmp.Or(podorder.FalseFirst(a.turn != blamedNow, b.turn != blamedNow), cmp.Compare(a.index, b.index), cmp.Compare(a.turn, b.turn),
		podorder.FalseFirst(a.spared, b.spared), cmp.Compare(a.class, b.class), rank, cmp.Compare(a.late, b.late), cmp.Compare(a.age, b.age))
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
