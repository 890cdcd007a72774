package sim_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
)

// An audit watches a cluster and records the invariants that its revisions violate. Like a Kubernetes
// client, it builds its view of the objects from the watch stream.
//
// In this file, a Job "releases" a pod when its controller removes the pod's tracking finalizer.
type audit struct {
	limited bool // the controller may do only part of its work in a sync
	// late is set if watch lag or API faults can delay the controllers. The audit then allows for
	// decisions that are based on stale data, but still checks the final state.
	late bool
	// inconsistent is set if the Job controller may act on a cache that is older than its own writes. It
	// may then release a pod as surplus, and still count the pod when it sees that the pod had ended.
	inconsistent bool

	doing string // the name of the action in progress, or empty

	given    bool // a user has created a pod directly
	moment   time.Duration
	revision int64
	jobs     map[jobsim.UID]*jobStory
	pods     map[jobsim.UID]*podStory
	names    map[string]jobsim.UID // the UIDs of existing objects, by kind, namespace and name
	lines    []string
	broken   []string

	guard *sim.Guard // nil if the test does not guard the store
}

// A jobStory holds the latest revision of a Job and the facts that the audit has collected about it.
type jobStory struct {
	now  *job.Job
	gone bool
	// given is set if a user created a pod that names this Job as its controller.
	given bool
	// adopted is set if the Job has adopted a pod.
	adopted bool
	// succeeded and failed count the pods that the Job released with each result. The audit compares the
	// counters in the Job's status with them.
	succeeded, failed int32
	// deletedFirst counts the succeeded pods that were already being deleted when the Job released them.
	deletedFirst int32
	// counted holds the pods that were in status.uncountedTerminatedPods and have since left it.
	counted map[jobsim.UID]bool
	// recounted is the number of counted pods that got the tracking finalizer back, and so may be counted again.
	recounted int
	// most and mostCompletions are the largest parallelism and completions that the Job has ever had.
	most, mostCompletions int32
	// resized is set if spec.completions has changed.
	resized bool
}

// A podStory holds the latest revision of a pod and the facts that the audit has collected about it.
type podStory struct {
	now  *pod.Pod
	gone bool
	// deleted is when the pod got its deletionTimestamp. It is meaningful only if the pod has one.
	deleted time.Duration
	// lost is set if the pod had ended, but its Job released it without counting it. The pod must then be
	// deleted at the same instant.
	lost bool
	// early is set if the pod had ended and was released before its Job counted it. The Job may still
	// count it. This happens to an adopted pod if a lagging controller still sees it as an orphan, and so
	// removes its tracking finalizer (upstream: syncOrphanPod).
	early bool
	// leaving is set if the Job released the pod before it ended, without counting it. The pod must then
	// be deleted at the same instant.
	leaving bool
	// account is how the Job counted the pod on releasing it, or empty if that has not been recorded.
	account account
	// astray is set if the Job controller may have missed the pod when the Job finished or was deleted. This can
	// happen if the pod's labels did not always match the selector. It can also happen if a user created the pod,
	// because the Job may already have ended by then.
	astray bool
}

// An account says how a Job counted a pod when it removed the pod's tracking finalizer.
type account string

const (
	accountSucceeded account = "succeeded"
	accountFailed    account = "failed"
	accountIgnored   account = "ignored" // an Ignore rule of the podFailurePolicy matched
	// accountWithdrawn means that the pod is not counted. This applies to a pod that was deleted as
	// surplus, on suspension or after the Job's success. It also applies if the pod has no valid
	// completion index, or if the Job has finished or no longer exists.
	accountWithdrawn account = "withdrawn"
)

func (a *audit) require(holds bool, format string, args ...any) {
	if !holds && len(a.broken) < 10 {
		a.broken = append(a.broken, fmt.Sprintf("%s: ", a.moment)+fmt.Sprintf(format, args...))
	}
}

// observe handles a watch event. It checks the new revision by itself and against the earlier revisions.
func (a *audit) observe(e sim.WatchEvent) {
	if e.At > a.moment {
		a.endOfMoment()
	}
	a.require(e.At >= a.moment, "time goes back to %s", e.At)
	a.moment = e.At
	text, err := json.Marshal(e.Object)
	a.require(err == nil, "no JSON: %v", err)
	a.lines = append(a.lines, fmt.Sprintf("%s %s %s", e.At, e.Type, text))
	if j, ok := e.Object.(*job.Job); ok {
		a.checkMeta("job", e.Type, &j.ObjectMeta)
		a.checkJob(e.Type, j)
		return
	}
	if c, ok := e.Object.(*cronjob.CronJob); ok {
		a.checkMeta("cronjob", e.Type, &c.ObjectMeta)
		return
	}
	p := e.Object.(*pod.Pod)
	a.checkMeta("pod", e.Type, &p.ObjectMeta)
	a.checkPod(e.Type, p)
}

// checkMeta checks that resourceVersions increase, that names are unique, that each UID is added only
// once, and that no event follows an object's deletion.
func (a *audit) checkMeta(kind string, t sim.WatchType, m *jobsim.ObjectMeta) {
	revision, err := strconv.ParseInt(m.ResourceVersion, 10, 64)
	a.require(err == nil && revision > a.revision, "%s %s: resourceVersion %s after %d", kind, m.Name, m.ResourceVersion, a.revision)
	a.revision = revision
	key := kind + " " + m.Namespace + "/" + m.Name
	switch there, taken := a.names[key]; {
	case t == sim.Added:
		a.require(!taken, "%s is added and there already", key)
		a.require(a.jobs[m.UID] == nil && a.pods[m.UID] == nil, "%s: the UID %s is not new", key, m.UID)
		a.names[key] = m.UID
	default:
		a.require(taken && there == m.UID, "%s: %s of %s, while there is %q", key, t, m.UID, there)
	}
	if t == sim.Deleted {
		// A Deleted event can still list finalizers, because it shows the object as it was before the
		// write that removed the last finalizer.
		held := len(m.Finalizers) > 0 && (m.DeletionTimestamp == nil || *m.DeletionGracePeriodSeconds > 0)
		a.require(!held, "%s is removed with finalizers %q", key, m.Finalizers)
		delete(a.names, key)
	}
}

// checkPod checks the invariants for one revision of a pod, and updates the pod's podStory.
func (a *audit) checkPod(t sim.WatchType, p *pod.Pod) {
	story := a.pods[p.UID]
	if story == nil {
		a.pods[p.UID] = &podStory{now: p}
		a.require(p.Status.Phase == pod.Pending, "pod %s begins as %q", p.Name, p.Status.Phase)
		if p.GenerateName == "bare-" {
			a.given, a.pods[p.UID].astray = true, true
			if ref := p.ControllerOf(); ref != nil {
				a.jobs[ref.UID].given = true
			}
		}
		return
	}
	old := story.now
	if t == sim.Deleted { // the finalizers have been removed, although the event still shows them
		last := *p
		last.Finalizers = nil
		if ref := p.ControllerOf(); ref != nil && a.isAstray(p) { // ReleasePod (upstream) removes the owner along with the finalizer
			last.OwnerReferences = slices.DeleteFunc(slices.Clone(last.OwnerReferences), func(r jobsim.OwnerReference) bool { return r.UID == ref.UID })
			story.astray = true
		}
		p = &last
	}
	if ref := p.ControllerOf(); ref != nil && old.ControllerOf() == nil && a.jobs[ref.UID] != nil {
		a.jobs[ref.UID].adopted, story.account = true, "" // the adopting Job may count the pod again
	}
	a.require(t != sim.Modified || !reflect.DeepEqual(withoutRevision(p), withoutRevision(old)), "pod %s: a revision without a change", p.Name)
	a.requireSameIdentity("pod", &old.ObjectMeta, &p.ObjectMeta)
	a.require(!old.IsTerminal() || old.Status.Phase == p.Status.Phase, "pod %s leaves %s for %s", p.Name, old.Status.Phase, p.Status.Phase)
	// A pod can go back to Pending when its init containers run again after a reboot (upstream: getPhase).
	// Unless the pod has restartPolicy Always, the kubelet reports this only after an init container has
	// failed (upstream: checkContainerStateTransition).
	runsAgain := func(c pod.ContainerStatus) bool { return c.RestartCount > 1 && c.State.Running != nil && !c.Ready }
	begins := p.Spec.RestartPolicy == pod.RestartAlways && len(p.Spec.InitContainers) > 0 ||
		slices.ContainsFunc(p.Status.InitContainerStatuses, runsAgain)
	a.require(old.Status.Phase != pod.Running || p.Status.Phase != pod.Pending || begins, "pod %s goes back to Pending", p.Name)
	a.require(old.Spec.NodeName == "" || old.Spec.NodeName == p.Spec.NodeName, "pod %s moves from %q to %q", p.Name, old.Spec.NodeName, p.Spec.NodeName)
	for _, lists := range [][2][]pod.ContainerStatus{
		{old.Status.ContainerStatuses, p.Status.ContainerStatuses}, {old.Status.InitContainerStatuses, p.Status.InitContainerStatuses},
	} {
		rejected := strings.HasPrefix(p.Status.Message, "Pod was rejected: ") // a restarted kubelet did not admit the pod
		a.require(len(lists[0]) <= len(lists[1]) || rejected, "pod %s loses container statuses", p.Name)
		for i := range min(len(lists[0]), len(lists[1])) {
			a.require(lists[0][i].RestartCount <= lists[1][i].RestartCount, "pod %s: restartCount goes back", p.Name)
		}
	}
	if old.DeletionTimestamp == nil {
		story.deleted = a.moment
	}
	a.noteReturn(old, p)
	a.noteRelease(old, p)
	a.noteOrphan(old, p)
	story.astray = story.astray || a.isAstray(p)
	story.now, story.gone = p, t == sim.Deleted
	for _, ref := range p.OwnerReferences {
		owner := a.jobs[ref.UID]
		a.require(owner != nil, "pod %s belongs to %s, which never was", p.Name, ref.UID)
	}
}

// isAstray reports whether the selector of the pod's Job does not match the pod.
func (a *audit) isAstray(p *pod.Pod) bool {
	ref := p.ControllerOf()
	return ref != nil && a.jobs[ref.UID] != nil && !a.jobs[ref.UID].now.Spec.Selector.Matches(p.Labels)
}

func withoutRevision(p *pod.Pod) *pod.Pod {
	q := *p
	q.ResourceVersion = ""
	return &q
}

func (a *audit) requireSameIdentity(kind string, old, m *jobsim.ObjectMeta) {
	a.require(old.CreationTimestamp.Equal(m.CreationTimestamp), "%s %s: creationTimestamp changes", kind, m.Name)
	a.require(old.Generation <= m.Generation, "%s %s: generation goes back", kind, m.Name)
	a.require(old.DeletionTimestamp == nil || m.DeletionTimestamp != nil, "%s %s: a deletion is taken back", kind, m.Name)
	if old.DeletionTimestamp != nil && m.DeletionTimestamp != nil {
		a.require(*m.DeletionGracePeriodSeconds <= *old.DeletionGracePeriodSeconds, "%s %s: the grace period grows", kind, m.Name)
	}
}

// noteReturn records that a Job has added the tracking finalizer back to a pod. This happens if the
// controller's cache does not show yet that the Job has adopted the pod. The Job may then count the pod
// again.
func (a *audit) noteReturn(old, p *pod.Pod) {
	ref, story := old.ControllerOf(), a.pods[p.UID]
	if !a.inconsistent || ref == nil || old.HasFinalizer(job.TrackingFinalizer) || !p.HasFinalizer(job.TrackingFinalizer) {
		return
	}
	story.account = ""
	if owner := a.jobs[ref.UID]; owner.counted[p.UID] {
		delete(owner.counted, p.UID)
		owner.recounted++
	}
}

// noteRelease records that a Job has removed the tracking finalizer from a pod, and how the Job must count the pod.
//
// In general, a pod that has ended counts according to its phase, and a terminating pod counts as failed. With
// podReplacementPolicy Failed, a terminating pod counts as failed only if the Job is failing. A pod is not
// counted if it was deleted as surplus or after the Job's success, or if it no longer belongs to the Job.
func (a *audit) noteRelease(old, p *pod.Pod) {
	ref := old.ControllerOf()
	if ref == nil || !old.HasFinalizer(job.TrackingFinalizer) || p.HasFinalizer(job.TrackingFinalizer) {
		return
	}
	if now := p.ControllerOf(); now == nil || now.UID != ref.UID {
		return // its labels no longer match the selector (upstream: ReleasePod)
	}
	owner, story := a.jobs[ref.UID], a.pods[p.UID]
	a.require(story.account == "", "pod %s is let go of twice, first as %s", p.Name, story.account)
	if owner == nil || owner.gone || owner.now.Status.Finished() {
		story.account = accountWithdrawn
		return
	}
	if a.late {
		a.noteLateRelease(owner, p)
		return
	}
	story.account = a.accountOf(owner.now, p)
	switch story.account {
	case accountSucceeded:
		owner.succeeded++
	case accountFailed:
		owner.failed++
	}
}

// noteOrphan handles a pod that is orphaned by its Job's deletion while it is in uncountedTerminatedPods.
// A controller whose sync was interrupted still counts such a pod later, with the listed result (upstream:
// cleanUncountedPodsWithoutFinalizers).
func (a *audit) noteOrphan(old, p *pod.Pod) {
	ref := old.ControllerOf()
	if ref == nil || p.ControllerOf() != nil || !p.HasFinalizer(job.TrackingFinalizer) {
		return
	}
	owner := a.jobs[ref.UID]
	if owner == nil || owner.now.Status.UncountedTerminatedPods == nil {
		return
	}
	owner.succeeded += int32(len(only(owner.now.Status.UncountedTerminatedPods.Succeeded, p.UID)))
	owner.failed += int32(len(only(owner.now.Status.UncountedTerminatedPods.Failed, p.UID)))
}

// only returns the elements of list that equal uid.
func only(list []jobsim.UID, uid jobsim.UID) []jobsim.UID {
	return slices.DeleteFunc(slices.Clone(list), func(other jobsim.UID) bool { return other != uid })
}

// accountOf returns how the unfinished Job j must count p when it removes p's tracking finalizer.
func (a *audit) accountOf(j *job.Job, p *pod.Pod) account {
	waits := j.Spec.PodReplacementPolicy != nil && *j.Spec.PodReplacementPolicy == job.ReplaceFailed
	switch {
	case isIndexed(j) && !isIndexOf(j, p):
		return accountWithdrawn // the pod has no valid completion index
	case p.Status.Phase == pod.Succeeded:
		return accountSucceeded
	case ignores(j, p):
		return accountIgnored
	case p.Status.Phase == pod.Failed,
		p.DeletionTimestamp != nil && !waits && !a.deletedAfterSuccess(j, p),
		j.Status.IsTrue(job.FailureTarget):
		return accountFailed
	}
	a.pods[p.UID].leaving = j.DeletionTimestamp == nil
	return accountWithdrawn
}

// checkAccounts checks that the audit knows how each pod of a Job was counted, unless the pod is still
// active or terminating.
func (a *audit) checkAccounts() {
	for _, uid := range slices.Sorted(maps.Keys(a.pods)) {
		p := a.pods[uid]
		ref := p.now.ControllerOf()
		if ref == nil || p.now.GenerateName == "bare-" {
			continue // the pod is an orphan, or a user created it
		}
		// The last failed pod of an index keeps its finalizer until it is replaced or the Job finishes,
		// because the back-off delay is computed from that pod (upstream:
		// getPodsWithDelayedDeletionPerIndex).
		owner := a.jobs[ref.UID]
		kept := owner != nil && owner.now.Spec.BackoffLimitPerIndex != nil && !owner.now.Status.Finished()
		open := !p.gone && (p.now.IsActive() || p.now.IsTerminating() || kept)
		a.require(p.account != "" || open, "pod %s (%s, gone %t) is in no account", p.now.Name, p.now.Status.Phase, p.gone)
	}
}

// isIndexOf reports whether the pod has a completion index that is below the Job's completions.
func isIndexOf(j *job.Job, p *pod.Pod) bool {
	index := job.CompletionIndex(p)
	return index >= 0 && index < int(*j.Spec.Completions)
}

// ignores reports whether the first rule of the Job's podFailurePolicy that
// matches the pod ignores its failure.
func ignores(j *job.Job, p *pod.Pod) bool {
	if j.Spec.PodFailurePolicy == nil {
		return false
	}
	for _, rule := range j.Spec.PodFailurePolicy.Rules {
		matches := false
		if rule.OnExitCodes == nil {
			c := p.Status.Condition(rule.OnPodConditions[0].Type)
			matches = c != nil && c.Status == rule.OnPodConditions[0].Status
		} else {
			for _, c := range slices.Concat(p.Status.ContainerStatuses, p.Status.InitContainerStatuses) {
				end := c.State.Terminated
				listed := end != nil && slices.Contains(rule.OnExitCodes.Values, end.ExitCode)
				matches = matches || end != nil && end.ExitCode != 0 && listed == (rule.OnExitCodes.Operator == job.ExitCodesIn)
			}
		}
		if matches {
			return rule.Action == job.ActionIgnore
		}
	}
	return false
}

// noteLateRelease does the work of noteRelease for a controller that may have a stale view of the pod. The
// pod counts with the result under which it is listed in uncountedTerminatedPods.
//
// A pod that has ended can be missing from that list. The controller may have thought that it was still
// running and deleted it in the same sync, or the Job may be terminating. The controller may also have
// mistaken an adopted pod for an orphan (upstream: handleSingleOrphanPod).
func (a *audit) noteLateRelease(owner *jobStory, p *pod.Pod) {
	u := owner.now.Status.UncountedTerminatedPods
	switch {
	case u != nil && slices.Contains(u.Succeeded, p.UID):
		owner.succeeded++
		if p.DeletionTimestamp != nil {
			owner.deletedFirst++
		}
	case u != nil && slices.Contains(u.Failed, p.UID):
		owner.failed++
	case isIndexed(owner.now) && (!isIndexOf(owner.now, p) || a.indexes(owner.now.Status.CompletedIndexes).Contains(job.CompletionIndex(p))):
		// The pod has no valid completion index, or its index is already counted as completed.
	case ignores(owner.now, p):
	case p.IsTerminal() && owner.adopted:
		a.pods[p.UID].early = true
		return
	case p.IsTerminal() && owner.now.DeletionTimestamp == nil:
		a.pods[p.UID].lost = true
	}
	a.pods[p.UID].early = false
}

// noteEarly updates the expected counters if the Job counts a pod whose finalizer it removed too early.
// See podStory.early.
func (a *audit) noteEarly(owner *jobStory, uid jobsim.UID) {
	p := a.pods[uid]
	switch {
	case p == nil || !p.early:
		return
	case p.now.Status.Phase == pod.Succeeded:
		owner.succeeded++
	default:
		owner.failed++
	}
	p.early = false
}

// deletedAfterSuccess reports whether the current sync deleted the pod because the Job has succeeded. Such
// a pod is not counted, because the sync still sees the pod as it was before the deletion (upstream:
// deleteActivePods and trackJobStatusAndRemoveFinalizers see the same pods). A pod that was deleted before
// the sync counts as failed.
func (a *audit) deletedAfterSuccess(j *job.Job, p *pod.Pod) bool {
	u := j.Status.UncountedTerminatedPods
	return j.Status.IsTrue(job.SuccessCriteriaMet) && a.pods[p.UID].deleted == a.moment &&
		(u == nil || !slices.Contains(u.Failed, p.UID))
}

// noteWanted records the largest parallelism and completions that the Job has had so far.
func (s *jobStory) noteWanted(j *job.Job) {
	s.most = max(s.most, *j.Spec.Parallelism)
	if j.Spec.Completions != nil {
		s.mostCompletions = max(s.mostCompletions, *j.Spec.Completions)
	}
}

// checkJob checks the invariants for one revision of a Job, and updates the Job's jobStory.
func (a *audit) checkJob(t sim.WatchType, j *job.Job) {
	s := &j.Status
	a.checkCounts(j)
	story := a.jobs[j.UID]
	if story == nil {
		a.jobs[j.UID] = &jobStory{now: j, counted: map[jobsim.UID]bool{}}
		a.jobs[j.UID].noteWanted(j)
		a.require(reflect.DeepEqual(*s, job.Status{}), "job %s begins with a status", j.Name)
		return
	}
	old := &story.now.Status
	story.noteWanted(j)
	if !reflect.DeepEqual(old, s) {
		errs := job.ValidateStatusUpdate(j, story.now)
		a.require(len(errs) == 0, "job %s: the API server would refuse the status: %v", j.Name, errs)
	}
	a.checkListed(story, j)
	a.requireSameIdentity("job", &story.now.ObjectMeta, &j.ObjectMeta)
	story.resized = story.resized || !reflect.DeepEqual(story.now.Spec.Completions, j.Spec.Completions)
	a.require((old.Succeeded <= s.Succeeded || story.resized) && old.Failed <= s.Failed, "job %s: the counters go back: %+v, %+v", j.Name, old, s)
	if isIndexed(j) {
		a.checkIndexes(story, j)
	}
	if old.Finished() {
		a.require(reflect.DeepEqual(old, s), "job %s: the status changes after the end", j.Name)
	} else if s.Finished() {
		a.checkEnd(story, j)
	}
	for _, c := range old.Conditions {
		a.require(s.IsTrue(c.Type) || c.Type == job.Suspended || c.Status != jobsim.ConditionTrue, "job %s: %s is taken back", j.Name, c.Type)
	}
	if t == sim.Deleted && !a.late {
		a.checkRemoval(story.now)
	}
	story.now, story.gone = j, t == sim.Deleted
	if !story.gone && !s.Finished() && !a.inconsistent {
		u := s.UncountedTerminatedPods
		if u == nil {
			u = &job.UncountedTerminatedPods{}
		}
		a.require(isIndexed(j) || s.Succeeded <= story.succeeded && story.succeeded <= s.Succeeded+int32(len(u.Succeeded)),
			"job %s: %d pods were let go of as succeeded, counted %d, to be counted %d", j.Name, story.succeeded, s.Succeeded, len(u.Succeeded))
		a.require(s.Failed <= story.failed && story.failed <= s.Failed+int32(len(u.Failed)),
			"job %s: %d pods were let go of as failed, counted %d, to be counted %d", j.Name, story.failed, s.Failed, len(u.Failed))
	}
}

func isIndexed(j *job.Job) bool { return *j.Spec.CompletionMode == job.Indexed }

// indexes parses completedIndexes or failedIndexes, and checks that the string is in canonical form.
func (a *audit) indexes(text string) job.Indexes {
	x, err := job.ParseIndexes(text)
	a.require(err == nil && x.String() == text, "%q is no list of indexes: %v", text, err)
	return x
}

// checkIndexes checks that completedIndexes and failedIndexes do not overlap, and that neither loses an
// index unless spec.completions has changed. It also checks that status.succeeded equals the number of
// completed indexes.
func (a *audit) checkIndexes(story *jobStory, j *job.Job) {
	s, old := &j.Status, &story.now.Status
	completed, before := a.indexes(s.CompletedIndexes), a.indexes(old.CompletedIndexes)
	a.require(int(s.Succeeded) == completed.Count(), "job %s: %d succeeded, completed %s", j.Name, s.Succeeded, completed)
	a.require(story.resized || completed.Union(before).Equal(completed), "job %s: completed %s, and %s before", j.Name, completed, before)
	if s.FailedIndexes == nil {
		a.require(old.FailedIndexes == nil, "job %s: the list of failed indexes is gone", j.Name)
		return
	}
	failed := a.indexes(*s.FailedIndexes)
	a.require(failed.Union(completed).Count() == failed.Count()+completed.Count(), "job %s: completed %s, failed %s", j.Name, completed, failed)
	if old.FailedIndexes != nil {
		before := a.indexes(*old.FailedIndexes)
		a.require(story.resized || failed.Union(before).Equal(failed), "job %s: failed %s, and %s before", j.Name, failed, before)
	}
}

// checkListed checks that each pod appears in uncountedTerminatedPods before it is counted, and does not
// appear there again afterwards.
func (a *audit) checkListed(story *jobStory, j *job.Job) {
	before, now := listed(story.now), listed(j)
	for _, uid := range now {
		a.require(!story.counted[uid], "job %s: pod %s is counted already and listed again", j.Name, uid)
	}
	for _, uid := range before {
		if !slices.Contains(now, uid) {
			story.counted[uid] = true
			a.noteEarly(story, uid)
		}
	}
	s := &j.Status
	counted := int(s.Succeeded + s.Failed)
	if isIndexed(j) { // an Indexed Job counts its successes through completedIndexes instead
		counted = int(s.Failed)
	}
	a.require(counted == len(story.counted)+story.recounted, "job %s: %d succeeded and %d failed, and %d pods were counted",
		j.Name, s.Succeeded, s.Failed, len(story.counted))
}

// listed returns the UIDs in the Job's status.uncountedTerminatedPods.
func listed(j *job.Job) []jobsim.UID {
	u := j.Status.UncountedTerminatedPods
	if u == nil {
		return nil
	}
	return slices.Concat(u.Succeeded, u.Failed)
}

// checkCounts checks that the counters and conditions in a Job's status are consistent, as the API server requires.
func (a *audit) checkCounts(j *job.Job) {
	s := &j.Status
	var ready, terminating int32
	if s.Ready != nil {
		ready = *s.Ready
	}
	if s.Terminating != nil {
		terminating = *s.Terminating
	}
	a.require(s.Active >= 0 && ready >= 0 && terminating >= 0 && ready <= s.Active,
		"job %s: active %d, ready %d, terminating %d", j.Name, s.Active, ready, terminating)
	if u := s.UncountedTerminatedPods; u != nil {
		seen := map[jobsim.UID]bool{}
		for _, uid := range slices.Concat(u.Succeeded, u.Failed) {
			a.require(!seen[uid], "job %s: pod %s is listed twice as uncounted", j.Name, uid)
			seen[uid] = true
		}
	}
	types := map[job.ConditionType]bool{}
	for _, c := range s.Conditions {
		a.require(!types[c.Type], "job %s has two conditions %s", j.Name, c.Type)
		types[c.Type] = true
	}
	a.require(!types[job.FailureTarget] || !types[job.SuccessCriteriaMet], "job %s is to fail and to succeed", j.Name)
	a.require((s.CompletionTime != nil) == s.IsTrue(job.Complete), "job %s: completionTime without Complete, or the other way round", j.Name)
}

// checkEnd checks a Job that has just become Complete or Failed. The Job must have no active, terminating
// or uncounted pods. It must already have had SuccessCriteriaMet or FailureTarget, with the same reason.
func (a *audit) checkEnd(story *jobStory, j *job.Job) {
	s := &j.Status
	a.require(s.Active == 0 && *s.Ready == 0 && *s.Terminating == 0, "job %s ends with active %d, ready %d, terminating %d", j.Name, s.Active, *s.Ready, *s.Terminating)
	a.require(len(s.UncountedTerminatedPods.Succeeded)+len(s.UncountedTerminatedPods.Failed) == 0, "job %s ends with uncounted pods", j.Name)
	a.require(a.inconsistent || (isIndexed(j) || s.Succeeded == story.succeeded) && s.Failed == story.failed, "job %s ends with %d succeeded and %d failed; it let go of %d and %d",
		j.Name, s.Succeeded, s.Failed, story.succeeded, story.failed)
	announced, end := s.Condition(job.FailureTarget), s.Condition(job.Failed)
	if s.IsTrue(job.Complete) {
		announced, end = s.Condition(job.SuccessCriteriaMet), s.Condition(job.Complete)
	}
	a.require(!s.IsTrue(job.Complete) || !s.IsTrue(job.Failed), "job %s is Complete and Failed", j.Name)
	a.require(announced != nil && story.now.Status.Condition(announced.Type) != nil, "job %s ends without announcement", j.Name)
	a.require(announced == nil || announced.Reason == end.Reason && announced.Message == end.Message, "job %s ends for another reason than announced", j.Name)
	a.require(s.Conditions[len(s.Conditions)-1].Type == end.Type, "job %s: %s is not the last condition", j.Name, end.Type)
}

// checkRemoval checks that a Job is not removed too early. With foreground deletion, the pods that block
// it must be gone. With orphan deletion, no pod may still name it as an owner.
//
// The exception is a Job that is deleted again with background propagation. It is removed at once,
// although its last revision still shows the finalizer of the first deletion.
func (a *audit) checkRemoval(last *job.Job) {
	if a.doing == deletionOf(last.Name, jobsim.PropagateBackground) {
		return
	}
	orphans, foreground := last.HasFinalizer("orphan"), last.HasFinalizer("foregroundDeletion")
	for _, p := range a.pods {
		for _, r := range p.now.OwnerReferences {
			blocks := r.BlockOwnerDeletion != nil && *r.BlockOwnerDeletion
			a.require(p.gone || r.UID != last.UID || !orphans && !(foreground && blocks),
				"job %s (%q) is gone before its pod %s", last.Name, last.Finalizers, p.now.Name)
		}
	}
}

// endOfMoment checks the invariants that hold once the controllers have handled all events of one instant.
func (a *audit) endOfMoment() {
	if !a.late {
		a.checkHeld()
	}
	for _, uid := range slices.Sorted(maps.Keys(a.pods)) {
		p := a.pods[uid]
		a.require(!p.lost || p.gone || p.now.DeletionTimestamp != nil, "pod %s had ended, and is not counted", p.now.Name)
		a.require(!p.leaving || p.gone || p.now.DeletionTimestamp != nil, "pod %s is withdrawn, and runs on", p.now.Name)
		p.lost, p.leaving = false, false
	}
	for _, uid := range slices.Sorted(maps.Keys(a.jobs)) {
		j := a.jobs[uid]
		switch {
		case j.gone || j.given || j.now.DeletionTimestamp != nil || a.limited:
		case a.late:
			a.checkLateParallelism(j)
		default:
			a.checkParallelism(j.now)
		}
	}
}

// checkHeld checks that each pod with the tracking finalizer belongs to an unfinished Job, which will
// count it. The exception is a pod that the selector did not find when the Job finished or was deleted.
// Such a pod keeps the finalizer until it is deleted (upstream: syncOrphanPodsBySelector, updatePod).
func (a *audit) checkHeld() {
	for _, uid := range slices.Sorted(maps.Keys(a.pods)) {
		p := a.pods[uid]
		if p.gone || !p.now.HasFinalizer(job.TrackingFinalizer) {
			continue
		}
		ref := p.now.ControllerOf()
		if ref != nil && p.astray && p.now.DeletionTimestamp == nil {
			continue
		}
		held := ref != nil && a.jobs[ref.UID] != nil && !a.jobs[ref.UID].gone && !a.jobs[ref.UID].now.Status.Finished()
		a.require(held, "pod %s is held by a Job that will not count it", p.now.Name)
	}
}

// checkLateParallelism is the weaker form of checkParallelism for a lagging controller. The active pods
// must not exceed the largest parallelism that the Job has had. The active and succeeded pods together
// must not exceed its largest completions.
//
// The completions check leaves out pods that succeeded while terminating, since they may already have been
// replaced. That check is skipped if the cache can be older than the controller's own writes. Such a cache can
// show that a pod has lost its finalizer before it shows that the Job has counted the pod.
func (a *audit) checkLateParallelism(j *jobStory) {
	if j.adopted {
		return
	}
	var active, succeeded int32
	for _, p := range a.pods {
		if ref := p.now.ControllerOf(); p.gone || ref == nil || ref.UID != j.now.UID {
			continue
		}
		switch {
		case p.now.IsActive():
			active++
		case p.now.Status.Phase == pod.Succeeded && p.now.HasFinalizer(job.TrackingFinalizer) && p.now.DeletionTimestamp == nil:
			succeeded++ // the pod is not in j.succeeded yet
		}
	}
	succeeded += j.succeeded - j.deletedFirst
	a.require(active <= j.most, "job %s: %d active pods, parallelism never more than %d", j.now.Name, active, j.most)
	forgotten := isIndexed(j.now) && j.resized // lowering completions discards the successes of higher indexes
	if j.now.Spec.Completions != nil && active > 0 && !a.inconsistent && !forgotten {
		a.require(active+succeeded <= j.mostCompletions, "job %s: %d active pods and %d succeeded, completions never more than %d",
			j.now.Name, active, succeeded, j.mostCompletions)
	}
}

// checkParallelism checks that a Job has no more active pods than its spec allows. The exception is a work
// queue Job (completions is unset), which keeps its active pods once a pod has succeeded.
func (a *audit) checkParallelism(j *job.Job) {
	s := &j.Spec
	var active int32
	var uncounted []*pod.Pod // succeeded pods that still have the tracking finalizer
	for _, p := range a.pods {
		if ref := p.now.ControllerOf(); p.gone || ref == nil || ref.UID != j.UID {
			continue
		}
		if p.now.IsActive() {
			active++
		}
		// A terminating pod can still succeed after the Job has adopted another pod in its place. Leave
		// that success out, or the Job would seem to exceed its completions.
		lateSuccess := a.jobs[j.UID].adopted && p.now.DeletionTimestamp != nil
		if p.now.Status.Phase == pod.Succeeded && p.now.HasFinalizer(job.TrackingFinalizer) && !lateSuccess {
			uncounted = append(uncounted, p.now)
		}
	}
	succeeded := a.successes(j, uncounted)
	switch {
	case j.Status.Finished() || j.Status.IsTrue(job.FailureTarget) || j.Status.IsTrue(job.SuccessCriteriaMet) || s.Suspend != nil && *s.Suspend:
		a.require(active == 0, "job %s is over or suspended, with %d active pods", j.Name, active)
	case s.Completions == nil && succeeded > 0:
	default:
		a.require(active <= *s.Parallelism, "job %s: %d active pods, parallelism %d", j.Name, active, *s.Parallelism)
		if s.Completions != nil && active > 0 {
			a.require(active+succeeded <= *s.Completions, "job %s: %d active pods and %d succeeded, completions %d", j.Name, active, succeeded, *s.Completions)
		}
	}
}

// successes returns the number of succeeded pods of a Job, including the uncounted pods. For an Indexed
// Job, it returns the number of succeeded indexes below spec.completions. Lowering completions discards
// the higher indexes, and they run again if completions is raised.
func (a *audit) successes(j *job.Job, uncounted []*pod.Pod) int32 {
	if !isIndexed(j) {
		return a.jobs[j.UID].succeeded + int32(len(uncounted))
	}
	done := a.indexes(j.Status.CompletedIndexes)
	for _, p := range uncounted {
		if isIndexOf(j, p) {
			done = done.Add(job.CompletionIndex(p))
		}
	}
	var n int32
	for index := range int(*j.Spec.Completions) {
		if done.Contains(index) {
			n++
		}
	}
	return n
}

// finish runs the final checks, and compares the stored objects with the last revisions that the watcher received.
func (a *audit) finish(c *sim.Cluster) {
	a.endOfMoment()
	if a.guard != nil {
		a.guard.Compare()
	}
	a.checkHeld()
	if !a.late {
		a.checkAccounts()
	}
	stored := map[jobsim.UID]any{}
	for _, j := range c.Jobs("") {
		stored[j.UID] = j
	}
	for _, p := range c.Pods("") {
		stored[p.UID] = p
		for _, ref := range p.OwnerReferences {
			a.require(!a.jobs[ref.UID].gone, "pod %s outlives its Job %s", p.Name, ref.Name)
		}
	}
	for uid, j := range a.jobs {
		a.compare(uid, j.gone, j.now, stored)
	}
	for uid, p := range a.pods {
		a.compare(uid, p.gone, p.now, stored)
	}
	a.require(len(stored) == 0, "%d objects in the store of which the watcher received no event", len(stored))
}

// isStranded reports whether a reboot has left one of the Job's pods unable to finish. The kubelet starts no
// more containers in a pod with restartPolicy Never that has lost its sandbox (upstream: computePodActions).
// Such a pod is stuck if it has a sidecar, or if a restart rule calls for restarting one of its containers.
func isStranded(c *sim.Cluster, j *job.Job) bool {
	return slices.ContainsFunc(c.Pods(j.Namespace), func(p *pod.Pod) bool {
		ref, sandbox := p.ControllerOf(), p.Status.Condition(pod.ReadyToStartContainers)
		return ref != nil && ref.UID == j.UID && !p.IsTerminal() && p.Spec.RestartPolicy == pod.RestartNever &&
			(slices.ContainsFunc(p.Spec.InitContainers, func(one pod.Container) bool { return one.IsSidecar() }) || isToRestart(p)) &&
			sandbox != nil && sandbox.Status == jobsim.ConditionFalse
	})
}

// isToRestart reports whether one of the pod's containers has exited with a code that calls for a restart.
func isToRestart(p *pod.Pod) bool {
	for i := range len(p.Spec.InitContainers) + len(p.Spec.Containers) {
		c := p.Spec.Container(i)
		for status := range p.Status.AllContainers() {
			if end := status.State.Terminated; status.Name == c.Name && end != nil && p.Spec.ContainerShouldRestart(c, end.ExitCode) {
				return true
			}
		}
	}
	return false
}

// checkProgress checks that every Job that is able to run has finished, and that every finished Job with a
// TTL has been deleted. Call it long after the last disruption, and only if the workload lets pods finish.
func (a *audit) checkProgress(c *sim.Cluster) {
	for _, uid := range slices.Sorted(maps.Keys(a.jobs)) {
		j := a.jobs[uid]
		s := &j.now.Spec
		mayRun := !j.gone && !*s.Suspend && *s.Parallelism > 0 && j.now.DeletionTimestamp == nil && !mayIgnore(s) && !isRefused(c, j.now) && !isStranded(c, j.now)
		a.require(!mayRun || j.now.Status.Finished(), "job %s does not end: %+v", j.now.Name, j.now.Status)
		expires := s.TTLSecondsAfterFinished != nil && j.now.Status.Finished()
		a.require(!expires || j.gone || j.now.DeletionTimestamp != nil, "job %s outlives its time to live: %+v", j.now.Name, j.now.Status)
	}
}

// These are the validation errors that a simulated component is allowed to get for a status update.
//
// The real Job controller gets the first two as well. An index can both fail and succeed, if a terminating
// pod succeeds after its replacement was also deleted (upstream: calculateFailedIndexes). A suspended Job
// cannot finish, because it has no start time (upstream: syncJob).
//
// The third occurs if a terminated container runs again after a reboot. A real kubelet detects this itself
// and does not send the update (upstream: checkContainerStateTransition).
const (
	overlappingIndexes = "failedIndexes and completedIndexes overlap"
	endsSuspended      = "startTime is required for finished job"
	runsAgain          = "may not be transitioned to non-terminated state"
)

// checkRefusal is called when the API server rejects a status. It checks that each error is one of the
// three allowed errors above.
func (a *audit) checkRefusal(o jobsim.Object, errs []*jobsim.FieldError) {
	if a.doing != "" {
		return // a user's action caused the update, not a component
	}
	for _, err := range errs {
		isKnown := strings.Contains(err.Detail, overlappingIndexes) || err.Detail == endsSuspended || err.Detail == runsAgain
		a.require(isKnown, "%s: the status is refused: %v", o.GetObjectMeta().Name, err)
	}
}

// isRefused reports whether the API server has rejected the Job's status because failedIndexes and
// completedIndexes overlap. The controller's retries fail in the same way.
func isRefused(c *sim.Cluster, j *job.Job) bool {
	return slices.ContainsFunc(c.WhyJob(j.Namespace, j.Name), func(e sim.Explanation) bool {
		return slices.ContainsFunc(e.Reasons, func(r jobsim.Reason) bool { // a repeated reason is logged only once
			return r.Rule().Name == "status validation" && strings.Contains(r.String(), overlappingIndexes)
		})
	})
}

// mayGoOn reports whether an unfinished Job may keep replacing failed pods forever.
func (a *audit) mayGoOn() bool {
	for _, j := range a.jobs {
		if !j.gone && !j.now.Status.Finished() && mayIgnore(&j.now.Spec) {
			return true
		}
	}
	return false
}

// mayIgnore reports whether the podFailurePolicy has an Ignore rule. If every failure matches that rule,
// the Job replaces its pods forever, with a back-off of up to ten minutes.
func mayIgnore(s *job.Spec) bool {
	return s.PodFailurePolicy != nil && slices.ContainsFunc(s.PodFailurePolicy.Rules, func(r job.PodFailurePolicyRule) bool {
		return r.Action == job.ActionIgnore
	})
}

func (a *audit) compare(uid jobsim.UID, gone bool, received any, stored map[jobsim.UID]any) {
	object, there := stored[uid]
	delete(stored, uid)
	if gone || !there {
		a.require(gone != there, "%s: gone %t, stored %t", uid, gone, there)
		return
	}
	want, _ := json.Marshal(received)
	got, _ := json.Marshal(object)
	a.require(string(want) == string(got), "the watcher received\n%s\nand stored is\n%s", want, got)
}
