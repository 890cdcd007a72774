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

// choices decides what the real controller leaves to the order of a Go map. Its
// informer lists a Job's pods in such an order. The controller sorts those that
// are active before it deletes surplus ones (controller.ActivePods), but leaves
// pods of the same rank in the order in which they came, and it takes the
// first so many of the ended ones that it has to count. Any order of the list
// may occur in a cluster. Here it is:
//
//   - first the pod for which the other side fails the Job by its podFailurePolicy; where
//     a sync counts few pods, one that is not counted yet comes first in its turn;
//   - then the pods that the other side's trace shows as let go of at this
//     moment, those last that are counted with it (a sync ends with the pod with
//     which it has counted enough), then those that it lists as uncounted since
//     before: it is they that are counted in this sync;
//   - ended pods before active ones before those that are being deleted;
//   - active pods by the controller's own rank, so that its sort leaves them as
//     they are (that of package sort is not stable beyond 12 elements);
//   - then the pods that the other side's trace shows as deleted at this moment, or for which
//     a call failed, then those that it let go of, then those without the tracking finalizer;
//   - then the older pod.
//
// So wherever the controller is free to choose it chooses as jobsim did, and
// both sides go on with the same pods. Where it is not free the list's order
// makes no difference, and a wrong choice of jobsim's shows.
//
// A trace does not show each choice, such as which of two failed pods is the last one of its index
// (upstream: getPodsWithDelayedDeletionPerIndex). So the Plan may ask for the other side's own order instead.
type choices struct {
	now func() time.Duration
	// identities are those of all pods that were created.
	identities *scenario.Identities
	// countsFew: a sync counts fewer pods than there may be.
	countsFew bool
	// listed, if it is not nil, are the pods that the other side listed for the sync that runs.
	listed func() []scenario.Identity
	// free: none are made.
	free bool
	// indexed has the UID of each Indexed Job that there was.
	indexed sync.Map
	// removed are the labels of the pods that were let go of or deleted at a moment on the
	// other side, or for which that was tried.
	removed map[time.Duration]map[string]bool
	// surplus are those of them that were not only let go of.
	surplus map[time.Duration]map[string]bool
	// released are those of which the controller let go.
	released map[time.Duration]map[string]bool
	// orphaned are those that lost their owner before they were released: if that was at the same
	// moment, it was as orphans, unless they were counted.
	orphaned map[time.Duration]map[string]bool
	// uncounted are those that the statuses of each Job list as uncounted, in the
	// order of time.
	uncounted map[string][]uncountedPods
	// synced are the keys of the Jobs that were synced at a moment, in their order.
	synced map[time.Duration][]string
	// blamed are the pods for which a Job was failed by its policy.
	blamed map[time.Duration]map[string]bool
}

// uncountedPods are the pods that a status lists as uncounted.
type uncountedPods struct {
	at   time.Duration
	pods []string
}

// alike notes what the other side did when.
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

// firstJob is the Job that was synced first at this moment on the other side, or the
// first of the list.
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

// The turns of pods to be counted.
const (
	blamedNow = iota
	releasedNow
	countedNow
	countedBefore
	notCounted
)

// counting are the turns of the pods that the controller has let go of at this
// moment on the other side, or would have.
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
			if s.at < now { // the latest of before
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

// list gives the pods a turn.
func (s uncountedPods) list(turns map[string]int, turn int) {
	for _, label := range s.pods {
		turns[label] = turn
	}
}

// turnOf is that of a pod among those to be counted. The one for which the other side's Job
// fails comes first, unless a sync counts few and has not counted it yet.
func (c *choices) turnOf(label string, p *corev1.Pod, counting map[string]int) int {
	if c.blamed[c.now()][label] && (!c.countsFew || !slices.Contains(p.Finalizers, job.TrackingFinalizer) || isCountedWithAnother(counting, label)) {
		return blamedNow
	}
	return turn(counting, label)
}

// isCountedWithAnother reports whether a pod is counted now and need not be the last one of its sync.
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

// sortKey is a pod with what it is sorted by.
type sortKey struct {
	pod    *corev1.Pod
	index  int  // by which the controller sorts the pods of an Indexed Job
	turn   int  // among those to be counted
	spared bool // the Job does not fail because of it
	class  int
	late   int // how many kinds of pods are to be chosen before it
	age    int
}

// The classes of pods in a list.
const (
	ended = iota
	active
	terminating
)

// order puts a list of pods into an order that is right for a Go map, and that
// is the same each time. Many of an Indexed Job are in the order of their indexes: what is
// sorted already the controller's own sort, which is not stable beyond 12, leaves as it is.
// The owner is the Job that asks, and may adopt them; empty: none does.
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

// stableUpTo is the length up to which package sort leaves equal elements in their order.
const stableUpTo = 12

// sortsStably reports whether the controller sorts no more than that of the pods: all of an
// Indexed Job, the active ones of another.
func (c *choices) sortsStably(owner types.UID, pods []*corev1.Pod) bool {
	if _, isIndexed := c.indexed.Load(owner); !isIndexed {
		pods = activeOf(pods)
	}
	return len(pods) <= stableUpTo
}

func activeOf(pods []*corev1.Pod) []*corev1.Pod {
	return slices.DeleteFunc(slices.Clone(pods), func(p *corev1.Pod) bool { return classOf(p) != active })
}

// asListed puts pods in the order in which the other side listed them, and those that it left out behind.
// jobsim's sorts are stable. So where the controller's would not be, the list comes sorted.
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

// lateness is how many kinds of pods are to be deleted as surplus before this one.
func (c *choices) lateness(label string, p *corev1.Pod) int {
	switch {
	case c.surplus[c.now()][label] && classOf(p) == active:
		return 0
	case c.removed[c.now()][label]: // perhaps as an orphan, and adopted since
		return 1
	case !slices.Contains(p.Finalizers, job.TrackingFinalizer):
		return 2
	}
	return 3
}

// isOfIndexed reports whether the pod is that of an Indexed Job: others may have indexes too.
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
	if a.class == active && b.class == active && a.index >= 0 { // without an index all are surplus, in the order of the list
		rank = compareRank(a.pod, b.pod)
	}
	return cmp.Or(podorder.FalseFirst(a.turn != blamedNow, b.turn != blamedNow), cmp.Compare(a.index, b.index), cmp.Compare(a.turn, b.turn),
		podorder.FalseFirst(a.spared, b.spared), cmp.Compare(a.class, b.class), rank, cmp.Compare(a.late, b.late), cmp.Compare(a.age, b.age))
}

// compareRank is the controller's own order of active pods.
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
