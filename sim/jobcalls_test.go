package sim_test

import (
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
