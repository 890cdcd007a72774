package sim_test

import (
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

const foreign = "example.com/x" // a third-party finalizer

// family returns a cluster in which Job "a" owns Job "b", and Job "b" owns one pod. Both owner references set
// blockOwnerDeletion. If edit is not nil, it changes Job "b" before that Job is created.
func family(t *testing.T, edit func(b *job.Job)) *sim.Cluster {
	t.Helper()
	c := newCluster(t, sim.Config{Workload: workload.Hang()}, task("a", parallel(1, 0)))
	a := c.Job("default", "a")
	b := task("b")
	b.OwnerReferences = []jobsim.OwnerReference{a.ControllerReference()}
	if edit != nil {
		edit(b)
	}
	require.NoError(t, c.Create(b))
	require.NoError(t, c.RunFor(time.Second))
	return c
}

func editB(t *testing.T, c *sim.Cluster, edit func(*job.Job)) {
	t.Helper()
	require.NoError(t, c.UpdateJob("default", "b", edit))
	require.NoError(t, c.RunFor(2*time.Minute))
}

// Foreground deletion follows the whole chain of ownership, and removes each dependent before its owner.
func TestForegroundDeletionOfThreeGenerations(t *testing.T) {
	c := family(t, nil)
	var gone []string
	c.Watch(func(e sim.WatchEvent) {
		if e.Type == sim.Deleted {
			gone = append(gone, e.Object.GetTypeMeta().Kind+" "+e.Object.GetObjectMeta().Name)
		}
	})
	pods := c.PodsOf("default", "b")
	require.NoError(t, c.DeleteJob("default", "a", jobsim.PropagateForeground))
	require.NoError(t, c.RunFor(2*time.Minute))
	assert.Equal(t, []string{"Pod " + pods[0].Name, "Job b", "Job a"}, gone)
}

// The foreground deletion of an owner finishes once its dependent stops blocking it. Each edit below is one way to
// stop blocking.
func TestADependentNoLongerBlocks(t *testing.T) {
	for name, edit := range map[string]func(*job.Job){
		"reference and last finalizer at once": func(b *job.Job) { b.Finalizers, b.OwnerReferences = nil, nil },
		"reference":                            func(b *job.Job) { b.OwnerReferences = nil },
		"blockOwnerDeletion":                   func(b *job.Job) { b.OwnerReferences[0].BlockOwnerDeletion = new(false) },
		"last finalizer":                       func(b *job.Job) { b.Finalizers = nil },
	} {
		t.Run(name, func(t *testing.T) {
			c := family(t, func(b *job.Job) { b.Finalizers = []string{foreign} })
			require.NoError(t, c.DeleteJob("default", "a", jobsim.PropagateForeground))
			require.NoError(t, c.RunFor(2*time.Minute))
			require.NotNil(t, c.Job("default", "a"), "it waits for b")
			editB(t, c, edit)
			assert.Nil(t, c.Job("default", "a"))
		})
	}
}

// If a delete request drops the last finalizer, the object is removed at once. Watchers get a single DELETED event
// that still shows the finalizer (upstream: updateForGracefulDeletionAndFinalizers, errDeleteNow).
func TestADeletionTakesTheLastFinalizerOff(t *testing.T) {
	c := family(t, nil)
	require.NoError(t, c.DeleteJob("default", "b", jobsim.PropagateForeground))
	var revisions []string
	c.Watch(func(e sim.WatchEvent) {
		if m := e.Object.GetObjectMeta(); m.Name == "b" {
			revisions = append(revisions, string(e.Type)+" "+strings.Join(m.Finalizers, ","))
		}
	})
	require.NoError(t, c.DeleteJob("default", "b", jobsim.PropagateBackground))
	assert.Equal(t, []string{"DELETED foregroundDeletion"}, revisions)
}

// One update can both add an owner reference to a terminating Job and remove its last finalizer. The Job and its pod
// are still deleted.
func TestAReferenceComesWithTheEnd(t *testing.T) {
	c := family(t, func(b *job.Job) { b.Finalizers = []string{foreign} })
	require.NoError(t, c.DeleteJob("default", "b", jobsim.PropagateBackground))
	editB(t, c, func(b *job.Job) {
		b.Finalizers = nil
		b.OwnerReferences = append(b.OwnerReferences, jobsim.OwnerReference{APIVersion: "v1", Kind: "Pod", Name: "q", UID: "q"})
	})
	assert.Nil(t, c.Job("default", "b"))
	assert.Empty(t, c.Pods(""))
}

// The foregroundDeletion and orphan finalizers also work if the object was created with them.
func TestAnObjectIsCreatedWithAFinalizer(t *testing.T) {
	for _, test := range []struct {
		finalizer string
		policy    jobsim.DeletionPropagation
		pods      int
	}{
		{"foregroundDeletion", "", 0},
		{"foregroundDeletion", jobsim.PropagateForeground, 0},
		{"orphan", "", 1},
		{"orphan", jobsim.PropagateOrphan, 1},
	} {
		t.Run(test.finalizer+" "+string(test.policy), func(t *testing.T) {
			c := family(t, func(b *job.Job) { b.Finalizers = []string{test.finalizer} })
			require.NoError(t, c.DeleteJob("default", "b", test.policy))
			require.NoError(t, c.RunFor(2*time.Minute))
			assert.Nil(t, c.Job("default", "b"))
			assert.Len(t, c.Pods(""), test.pods)
		})
	}
}

// If a user removes the orphan or foregroundDeletion finalizer before the garbage collector acts on it, the
// terminating Job's pod is neither orphaned nor deleted.
func TestTheFinalizerIsTakenOffAtOnce(t *testing.T) {
	for _, policy := range []jobsim.DeletionPropagation{jobsim.PropagateOrphan, jobsim.PropagateForeground} {
		c := family(t, func(b *job.Job) { b.Finalizers = []string{foreign} })
		require.NoError(t, c.DeleteJob("default", "b", policy))
		editB(t, c, func(b *job.Job) { b.Finalizers = []string{foreign} })
		require.Len(t, c.Pods(""), 1)
		assert.Nil(t, c.Pods("")[0].DeletionTimestamp)
		assert.Len(t, c.Pods("")[0].OwnerReferences, 1)
	}
}

// Foreground deletion does not deadlock if two Jobs own each other.
func TestOwnersInACircle(t *testing.T) {
	c := family(t, nil)
	b := c.Job("default", "b").ControllerReference()
	require.NoError(t, c.UpdateJob("default", "a", func(a *job.Job) { a.OwnerReferences = []jobsim.OwnerReference{b} }))
	require.NoError(t, c.DeleteJob("default", "a", jobsim.PropagateForeground))
	require.NoError(t, c.RunFor(2*time.Minute))
	assert.Empty(t, c.Jobs(""))
	assert.Empty(t, c.Pods(""))
}

// The garbage collector skips a dependent that is already being deleted (upstream: attemptToDeleteItem returns at
// once). Job "b" therefore keeps both owner references, and still blocks the deletion of Job "a".
func TestADependentIsOnItsWayOut(t *testing.T) {
	c := family(t, func(b *job.Job) { b.Finalizers = []string{foreign} })
	require.NoError(t, c.Create(task("other", parallel(1, 0))))
	other := c.Job("default", "other").ControllerReference()
	other.Controller = nil
	editB(t, c, func(b *job.Job) { b.OwnerReferences = append(b.OwnerReferences, other) })
	require.NoError(t, c.DeleteJob("default", "b", jobsim.PropagateBackground))
	require.NoError(t, c.DeleteJob("default", "a", jobsim.PropagateForeground))
	require.NoError(t, c.RunFor(2*time.Minute))
	assert.Len(t, c.Job("default", "b").OwnerReferences, 2)
	assert.NotNil(t, c.Job("default", "a"), "it waits for b")
}

// Replacing a nil map or slice with an empty one does not change the resourceVersion.
func TestEmptyForNoneIsNoRevision(t *testing.T) {
	c := family(t, nil)
	before := c.Job("default", "b").ResourceVersion
	editB(t, c, func(b *job.Job) { b.Annotations, b.Finalizers = map[string]string{}, []string{} })
	assert.Equal(t, before, c.Job("default", "b").ResourceVersion)
}

// The garbage collector deletes an object whose only owner does not exist (upstream: attemptToDeleteItem, for the
// dependents of a virtual node). If the object also has an existing owner, it only loses the dangling reference. An
// object is left unchanged if an owner's kind is not simulated, because that owner might exist.
func TestAnOwnerThatNeverWas(t *testing.T) {
	c := newCluster(t, sim.Config{Workload: workload.Hang()}, task("a", parallel(1, 0)))
	there := c.Job("default", "a").ControllerReference()
	missing := jobsim.OwnerReference{APIVersion: "batch/v1", Kind: "Job", Name: "a", UID: "of-an-earlier-one"}
	unknown := jobsim.OwnerReference{APIVersion: "example.com/v1", Kind: "Gadget", Name: "g", UID: "1"}
	for name, refs := range map[string][]jobsim.OwnerReference{
		"gone": {missing}, "kept": {missing, there}, "unknown": {unknown}, "both": {missing, unknown},
	} {
		b := task(name)
		b.OwnerReferences = refs
		require.NoError(t, c.Create(b))
	}
	require.NoError(t, c.RunFor(time.Minute))
	assert.Nil(t, c.Job("default", "gone"))
	assert.Equal(t, []jobsim.OwnerReference{there}, c.Job("default", "kept").OwnerReferences)
	assert.Len(t, c.Job("default", "unknown").OwnerReferences, 1)
	assert.Len(t, c.Job("default", "both").OwnerReferences, 2)
}

// The garbage collector matches owners by API group and kind. An owner from another group is not simulated and might
// exist, so its dependent is kept. Old API versions, such as batch/v1beta1, refer to the simulated kinds.
func TestOwnerIsMatchedByGroupAndKind(t *testing.T) {
	for _, test := range []struct {
		apiVersion, kind string
		kept             bool
	}{
		{"example.com/v1", "Job", true},
		{"batch.tutorial.kubebuilder.io/v1", "CronJob", true},
		{"example.com/v1", "Pod", true},
		{"extensions/v1beta1", "CronJob", true},
		{"v1", "Job", true},
		{"v1", "Pod", false},
		{"batch/v1", "CronJob", false},
		{"batch/v1beta1", "CronJob", false},
		{"batch/v2alpha1", "CronJob", false},
		{"extensions/v1beta1", "Job", false},
	} {
		t.Run(test.apiVersion+" "+test.kind, func(t *testing.T) {
			c := newCluster(t, sim.Config{}, task("child", func(j *job.Job) {
				j.OwnerReferences = []jobsim.OwnerReference{{APIVersion: test.apiVersion, Kind: test.kind, Name: "parent", UID: "5e1f", Controller: new(true)}}
			}))
			require.NoError(t, c.RunFor(time.Minute))
			j := c.Job("default", "child")
			require.Equal(t, test.kept, j != nil)
			if test.kept {
				assert.True(t, j.Status.IsTrue(job.Complete))
			}
		})
	}
}

// The pod "mine" is owned by the Jobs "a" and "c". Deleting "c" only removes its owner reference from the pod. Job
// "a" must not count the updated pod twice, or it would delete a pod that it needs.
func TestASecondOwnerGoes(t *testing.T) {
	c := newCluster(t, sim.Config{Workload: workload.Hang()}, task("a", parallel(2, 2)), task("c", func(j *job.Job) { j.Spec.Suspend = new(true) }))
	a, owner := c.Job("default", "a"), c.Job("default", "c").ControllerReference()
	owner.Controller = nil
	require.NoError(t, c.Create(barePod("mine", func(p *pod.Pod) {
		p.Labels, p.OwnerReferences = a.Spec.Template.Labels, []jobsim.OwnerReference{a.ControllerReference(), owner}
	})))
	require.NoError(t, c.RunFor(3*time.Second))
	require.NoError(t, c.DeleteJob("default", "c", jobsim.PropagateBackground))
	require.NoError(t, c.RunFor(time.Minute))
	assert.Len(t, c.PodsOf("default", "a"), 2)
	assert.Equal(t, int32(2), c.Job("default", "a").Status.Active)
	assert.Empty(t, c.RemovedPods(""))
	assert.Len(t, c.Pod("default", "mine").OwnerReferences, 1)
}

// Run does not return while garbage collection is pending.
func TestRunWaitsForGarbageCollection(t *testing.T) {
	c := newCluster(t, sim.Config{}, task("x"))
	require.NoError(t, c.Run())
	require.NoError(t, c.DeleteJob("default", "x", jobsim.PropagateBackground))
	assert.False(t, c.Settled())
	require.NoError(t, c.Run())
	assert.Empty(t, c.Pods(""))
}
