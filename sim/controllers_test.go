package sim

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/workload"
)

// The components that handle a lost node retry a failed call. Taint eviction stops after five attempts.
func TestACallAboutALostNodeIsTriedAgain(t *testing.T) {
	for _, test := range []struct {
		actor   Component
		verb    Verb
		refused int
		gone    bool
	}{
		{ComponentNodeController, VerbUpdateStatus, 3, true},
		{ComponentTaintEviction, VerbUpdateStatus, 3, true},
		{ComponentTaintEviction, VerbDelete, 3, true},
		{ComponentTaintEviction, VerbDelete, 1000, false},
		{ComponentKubelet, VerbDelete, 3, true},
		{ComponentKubelet, VerbUpdateStatus, 3, true},
	} {
		t.Run(fmt.Sprintf("%s: %s %d times", test.actor, test.verb, test.refused), func(t *testing.T) {
			c, failing, err := newFailing(Config{Workload: workload.Hang(), Nodes: Two})
			require.NoError(t, err)
			require.NoError(t, c.Create(&pod.Pod{ObjectMeta: jobsim.ObjectMeta{Name: "p"}, Spec: pod.Spec{
				RestartPolicy: pod.RestartNever, Containers: []pod.Container{{Name: "main", Image: "busybox:1"}},
			}}))
			require.NoError(t, c.RunFor(time.Second))
			require.NoError(t, c.LoseNode(DefaultNode))
			refused := 0
			failing.set(func(q Call) error {
				if q.Component != test.actor || q.Verb != test.verb || refused == test.refused {
					return nil
				}
				refused++
				return &APIError{Reason: "InternalError", Message: "try again"}
			})
			require.NoError(t, c.RunFor(400*time.Second))
			disruptions := 0
			for _, condition := range c.Pods("")[0].Status.Conditions {
				if condition.Type == pod.DisruptionTarget {
					disruptions++
				}
			}
			assert.Equal(t, 1, disruptions)
			require.NoError(t, c.RecoverNode(DefaultNode))
			require.NoError(t, c.RunFor(10*time.Minute))
			assert.Equal(t, test.gone, len(c.Pods("")) == 0)
			assert.Equal(t, min(test.refused, 5), refused)
		})
	}
}

// Run does not return while a failed API call is waiting to be retried.
func TestARunWaitsForARetry(t *testing.T) {
	c, failing, err := newFailing(Config{})
	require.NoError(t, err)
	require.NoError(t, c.Create(job.New("x", "busybox:1")))
	require.NoError(t, c.Run())
	refused := map[Verb]int{}
	failing.set(func(q Call) error {
		if refused[q.Verb] == 2 {
			return nil
		}
		refused[q.Verb]++
		return &APIError{Reason: "InternalError", Message: "try again"}
	})
	require.NoError(t, c.DeleteJob("default", "x", jobsim.PropagateBackground))
	require.NoError(t, c.Run())
	assert.Empty(t, c.Pods(""))
	assert.Equal(t, 2, refused[VerbDelete])
}

// If the pod template is edited while the Job is suspended, the resumed Job uses the new template, even though it
// created pods from the old template before (KEP-5440).
func TestPodsAreMadeFromTheTemplateAsStored(t *testing.T) {
	c, err := New(Config{Workload: workload.Hang()})
	require.NoError(t, err)
	require.NoError(t, c.Create(job.New("x", "busybox:1")))
	require.NoError(t, c.RunFor(time.Second))
	edit := func(change func(*job.Job)) {
		require.NoError(t, c.UpdateJob("default", "x", change))
		require.NoError(t, c.RunFor(time.Minute))
	}
	edit(func(j *job.Job) { j.Spec.Suspend = new(true) })
	require.Empty(t, c.Pods("default"))
	edit(func(j *job.Job) { j.Spec.Template.Annotations = map[string]string{"note": "new"} })
	edit(func(j *job.Job) { j.Spec.Suspend = new(false) })
	require.Len(t, c.Pods("default"), 1)
	assert.Equal(t, map[string]string{"note": "new"}, c.Pods("default")[0].Annotations)
}

// An idle Job with a manual selector adopts a new pod that matches, and releases an owned pod that does not. In both
// cases, one write changes the owner reference and the finalizer together.
func TestAdoptionAndReleaseOfAPodThatComesLater(t *testing.T) {
	c, err := New(Config{Workload: workload.Hang()})
	require.NoError(t, err)
	j := job.New("x", "busybox:1")
	j.Spec.ManualSelector, j.Spec.Parallelism, j.Spec.Completions = new(true), new(int32(2)), new(int32(2))
	j.Spec.Selector = &jobsim.LabelSelector{MatchLabels: map[string]string{"app": "x"}}
	j.Spec.Template.Labels = map[string]string{"app": "x"}
	require.NoError(t, c.Create(j))
	require.NoError(t, c.RunFor(time.Minute))
	require.Len(t, c.Pods("default"), 2)

	create := func(m jobsim.ObjectMeta) {
		require.NoError(t, c.Create(&pod.Pod{ObjectMeta: m, Spec: j.Spec.Template.Spec}))
	}
	var owned []string
	c.Watch(func(e WatchEvent) {
		p, isPod := e.Object.(*pod.Pod)
		if !isPod || e.Type != Modified || len(p.Name) > len("adopted") {
			return
		}
		entry := fmt.Sprintf("%s: %d owners, %d finalizers", p.Name, len(p.OwnerReferences), len(p.Finalizers))
		if !slices.Contains(owned, entry) {
			owned = append(owned, entry)
		}
	})
	create(jobsim.ObjectMeta{Name: "adopted", Labels: map[string]string{"app": "x"}})
	require.NoError(t, c.RunFor(500*time.Millisecond))
	assert.Equal(t, []string{"adopted: 0 owners, 0 finalizers"}, owned, "not sooner than after the batch period")
	require.NoError(t, c.RunFor(500*time.Millisecond))
	assert.Contains(t, owned, "adopted: 1 owners, 1 finalizers")
	create(jobsim.ObjectMeta{
		Name: "alien", Labels: map[string]string{"app": "y"}, Finalizers: []string{job.TrackingFinalizer},
		OwnerReferences: []jobsim.OwnerReference{c.Job("default", "x").ControllerReference()},
	})
	require.NoError(t, c.RunFor(2*time.Second))
	assert.NotContains(t, owned, "alien: 0 owners, 1 finalizers", "both go together")
	assert.Contains(t, owned, "alien: 0 owners, 0 finalizers")
}

// A second delete request can shorten a pod's grace period but cannot extend it. The shorter period counts from the
// first request (upstream: rest.BeforeDelete).
func TestASecondDeletionOfAPod(t *testing.T) {
	for _, test := range []struct {
		why   string
		again int64
		at    time.Duration
		want  time.Duration
		grace int64
	}{
		{"a longer grace period changes nothing", 60, 10 * time.Second, 30 * time.Second, 30},
		{"the same grace period changes nothing", 30, 10 * time.Second, 30 * time.Second, 30},
		{"a shorter grace period counts from the first deletion", 15, 10 * time.Second, 15 * time.Second, 15},
		{"a shorter grace period ends no sooner than now", 5, 10 * time.Second, 10 * time.Second, 1},
		{"a negative grace period counts as 1 s", -3, 0, time.Second, 1},
	} {
		c, err := New(Config{Workload: workload.IgnoreTerm(workload.Hang())})
		require.NoError(t, err)
		require.NoError(t, c.Create(&pod.Pod{ObjectMeta: jobsim.ObjectMeta{Name: "p"}, Spec: job.New("x", "busybox:1").Spec.Template.Spec}))
		require.NoError(t, c.RunFor(time.Second))
		first := c.Elapsed()
		require.NoError(t, c.DeletePod("default", "p", nil))
		require.NoError(t, c.RunFor(test.at))
		require.NoError(t, c.DeletePod("default", "p", &test.again))
		p := c.Pods("default")[0]
		assert.Equal(t, c.Start().Add(first+test.want), *p.DeletionTimestamp, test.why)
		assert.Equal(t, test.grace, *p.DeletionGracePeriodSeconds, test.why)
		assert.EqualValues(t, 2, p.Generation, "the first deletion makes a generation, the second none")
	}
}

// The garbage collector retries a failed deletion after 5 ms, and again 10 ms later
// (upstream: DefaultTypedControllerRateLimiter).
func TestGarbageCollectionIsTriedAgainSoon(t *testing.T) {
	c, failing, err := newFailing(Config{Workload: workload.Hang()})
	require.NoError(t, err)
	require.NoError(t, c.Create(job.New("x", "busybox:1")))
	require.NoError(t, c.RunFor(time.Second))
	var tries []time.Duration
	failing.set(func(q Call) error {
		if q.Component != ComponentGarbageCollector || len(tries) == 3 {
			return nil
		}
		tries = append(tries, c.Elapsed()-time.Second)
		return &APIError{Reason: "InternalError", Message: "try again"}
	})
	require.NoError(t, c.DeleteJob("default", "x", jobsim.PropagateBackground))
	require.NoError(t, c.RunFor(time.Second))
	assert.Equal(t, []time.Duration{0, 5 * time.Millisecond, 15 * time.Millisecond}, tries)
}

// The pod garbage collector runs every 20 s. It marks a terminating, unscheduled pod as Failed at its next run,
// regardless of when the pod was deleted (upstream: gcCheckPeriod, gcUnscheduledTerminating).
func TestThePodCollectorLooksEvery20Seconds(t *testing.T) {
	for _, deleted := range []time.Duration{0, 13 * time.Second, 19 * time.Second} {
		c, err := New(Config{Nodes: []Node{{Name: "full", Unschedulable: true}}})
		require.NoError(t, err)
		require.NoError(t, c.Create(&pod.Pod{
			ObjectMeta: jobsim.ObjectMeta{Name: "p", Finalizers: []string{"example.com/hold"}}, Spec: job.New("x", "busybox:1").Spec.Template.Spec,
		}))
		require.NoError(t, c.RunFor(deleted))
		require.NoError(t, c.DeletePod("default", "p", nil))
		require.NoError(t, c.RunFor(20*time.Second-deleted-1))
		assert.Equal(t, pod.Pending, c.Pods("default")[0].Status.Phase, "deleted at %s", deleted)
		require.NoError(t, c.RunFor(1))
		assert.Equal(t, pod.Failed, c.Pods("default")[0].Status.Phase, "deleted at %s", deleted)
		assert.EqualValues(t, 2, c.Pods("default")[0].Status.ObservedGeneration)
	}
}

// A quota counts the non-terminal pods in its namespace. That includes pods that are older than the quota, and
// earlier pods in the same call to Create.
func TestPodQuota(t *testing.T) {
	newPod := func(namespace, name string) *pod.Pod {
		return &pod.Pod{ObjectMeta: jobsim.ObjectMeta{Namespace: namespace, Name: name}, Spec: job.New("x", "busybox:1").Spec.Template.Spec}
	}
	c, err := New(Config{Workload: workload.After(time.Minute, workload.Succeed())})
	require.NoError(t, err)
	require.NoError(t, c.Create(newPod("a", "before")))
	require.NoError(t, c.SetPodQuota("a", "two", 2))

	var refused *APIError
	require.ErrorAs(t, c.Create(newPod("a", "second"), newPod("a", "third")), &refused)
	assert.Equal(t, `pods "third" is forbidden: exceeded quota: two, requested: pods=1, used: pods=2, limited: pods=2`, refused.Message)
	assert.Len(t, c.Pods("a"), 1, "none of them is created")
	require.NoError(t, c.Create(newPod("b", "elsewhere"), newPod("b", "another"), newPod("b", "third")), "another namespace has no quota")
	require.NoError(t, c.Create(newPod("a", "second")), "two are allowed")
	require.ErrorAs(t, c.Create(newPod("a", "third")), &refused)
	require.NoError(t, c.RunFor(2*time.Minute))
	require.NoError(t, c.Create(newPod("a", "third")), "the others have ended")
}

// A pod that is stuck terminating on a lost node counts toward a quota until one grace period after its
// deletionTimestamp (upstream: QuotaV1Pod). Here a second pod finishes before that time, so the quota's usage is
// recalculated. The new usage must still include the stuck pod.
func TestAStuckPodCountsForAQuota(t *testing.T) {
	newPod := func(name string) *pod.Pod {
		return &pod.Pod{ObjectMeta: jobsim.ObjectMeta{Name: name}, Spec: job.New("x", "busybox:1").Spec.Template.Spec}
	}
	c, err := New(Config{Workload: workload.After(405*time.Second, workload.Succeed()), Nodes: []Node{{Name: "lost", Pods: 1}, {Name: "other"}}})
	require.NoError(t, err)
	require.NoError(t, c.SetPodQuota("", "two", 2))
	require.NoError(t, c.Create(newPod("stuck")))
	require.NoError(t, c.Create(newPod("ends-at-6m45s")))
	require.NoError(t, c.LoseNode("lost"))
	require.NoError(t, c.RunFor(410*time.Second))
	require.NoError(t, c.Create(newPod("next")), "one place is free")
	var refused *APIError
	require.ErrorAs(t, c.Create(newPod("another")), &refused)
	assert.Contains(t, refused.Message, "exceeded quota: two")
}

// Run does not return while a controller with a WatchLag still has watch events to receive.
func TestARunWaitsForALateWatch(t *testing.T) {
	c, err := New(Config{}.WithLag(string(ComponentJobController), 5*time.Second))
	require.NoError(t, err)
	require.NoError(t, c.Create(job.New("x", "busybox:1")))
	require.False(t, c.Settled())
	require.NoError(t, c.Run())
	require.True(t, c.Job("default", "x").Status.IsTrue(job.Complete))
}

// A failer decides which API calls of a cluster fail.
type failer struct{ fail func(Call) error }

func (f *failer) set(fail func(Call) error) { f.fail = fail }

// newFailing returns a cluster in which no call fails until the failer is set.
func newFailing(cfg Config) (*Cluster, *failer, error) {
	f := &failer{func(Call) error { return nil }}
	cfg.Intercept = func(call Call, _ func() error) error { return f.fail(call) }
	c, err := New(cfg)
	return c, f, err
}
