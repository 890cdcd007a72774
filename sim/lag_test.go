package sim_test

import (
	"fmt"
	"strings"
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

// The tests in this file cover controllers whose watch lags, so that they see each revision some time
// after it is stored. They use fixed scenarios. TestWhateverHappensLate uses random scenarios.

const jobController, collector = "job-controller", "generic-garbage-collector"

// recorded watches c and records a short line for each change to a Job's counts or a pod's state. Pods are
// numbered in order of creation. In a line, "listed" means in status.uncountedTerminatedPods, and "let go
// of" means that the pod has no tracking finalizer.
func recorded(c *sim.Cluster) *[]string {
	var lines []string
	numbers, last := map[string]int{}, map[jobsim.UID]string{}
	c.Watch(func(e sim.WatchEvent) {
		var text string
		switch o := e.Object.(type) {
		case *job.Job:
			text = fmt.Sprintf("wants %d of %d: %d active, %d succeeded", *o.Spec.Parallelism, *o.Spec.Completions, o.Status.Active, o.Status.Succeeded)
			if u := o.Status.UncountedTerminatedPods; u != nil && len(u.Succeeded) > 0 {
				text += fmt.Sprintf(" and %d listed", len(u.Succeeded))
			}
			if o.Status.Finished() {
				text += ", finished"
			}
		case *pod.Pod:
			if e.Type == sim.Added {
				numbers[o.Name] = len(numbers) + 1
			}
			text = fmt.Sprintf("pod %d %s", numbers[o.Name], o.Status.Phase)
			if !o.HasFinalizer(job.TrackingFinalizer) {
				text += ", let go of"
			}
			if e.Type == sim.Deleted {
				text += ", gone"
			}
		}
		if uid := e.Object.GetObjectMeta().UID; text != last[uid] {
			last[uid] = text
			lines = append(lines, fmt.Sprintf("%5s %s", e.At, text))
		}
	})
	return &lines
}

// controllerEvents returns the reasons of the Job controller's events, separated by spaces.
func controllerEvents(c *sim.Cluster) string {
	var lines []string
	for _, e := range c.Events("") {
		if e.Source.Component == jobController {
			lines = append(lines, e.Reason)
		}
	}
	return strings.Join(lines, " ")
}

// Each revision reaches the controller after 2 s. The controller syncs a new Job at once, but waits
// another second after a pod changes.
func TestAJobWhoseControllerIsLate(t *testing.T) {
	c, lines := late(t, sim.Config{}, 3)
	require.NoError(t, c.Run())
	assert.Equal(t, `   0s wants 2 of 3: 0 active, 0 succeeded
   2s pod 1 Pending
   2s pod 2 Pending
   2s wants 2 of 3: 2 active, 0 succeeded
   2s pod 1 Running
   2s pod 2 Running
   7s pod 1 Succeeded
   7s pod 2 Succeeded
  10s pod 3 Pending
  10s wants 2 of 3: 1 active, 0 succeeded and 2 listed
  10s pod 1 Succeeded, let go of
  10s pod 2 Succeeded, let go of
  10s wants 2 of 3: 1 active, 2 succeeded
  10s pod 3 Running
  15s pod 3 Succeeded
  18s wants 2 of 3: 0 active, 2 succeeded and 1 listed
  18s pod 3 Succeeded, let go of
  18s wants 2 of 3: 0 active, 3 succeeded, finished`, strings.Join(*lines, "\n"))
	assert.Equal(t, "SuccessfulCreate SuccessfulCreate SuccessfulCreate Completed", controllerEvents(c))
}

// The user raises parallelism to 3 at 500 ms, before the controller has seen the Job. At 2 s the
// controller creates two pods, and its status update fails with a conflict. At 2.5 s it sees the new
// parallelism, but its two pods are not in its cache yet.
//
// With the feature gate StaleControllerConsistencyJob, the controller postpones the sync until the cache
// has the pods. Without the gate it syncs, but creates and deletes no pods until its expectations are met.
func TestAControllerDoesNotActOnACacheOlderThanItsWrites(t *testing.T) {
	for _, test := range []struct {
		name   string
		config sim.Config
		want   string
		why    []string
	}{
		{"with the gate", sim.Config{}, `   0s wants 2 of 4: 0 active, 0 succeeded
500ms wants 3 of 4: 0 active, 0 succeeded
   2s pod 1 Pending
   2s pod 2 Pending
   2s pod 1 Running
   2s pod 2 Running
   5s pod 3 Pending
   5s wants 3 of 4: 3 active, 0 succeeded
   5s pod 3 Running`, []string{
			"2s spec.parallelism: 0 pods are active, 2 are desired: creating 2",
			"5s spec.parallelism: 2 pods are active, 3 are desired: creating 1",
		}},
		{"without", sim.Config{}.WithoutConsistency(), `   0s wants 2 of 4: 0 active, 0 succeeded
500ms wants 3 of 4: 0 active, 0 succeeded
   2s pod 1 Pending
   2s pod 2 Pending
   2s pod 1 Running
   2s pod 2 Running
   4s pod 3 Pending
   4s pod 3 Running
 5.5s wants 3 of 4: 2 active, 0 succeeded
   8s wants 3 of 4: 3 active, 0 succeeded`, []string{
			"2s spec.parallelism: 0 pods are active, 2 are desired: creating 2",
			"2.5s expectations: 2 creations and deletions are not in the controller's cache yet: no pod is created or deleted",
			"4s spec.parallelism: 2 pods are active, 3 are desired: creating 1",
			"5.5s expectations: 1 creation or deletion is not in the controller's cache yet: no pod is created or deleted",
		}},
	} {
		t.Run(test.name, func(t *testing.T) {
			test.config.Workload = workload.After(30*time.Second, workload.Succeed())
			c, lines := late(t, test.config, 4)
			c.At(500*time.Millisecond, func(c *sim.Cluster) error {
				return c.UpdateJob("default", "x", func(j *job.Job) { j.Spec.Parallelism = new(int32(3)) })
			})
			require.NoError(t, c.RunFor(20*time.Second))
			assert.Equal(t, test.want, strings.Join(*lines, "\n"))
			var why []string
			for _, e := range c.WhyJob("default", "x") {
				for _, r := range e.Reasons {
					why = append(why, fmt.Sprintf("%s %s", e.At, r))
				}
			}
			assert.Equal(t, test.why, why)
			require.NoError(t, c.Run())
			assert.Len(t, c.Pods(""), 4)
			assert.Equal(t, int32(4), c.Job("default", "x").Status.Succeeded)
		})
	}
}

// The Job is deleted at 1 s and recreated at 1.5 s. At 2 s the lagging controller creates a pod for the
// first Job, and that pod reaches its cache at 4 s. The controller stops waiting for the pod when it sees
// the Job's deletion, so it can sync the second Job at 3.5 s.
func TestAJobDoesNotWaitForWritesToOneThatIsGone(t *testing.T) {
	c, lines := late(t, sim.Config{}, 1)
	c.At(time.Second, func(c *sim.Cluster) error { return c.DeleteJob("default", "x", jobsim.PropagateBackground) })
	c.At(1500*time.Millisecond, func(c *sim.Cluster) error { return c.Create(task("x")) })
	require.NoError(t, c.RunFor(10*time.Second))
	assert.Subset(t, *lines, []string{"   2s pod 1 Pending", " 3.5s pod 2 Pending"})
}

// A user deletes a pod at 10 s. That deletion must not satisfy the expectation that the controller sets
// when it deletes a pod itself at 92 s. At 92.5 s the controller has not seen its own deletion yet, so it
// deletes no further pod.
func TestADeletionThatWasNotExpectedCountsForNoLaterOne(t *testing.T) {
	c, _ := late(t, sim.Config{Workload: workload.Hang()}.WithoutConsistency(), 4)
	c.At(10*time.Second, func(c *sim.Cluster) error { return c.DeletePod("default", c.Pods("")[0].Name, nil) })
	c.At(90*time.Second, func(c *sim.Cluster) error { return c.UpdateJob("default", "x", parallel(4, 1)) })
	c.At(90500*time.Millisecond, func(c *sim.Cluster) error { return c.UpdateJob("default", "x", parallel(4, 0)) })
	require.NoError(t, c.RunFor(92500*time.Millisecond))
	why := c.WhyJob("default", "x")
	assert.Equal(t, "[expectations: 1 creation or deletion is not in the controller's cache yet: no pod is created or deleted]", fmt.Sprint(why[len(why)-1].Reasons))
}

// A restarted controller has lost its expectations, but it lists all pods again, so it creates no duplicates.
func TestARestartedControllerListsAnew(t *testing.T) {
	c, _ := late(t, sim.Config{}, 2)
	c.At(2500*time.Millisecond, (*sim.Cluster).RestartJobController)
	require.NoError(t, c.Run())
	assert.Len(t, c.Pods(""), 2)
}

// A lagging Job controller creates pods for a Job that is already deleted. The garbage collector deletes
// these pods, whether it sees the Job's deletion before or after the Job controller does.
func TestPodsOfAJobThatIsGone(t *testing.T) {
	for _, lag := range []time.Duration{0, time.Second, 3 * time.Second} {
		config := sim.Config{Workload: workload.Hang()}
		c, lines := late(t, config.WithLag(collector, lag), 3)
		c.At(time.Second, func(c *sim.Cluster) error { return c.DeleteJob("default", "x", jobsim.PropagateBackground) })
		require.NoError(t, c.Run())
		assert.Contains(t, strings.Join(*lines, "\n"), "2s pod 2 Pending")
		assert.Empty(t, c.Pods(""), "the collector is %s late", lag)
	}
}

// The controller does not adopt pods for a deleted Job, even if the Job is still in its cache (upstream:
// RecheckDeletionTimestamp).
func TestALateControllerAdoptsForNoJobThatIsGone(t *testing.T) {
	for _, deleted := range []bool{false, true} {
		c := newCluster(t, sim.Config{}.WithLag(jobController, 2*time.Second), task("x", manualSelector), barePod("bare", labelled))
		if deleted {
			require.NoError(t, c.RunFor(time.Second))
			require.NoError(t, c.DeleteJob("default", "x", jobsim.PropagateOrphan))
		}
		require.NoError(t, c.RunFor(time.Minute))
		assert.Equal(t, deleted, len(c.Pod("default", "bare").OwnerReferences) == 0)
	}
}

// Two Jobs select the same pod. Because its cache is stale, the controller tries to adopt the pod for
// both. The API server rejects the second adoption, since a pod can have only one controller reference.
func TestTwoLateControllersAdoptOnePod(t *testing.T) {
	c := newCluster(t, sim.Config{}.WithLag(jobController, 2*time.Second), task("a", manualSelector), task("b", manualSelector), barePod("bare", labelled))
	require.NoError(t, c.RunFor(time.Minute))
	refs := c.Pod("default", "bare").OwnerReferences
	require.Len(t, refs, 1)
	assert.Equal(t, "a", refs[0].Name)
	for _, name := range []string{"a", "b"} {
		assert.Equal(t, int32(1), c.Job("default", name).Status.Succeeded, "job %s", name)
	}
	assert.Len(t, c.Pods(""), 2, "b has created one")
}

// The controller does not wait for its cache to show a patch that both orphaned and removed a pod.
//
// The user clears a pod's labels at 10 s, raises parallelism from 1 to 2 at 11 s, and deletes the pod at 11.5 s. At
// 12 s the lagging controller orphans the pod. That patch also removes the finalizer, so the pod disappears. The
// response names no owner, so the controller does not record the patch as a write for the Job. The update of the
// Job's status is rejected. At 13 s the controller therefore has no write to wait for, and creates a pod.
func TestAJobDoesNotWaitForAPodThatIsGoneAsItIsOrphaned(t *testing.T) {
	c, lines := late(t, sim.Config{Workload: workload.Hang()}, 2)
	scale := func(n int32) error {
		return c.UpdateJob("default", "x", func(j *job.Job) { j.Spec.Parallelism = &n })
	}
	require.NoError(t, c.RunFor(10*time.Second))
	name := c.Pods("default")[0].Name
	require.NoError(t, c.Update(pod.Kind, "default", name, func(o jobsim.Object) { o.GetObjectMeta().Labels = nil }))
	require.NoError(t, scale(1))
	c.At(11*time.Second, func(*sim.Cluster) error { return scale(2) })
	c.At(11500*time.Millisecond, func(*sim.Cluster) error { return c.DeletePod("default", name, new(int64)) })
	require.NoError(t, c.RunFor(10*time.Second))
	assert.Contains(t, *lines, "  12s pod 1 Failed, gone")
	assert.Contains(t, *lines, "  13s pod 3 Pending")
}

// At 12 s the controller tries to remove the finalizer from two surplus pods, but one of them no longer
// exists. The controller skips the deletion of that pod and still counts it as ready (upstream:
// deleteJobPods). The API server rejects the resulting status, which has more ready pods than active pods.
func TestASurplusPodThatIsGoneStaysReady(t *testing.T) {
	c, lines := late(t, sim.Config{Workload: workload.Hang()}, 2)
	require.NoError(t, c.RunFor(10*time.Second))
	name := c.Pods("default")[0].Name
	require.NoError(t, c.UpdateJob("default", "x", func(j *job.Job) { j.Spec.Parallelism = new(int32) }))
	require.NoError(t, c.RunFor(time.Second))
	require.NoError(t, c.Update(pod.Kind, "default", name, func(o jobsim.Object) { o.GetObjectMeta().Finalizers = nil }))
	require.NoError(t, c.DeletePod("default", name, new(int64)))
	require.NoError(t, c.RunFor(10*time.Second))
	assert.Contains(t, *lines, "  12s pod 2 Running, let go of")
	assert.NotContains(t, *lines, "  12s wants 0 of 2: 0 active, 0 succeeded")
	assert.Contains(t, *lines, "  15s wants 0 of 2: 0 active, 0 succeeded")
}

// observing is a Reconciler that adds a line to notes for each Observation with pending expectations.
type observing struct {
	job.Controller
	start time.Time
	notes *[]string
}

func (o observing) Plan(seen job.Observation) job.Plan {
	if seen.PodsExpected > 0 || len(seen.Releasing) > 0 {
		*o.notes = append(*o.notes, fmt.Sprintf("%s: %d pods expected, %d being let go of", seen.Now.Sub(o.start), seen.PodsExpected, len(seen.Releasing)))
	}
	return o.Controller.Plan(seen)
}

// An Observation reports the pod creations and finalizer removals that have not reached the controller's cache yet,
// which takes 2 s. The controller creates two pods at 2 s, creates a third at 5 s, and removes a finalizer at 10 s.
// To trigger syncs while writes are pending, the user edits the Job at 1.5 s and the second pod ends at 8.5 s.
func TestObservationsSayWhatIsExpected(t *testing.T) {
	var notes []string
	config := sim.Config{Reconciler: observing{start: sim.DefaultStart, notes: &notes}}.WithoutConsistency()
	config.Workload = workload.Sequence(
		workload.After(5*time.Second, workload.Succeed()), workload.After(6500*time.Millisecond, workload.Succeed()), workload.Hang())
	c, _ := late(t, config, 3)
	c.At(1500*time.Millisecond, func(c *sim.Cluster) error {
		return c.UpdateJob("default", "x", func(j *job.Job) { j.Spec.Parallelism = new(int32(3)) })
	})
	require.NoError(t, c.RunFor(12*time.Second))
	assert.Equal(t, []string{
		"3s: 2 pods expected, 0 being let go of",
		"3.5s: 2 pods expected, 0 being let go of",
		"6s: 1 pods expected, 0 being let go of",
		"11.5s: 0 pods expected, 1 being let go of",
	}, notes)
}

// New rejects a watch lag for a component that reads the store directly, and for an unknown component.
func TestOnlyAnInformerLags(t *testing.T) {
	for _, who := range []string{"kubelet", "default-scheduler", "typo"} {
		_, err := sim.New(sim.Config{}.WithLag(who, time.Second))
		assert.EqualError(t, err, fmt.Sprintf("sim.Config.WatchLag: Unsupported value: %q: supported values: "+
			`["job-controller" "cronjob-controller" "ttl-after-finished-controller" "generic-garbage-collector" "pod-garbage-collector"]`, who))
	}
}
