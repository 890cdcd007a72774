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

// adoptsWeb makes a Job select the pods of labelledPod.
func adoptsWeb(j *job.Job) {
	labels := labelledPod(0).Labels
	j.Spec.Selector, j.Spec.ManualSelector, j.Spec.Template.Labels = &jobsim.LabelSelector{MatchLabels: labels}, new(true), labels
}

// notFoundFor answers the Job controller's calls of a verb as if their pods were gone.
func notFoundFor(verb sim.Verb) func(sim.Call, func() error) error {
	return func(call sim.Call, _ func() error) error {
		if call.Component == sim.ComponentJobController && call.Verb == verb && call.Kind == pod.Kind {
			return &sim.APIError{Reason: "NotFound", Message: "not found"}
		}
		return nil
	}
}

func withoutLabels(o jobsim.Object) { o.GetObjectMeta().Labels = nil }

// An edit of the deadline has the Job synced at that time, also while its syncs fail before they
// come to ask for that (upstream: updateJob).
func TestAnEditedDeadlineWhileSyncsFail(t *testing.T) {
	c := newCluster(t, sim.Config{Workload: workload.Hang(), Faults: []sim.Fault{{Verb: sim.VerbPatch, Kind: pod.Kind, Until: 10 * time.Second}}}, task("x", adoptsWeb))
	require.NoError(t, c.RunFor(5*time.Second))
	require.NoError(t, c.Create(labelledPod(0))) // its adoption is tried at 6, 7, 9 and 13 s
	require.NoError(t, c.RunFor(4500*time.Millisecond))
	require.NoError(t, c.UpdateJob("default", "x", func(j *job.Job) { j.Spec.ActiveDeadlineSeconds = new(int64(10)) }))
	require.NoError(t, c.RunFor(500*time.Millisecond))
	assert.True(t, c.Job("default", "x").Status.IsTrue(job.FailureTarget))
}

// Before it adopts, the controller asks for the stored Job (upstream: RecheckDeletionTimestamp).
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

// Each sync claims all pods, also those that are counted (upstream: ClaimPods).
func TestACountedPodWithOtherLabelsIsOrphaned(t *testing.T) {
	c := newCluster(t, sim.Config{Workload: workload.Sequence(workload.Succeed(), workload.Hang())}, task("x", parallel(2, 1)))
	require.NoError(t, c.RunFor(time.Minute))
	counted := c.PodOf("default", "x", 1).Name
	require.NoError(t, c.Update(pod.Kind, "default", counted, withoutLabels))
	require.NoError(t, c.RunFor(time.Second))
	assert.Empty(t, c.Pod("default", counted).OwnerReferences)
}

// The work queue has Jobs by name: what was queued for a Job that is gone makes
// the next one of its name sync earlier than its own changes would.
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

// The cases that follow once went wrong. Each is what is left of a longer
// history.

// barePod is a pod that a user creates.
func barePod(name string, change ...func(*pod.Pod)) *pod.Pod {
	p := &pod.Pod{ObjectMeta: jobsim.ObjectMeta{Name: name}}
	p.Spec = pod.Spec{RestartPolicy: pod.RestartNever, Containers: []pod.Container{{Name: "main", Image: "busybox:1"}}}
	for _, f := range change {
		f(p)
	}
	return p
}

// The audit of a history notices a status that the API server refuses.
func TestARefusedStatusIsNoticed(t *testing.T) {
	c := newCluster(t, sim.Config{}, task("x"))
	a := newAudit(c)
	j := c.Job("default", "x")
	j.Status.Active = -1
	require.Error(t, c.UpdateStatus(j))
	require.NotEmpty(t, a.broken)
	assert.Contains(t, a.broken[0], "x: the status is refused: status.active: Invalid value: -1")
}

// A controller of one's own may name pods that are gone, or none.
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

// A look at a pod that is overtaken by another at the same moment does not keep
// its worker from looking ever again, at this pod or at the next.
func TestAnOvertakenLookDoesNotBlind(t *testing.T) {
	c := newCluster(t, sim.Config{Latency: sim.Latency{Start: 300 * time.Millisecond}}, task("x", func(j *job.Job) {
		containers := &j.Spec.Template.Spec.Containers
		*containers = append(*containers, pod.Container{Name: "second", Image: "busybox:1"})
	}))
	c.At(300*time.Millisecond, func(c *sim.Cluster) error { return c.DeletePod("default", c.Pods("")[0].Name, nil) })
	require.NoError(t, c.Run())
	assert.True(t, c.Job("default", "x").Status.IsTrue(job.Complete))
}

// A Job that replaces only failed pods waits for the end of one that was never
// bound to a node. The pod garbage collector brings it about, at 20 s.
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

// The success of an index beyond completions is forgotten when these are lowered: no
// longer one of the Job's, it takes no place from the indexes that are left
// (upstream: calculateSucceededIndexes).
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

// A deadline of more seconds than a time.Duration holds wraps around to a negative
// one, which has passed when the Job starts (upstream: pastActiveDeadline).
func TestADeadlineBeyondCountingHasPassed(t *testing.T) {
	c := newCluster(t, sim.Config{}, task("x", func(j *job.Job) { j.Spec.ActiveDeadlineSeconds = new(int64(math.MaxInt64)) }))
	require.NoError(t, c.Run())
	failed := c.Job("default", "x").Status.Condition(job.Failed)
	require.NotNil(t, failed)
	assert.Equal(t, job.ReasonDeadlineExceeded, failed.Reason)
	why := c.WhyJob("default", "x")
	assert.Equal(t, "spec.activeDeadlineSeconds: a deadline of 9223372036854775807 seconds overflows in the controller, and becomes -1s: that deadline has passed", why[0].Reasons[0].String())
}
