package sim_test

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// adoptsWeb gives a Job the manual selector app=web, which matches the pods that labelledPod returns.
func adoptsWeb(j *job.Job) {
	labels := labelledPod(0).Labels
	j.Spec.Selector, j.Spec.ManualSelector, j.Spec.Template.Labels = &jobsim.LabelSelector{MatchLabels: labels}, new(true), labels
}

// notFoundFor returns an Intercept function. It fails the Job controller's pod requests with NotFound if they use
// the given verb.
func notFoundFor(verb sim.Verb) func(sim.Call, func() error) error {
	return func(call sim.Call, _ func() error) error {
		if call.Component == sim.ComponentJobController && call.Verb == verb && call.Kind == pod.Kind {
			return &sim.APIError{Reason: "NotFound", Message: "not found"}
		}
		return nil
	}
}

func withoutLabels(o jobsim.Object) { o.GetObjectMeta().Labels = nil }

// Editing activeDeadlineSeconds queues a sync for the time of the new deadline (upstream: updateJob). The deadline is
// therefore enforced on time, even while the Job's syncs are failing and their next retry is after the deadline.
func TestAnEditedDeadlineWhileSyncsFail(t *testing.T) {
	c := newCluster(t, sim.Config{Workload: workload.Hang(), Faults: []sim.Fault{{Verb: sim.VerbPatch, Kind: pod.Kind, Until: 10 * time.Second}}}, task("x", adoptsWeb))
	require.NoError(t, c.RunFor(5*time.Second))
	require.NoError(t, c.Create(labelledPod(0))) // adoption fails at 6, 7 and 9 s; the next retry would be at 13 s
	require.NoError(t, c.RunFor(4500*time.Millisecond))
	require.NoError(t, c.UpdateJob("default", "x", func(j *job.Job) { j.Spec.ActiveDeadlineSeconds = new(int64(10)) }))
	require.NoError(t, c.RunFor(500*time.Millisecond))
	assert.True(t, c.Job("default", "x").Status.IsTrue(job.FailureTarget))
}

// Before it adopts a pod, the controller reads the Job from the API server to check that the Job is not being
// deleted (upstream: RecheckDeletionTimestamp).
func TestAJobWhoseDeletionIsNotSeenYetAdoptsNothing(t *testing.T) {
	cfg := sim.Config{Workload: workload.Hang(), WatchLag: map[sim.Component]time.Duration{sim.ComponentJobController: 5 * time.Second}}
	c := newCluster(t, cfg, task("x", adoptsWeb, func(j *job.Job) { j.Finalizers = []string{"example.com/hold"} }))
	require.NoError(t, c.RunFor(time.Minute))
	require.NoError(t, c.Create(labelledPod(0)))
	require.NoError(t, c.RunFor(4*time.Second))
	require.NoError(t, c.DeleteJob("default", "x", jobsim.PropagateBackground))
	require.NoError(t, c.RunFor(time.Minute))
	stray := c.Pod("default", "bare-0")
	require.NotNil(t, stray, "it has gone with the Job")
	assert.Empty(t, stray.OwnerReferences)
}

func TestDeletingAPodThatIsGoneIsNoFailure(t *testing.T) {
	c := newCluster(t, sim.Config{Workload: workload.Hang(), Intercept: notFoundFor(sim.VerbDelete)}, task("x"))
	require.NoError(t, c.RunFor(time.Minute))
	require.NoError(t, c.UpdateJob("default", "x", func(j *job.Job) { j.Spec.Suspend = new(true) }))
	require.NoError(t, c.RunFor(0))
	var reasons []string
	for _, e := range c.EventsOn(job.Kind, "default", "x") {
		reasons = append(reasons, e.Reason)
	}
	assert.Equal(t, []string{"SuccessfulCreate", "Suspended"}, reasons, "neither SuccessfulDelete nor FailedDelete")
}

func TestOrphaningAPodThatIsGoneIsNoFailure(t *testing.T) {
	c := newCluster(t, sim.Config{Workload: workload.Hang(), Intercept: notFoundFor(sim.VerbPatch)}, task("x"))
	require.NoError(t, c.RunFor(time.Minute))
	require.NoError(t, c.Update(pod.Kind, "default", c.PodOf("default", "x", 1).Name, withoutLabels))
	require.NoError(t, c.RunFor(time.Second))
	assert.Len(t, c.Pods("default"), 2, "the same sync replaces it")
}

// A pod whose labels stop matching is orphaned, even if the Job has already counted it as succeeded
// (upstream: ClaimPods).
func TestACountedPodWithOtherLabelsIsOrphaned(t *testing.T) {
	c := newCluster(t, sim.Config{Workload: workload.Sequence(workload.Succeed(), workload.Hang())}, task("x", parallel(2, 1)))
	require.NoError(t, c.RunFor(time.Minute))
	counted := c.PodOf("default", "x", 1).Name
	require.NoError(t, c.Update(pod.Kind, "default", counted, withoutLabels))
	require.NoError(t, c.RunFor(time.Second))
	assert.Empty(t, c.Pod("default", counted).OwnerReferences)
}

// The work queue is keyed by name. A sync that was queued for a deleted Job therefore applies to a new Job with the
// same name, which is synced earlier than it would be otherwise.
func TestAJobMadeAnewIsSyncedWhenTheOldOneWasToBe(t *testing.T) {
	c := newCluster(t, sim.Config{Workload: workload.Outcome{After: 100 * time.Millisecond}}, task("x"))
	c.At(time.Millisecond, func(c *sim.Cluster) error { return c.DeleteJob("default", "x", jobsim.PropagateBackground) })
	c.At(500*time.Millisecond, func(c *sim.Cluster) error { return c.Create(task("x")) })
	var completed time.Duration
	c.Watch(func(e sim.WatchEvent) {
		if j, ok := e.Object.(*job.Job); ok && j.Status.IsTrue(job.Complete) && completed == 0 {
			completed = e.At
		}
	})
	require.NoError(t, c.Run())
	assert.Equal(t, time.Second, completed, "a second after the first pod of the old Job was created")
}

// The audit helper, which the property tests rely on, reports a status update that the API server rejects.
func TestARefusedStatusIsNoticed(t *testing.T) {
	c := newCluster(t, sim.Config{}, task("x"))
	a := newAudit(c)
	j := c.Job("default", "x")
	j.Status.Active = -1
	require.Error(t, c.UpdateStatus(j))
	require.NotEmpty(t, a.broken)
	assert.Contains(t, a.broken[0], "x: the status is refused: status.active: Invalid value: -1")
}

// A custom Reconciler may return nil pods, or pods that do not exist. The type haunted, below, returns both, and the
// Job still completes.
func TestADecisionMayNamePodsThatAreGone(t *testing.T) {
	c := newCluster(t, sim.Config{Reconciler: haunted{}}, task("x"))
	require.NoError(t, c.Run())
	assert.True(t, c.Job("default", "x").Status.IsTrue(job.Complete))
}

type haunted struct{ job.Controller }

var ghost = &pod.Pod{ObjectMeta: jobsim.ObjectMeta{Name: "ghost", Namespace: "default"}}

func (h haunted) Plan(o job.Observation) job.Plan {
	p := h.Controller.Plan(o)
	p.Adopt = append(p.Adopt, ghost, nil)
	p.Orphan = append(p.Orphan, ghost, nil)
	p.Delete = append(p.Delete, job.Deletion{Pod: ghost, Uncounted: true}, job.Deletion{})
	return p
}

func (h haunted) Settle(o job.Observation, p job.Plan, r job.Results) job.Outcome {
	p.Delete = p.Delete[:len(p.Delete)-2]
	out := h.Controller.Settle(o, p, r)
	out.Release = append(out.Release, ghost, nil)
	return out
}

// Deleting a pod just as its containers start supersedes the kubelet's pending sync of that pod. The pod worker must
// still run later syncs, for this pod and for its replacement.
func TestAnOvertakenLookDoesNotBlind(t *testing.T) {
	c := newCluster(t, sim.Config{Latency: sim.Latency{Start: 300 * time.Millisecond}}, task("x", func(j *job.Job) {
		containers := &j.Spec.Template.Spec.Containers
		*containers = append(*containers, pod.Container{Name: "second", Image: "busybox:1"})
	}))
	c.At(300*time.Millisecond, func(c *sim.Cluster) error { return c.DeletePod("default", c.Pods("")[0].Name, nil) })
	require.NoError(t, c.Run())
	assert.True(t, c.Job("default", "x").Status.IsTrue(job.Complete))
}

// With podReplacementPolicy Failed, a Job waits for a deleted pod to fail, even if the pod was never scheduled. The
// pod garbage collector marks the pod as Failed at 20 s.
func TestAnUnscheduledPodIsReplacedOnceItHasFailed(t *testing.T) {
	c := newCluster(t, sim.Config{Latency: sim.Latency{Schedule: 300 * time.Millisecond}}, task("x", func(j *job.Job) {
		j.Spec.PodReplacementPolicy = new(job.ReplaceFailed)
	}))
	c.At(time.Millisecond, func(c *sim.Cluster) error { return c.DeletePod("default", c.Pods("")[0].Name, nil) })
	require.NoError(t, c.RunFor(19*time.Second))
	assert.Equal(t, int32(1), *c.Job("default", "x").Status.Terminating)
	require.NoError(t, c.Run())
	s := c.Job("default", "x").Status
	assert.True(t, s.IsTrue(job.Complete))
	assert.Equal(t, int32(1), s.Failed)
}

// Lowering completions makes an Indexed Job forget the succeeded indexes that are now out of range. They do not
// count toward the remaining completions (upstream: calculateSucceededIndexes).
func TestASuccessBeyondCompletionsTakesNoPlace(t *testing.T) {
	c := newCluster(t, sim.Config{Workload: workload.PerIndex(map[int]workload.Workload{
		0: workload.Hang(), 1: workload.Succeed(),
	})}, task("x", func(j *job.Job) {
		j.Spec.CompletionMode, j.Spec.Completions, j.Spec.Parallelism = new(job.Indexed), new(int32(2)), new(int32(2))
	}))
	resize := func(n int32) {
		require.NoError(t, c.UpdateJob("default", "x", func(j *job.Job) { j.Spec.Completions, j.Spec.Parallelism = &n, new(n) }))
		require.NoError(t, c.RunFor(30*time.Second))
	}
	require.NoError(t, c.RunFor(30*time.Second))
	assert.Equal(t, "1", c.Job("default", "x").Status.CompletedIndexes)
	resize(1)
	status := c.Job("default", "x").Status
	assert.Empty(t, status.CompletedIndexes)
	assert.Equal(t, [2]int32{1, 0}, [2]int32{status.Active, status.Succeeded})
	resize(2)
	status = c.Job("default", "x").Status
	assert.Equal(t, "1", status.CompletedIndexes)
	assert.Len(t, c.Pods(""), 3, "index 1 has run again")
}

// The largest activeDeadlineSeconds overflows time.Duration and becomes negative, so the Job exceeds its deadline as
// soon as it starts (upstream: pastActiveDeadline).
func TestADeadlineBeyondCountingHasPassed(t *testing.T) {
	c := newCluster(t, sim.Config{}, task("x", func(j *job.Job) { j.Spec.ActiveDeadlineSeconds = new(int64(math.MaxInt64)) }))
	require.NoError(t, c.Run())
	failed := c.Job("default", "x").Status.Condition(job.Failed)
	require.NotNil(t, failed)
	assert.Equal(t, job.ReasonDeadlineExceeded, failed.Reason)
	why := c.WhyJob("default", "x")
	assert.Equal(t, "spec.activeDeadlineSeconds: a deadline of 9223372036854775807 seconds overflows in the controller, and becomes -1s: that deadline has passed", why[0].Reasons[0].String())
}
