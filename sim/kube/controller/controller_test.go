package controller_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/kubernetes/fake"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	clienttesting "k8s.io/client-go/testing"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
	"github.com/jobsim/jobsim/sim/kube/controller"
	"github.com/jobsim/jobsim/sim/workload"
)

// idle and idleCron are Job and CronJob controllers that do nothing. They replace the simulated cluster's own
// controllers, so that only the controller under test acts.
type idle struct{}

func (idle) Plan(job.Observation) job.Plan                                 { return job.Plan{} }
func (idle) Settle(job.Observation, job.Plan, job.Results) (o job.Outcome) { return o }

type idleCron struct{}

func (idleCron) Plan(cronjob.Observation) cronjob.Plan { return cronjob.Plan{} }
func (idleCron) Settle(cronjob.Observation, cronjob.Plan, cronjob.Results) (o cronjob.Outcome) {
	return o
}

// run runs a Job in a bubble and describes the result. It uses the controller under test if ours is
// true, and otherwise the simulated cluster's controller.
func run(t *testing.T, j *batchv1.Job, w workload.Workload, ours bool, during func(*testing.T, *kube.Cluster)) (story string) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		cfg := sim.Config{Workload: w}
		if ours {
			cfg.Reconciler, cfg.CronJobReconciler = idle{}, idleCron{}
		}
		k, err := kube.New(cfg)
		require.NoError(t, err)
		c := k.Clientset()
		if ours {
			ended := make(chan error)
			ctx, cancel := context.WithCancel(t.Context())
			go func() { ended <- controller.Controller{Client: c}.Run(ctx) }()
			defer func() {
				cancel()
				assert.NoError(t, <-ended)
			}()
		}
		synctest.Wait()
		j, err := c.BatchV1().Jobs("default").Create(t.Context(), j.DeepCopy(), metav1.CreateOptions{})
		require.NoError(t, err)
		if during != nil {
			during(t, k)
		}
		require.NoError(t, k.Run())
		story = describe(t, k, j)
	})
	return story
}

// describe returns the final state of a Job and its pods, with times relative to the Job's creation.
func describe(t *testing.T, k *kube.Cluster, j *batchv1.Job) string {
	c := k.Clientset()
	j, err := c.BatchV1().Jobs(j.Namespace).Get(t.Context(), j.Name, metav1.GetOptions{})
	require.NoError(t, err)
	since := func(at *metav1.Time) string {
		if at == nil {
			return "-"
		}
		return at.Sub(j.CreationTimestamp.Time).String()
	}
	s := &j.Status
	story := fmt.Sprintln("started", since(s.StartTime), "completed", since(s.CompletionTime), "succeeded", s.Succeeded, "failed", s.Failed,
		"active", s.Active, "indexes", s.CompletedIndexes, "uncounted", s.UncountedTerminatedPods)
	for _, c := range s.Conditions {
		story += fmt.Sprintln(c.Type, c.Status, c.Reason, c.Message, since(&c.LastTransitionTime))
	}
	pods, err := c.CoreV1().Pods(j.Namespace).List(t.Context(), metav1.ListOptions{})
	require.NoError(t, err)
	count := map[string]int{}
	for _, p := range pods.Items {
		count[fmt.Sprint(since(&p.CreationTimestamp), p.Status.Phase, p.Finalizers, len(p.OwnerReferences), p.Labels[job.CompletionIndexAnnotation], len(p.Spec.Volumes), p.Spec.Hostname, len(p.Spec.Containers[0].Env))]++
	}
	return story + fmt.Sprint(count)
}

// The controller under test gives the same results at the same times as the simulated cluster's
// controller. Both use the same logic, but this one works through clients and informers.
func TestJobs(t *testing.T) {
	// In these cases, no container may end at the same virtual time as a sync, because the order of the two would be
	// random.
	after := func(w workload.Workload) workload.Workload { return workload.After(1300*time.Millisecond, w) }
	for _, test := range []struct {
		name   string
		spec   batchv1.JobSpec
		runs   workload.Workload
		during func(*testing.T, *kube.Cluster)
	}{
		{"completes", batchv1.JobSpec{}, after(workload.Succeed()), nil},
		{"has failures and delays", batchv1.JobSpec{}, workload.Sequence(after(workload.Fail()), after(workload.Fail()), workload.Succeed()), nil},
		{"reaches its limit", batchv1.JobSpec{BackoffLimit: new(int32(2))}, after(workload.Fail()), nil},
		{"has many pods", batchv1.JobSpec{Completions: new(int32(30)), Parallelism: new(int32(12))}, after(workload.Succeed()), nil},
		{"is indexed", batchv1.JobSpec{CompletionMode: new(batchv1.IndexedCompletion), Completions: new(int32(5)), Parallelism: new(int32(2))}, after(workload.Succeed()), nil},
		{"has a limit for each index", batchv1.JobSpec{
			CompletionMode: new(batchv1.IndexedCompletion), Completions: new(int32(3)), Parallelism: new(int32(3)), BackoffLimitPerIndex: new(int32(1)),
		}, workload.PerIndex(map[int]workload.Workload{1: after(workload.Fail())}).Else(after(workload.Succeed())), nil},
		{"passes its deadline", batchv1.JobSpec{ActiveDeadlineSeconds: new(int64(20))}, workload.Hang(), nil},
		{"is suspended and resumed", batchv1.JobSpec{Parallelism: new(int32(3)), Completions: new(int32(3))}, workload.After(time.Minute, after(workload.Succeed())), func(t *testing.T, k *kube.Cluster) {
			for _, suspend := range []bool{true, false} {
				require.NoError(t, k.RunFor(10500*time.Millisecond))
				require.NoError(t, k.Do(func(c *sim.Cluster) error {
					return c.UpdateJob("default", "pi", func(j *job.Job) { j.Spec.Suspend = &suspend })
				}))
			}
		}},
		{"is scaled down", batchv1.JobSpec{Parallelism: new(int32(5)), Completions: new(int32(5))}, workload.After(time.Minute, after(workload.Succeed())), func(t *testing.T, k *kube.Cluster) {
			require.NoError(t, k.RunFor(10500*time.Millisecond))
			require.NoError(t, k.Do(func(c *sim.Cluster) error {
				return c.UpdateJob("default", "pi", func(j *job.Job) { j.Spec.Parallelism = new(int32(2)) })
			}))
		}},
		{"loses a pod that has ended", batchv1.JobSpec{Completions: new(int32(2))}, workload.Sequence(after(workload.Succeed()), workload.After(time.Minute, after(workload.Succeed()))), func(t *testing.T, k *kube.Cluster) {
			require.NoError(t, k.RunFor(10500*time.Millisecond))
			pods := k.Clientset().CoreV1().Pods("default")
			ended, err := pods.List(t.Context(), metav1.ListOptions{FieldSelector: "status.phase=Succeeded"})
			require.NoError(t, err)
			require.Len(t, ended.Items, 1)
			ended.Items[0].Labels = nil
			_, err = pods.Update(t.Context(), &ended.Items[0], metav1.UpdateOptions{})
			require.NoError(t, err)
		}},
	} {
		t.Run(test.name, func(t *testing.T) {
			j := &batchv1.Job{ObjectMeta: metav1.ObjectMeta{Name: "pi"}, Spec: test.spec}
			j.Spec.Template.Spec = corev1.PodSpec{
				RestartPolicy: corev1.RestartPolicyNever, Volumes: []corev1.Volume{{Name: "data"}},
				Containers: []corev1.Container{{Name: "pi", Image: "perl:5.34"}},
			}
			want := run(t, j, test.runs, false, test.during)
			assert.Equal(t, want, run(t, j, test.runs, true, test.during))
			assert.NotContains(t, want, job.TrackingFinalizer)
		})
	}
}

// running starts a controller on a cluster whose own controllers are disabled. It stops when the test ends.
func running(t *testing.T, w workload.Workload, with controller.Controller) (*kube.Cluster, *fake.Clientset) {
	t.Helper()
	k, err := kube.New(sim.Config{Workload: w, Reconciler: idle{}, CronJobReconciler: idleCron{}})
	require.NoError(t, err)
	c := k.Clientset()
	with.Client = c
	go func() { assert.NoError(t, with.Run(t.Context())) }()
	synctest.Wait()
	return k, c
}

func simple(spec batchv1.JobSpec) *batchv1.Job {
	spec.Template.Spec.RestartPolicy = corev1.RestartPolicyNever
	spec.Template.Spec.Containers = []corev1.Container{{Name: "pi", Image: "perl:5.34"}}
	return &batchv1.Job{ObjectMeta: metav1.ObjectMeta{Name: "pi"}, Spec: spec}
}

// A stale informer does not make the controller create or count a pod twice.
func TestALateInformer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k, err := kube.New(sim.Config{Reconciler: idle{}, CronJobReconciler: idleCron{}, Workload: workload.Attempts(
			workload.Range{First: 1, Last: 3, Do: workload.Fail()}).Else(workload.After(1300*time.Millisecond, workload.Succeed()))})
		require.NoError(t, err)
		c := k.Clientset()
		c.PrependWatchReactor("pods", func(a clienttesting.Action) (bool, watch.Interface, error) {
			w, err := k.Tracker().Watch(a.GetResource(), a.GetNamespace(), a.(clienttesting.WatchActionImpl).ListOptions)
			context.AfterFunc(t.Context(), w.Stop)
			late := make(chan watch.Event)
			go func() {
				defer close(late)
				for e := range w.ResultChan() {
					select {
					case <-time.After(700 * time.Millisecond):
						late <- e
					case <-t.Context().Done():
						return
					}
				}
			}()
			return true, watch.NewProxyWatcher(late), err
		})
		go func() { assert.NoError(t, controller.Controller{Client: c}.Run(t.Context())) }()
		synctest.Wait()
		j, err := c.BatchV1().Jobs("default").Create(t.Context(), simple(batchv1.JobSpec{Completions: new(int32(4)), Parallelism: new(int32(2))}), metav1.CreateOptions{})
		require.NoError(t, err)
		require.NoError(t, k.Run())
		pods, err := c.CoreV1().Pods("default").List(t.Context(), metav1.ListOptions{})
		require.NoError(t, err)
		assert.Len(t, pods.Items, 7)
		assert.Contains(t, describe(t, k, j), "succeeded 4 failed 3")
	})
}

// slow is a clientset that delays requests for pods.
type (
	slow     struct{ *fake.Clientset }
	slowCore struct{ typedcorev1.CoreV1Interface }
	slowPods struct{ typedcorev1.PodInterface }
)

const latency = 100 * time.Millisecond

func (s slow) CoreV1() typedcorev1.CoreV1Interface { return slowCore{s.Clientset.CoreV1()} }

func (s slowCore) Pods(namespace string) typedcorev1.PodInterface {
	return slowPods{s.CoreV1Interface.Pods(namespace)}
}

func (s slowPods) Create(ctx context.Context, p *corev1.Pod, o metav1.CreateOptions) (*corev1.Pod, error) {
	time.Sleep(latency)
	return s.PodInterface.Create(ctx, p, o)
}

func (s slowPods) Delete(ctx context.Context, name string, o metav1.DeleteOptions) error {
	time.Sleep(latency)
	return s.PodInterface.Delete(ctx, name, o)
}

func (s slowPods) Patch(ctx context.Context, name string, as types.PatchType, data []byte, o metav1.PatchOptions, of ...string) (*corev1.Pod, error) {
	time.Sleep(latency)
	return s.PodInterface.Patch(ctx, name, as, data, o, of...)
}

// The controller sends pod requests concurrently. It creates pods in batches of 1, 2, 4 and so on,
// and it deletes pods and removes their finalizers all at once.
func TestASlowServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k, err := kube.New(sim.Config{Workload: workload.Hang(), Reconciler: idle{}, CronJobReconciler: idleCron{}})
		require.NoError(t, err)
		c := k.Clientset()
		go func() { assert.NoError(t, controller.Controller{Client: slow{c}}.Run(t.Context())) }()
		synctest.Wait()
		_, err = c.BatchV1().Jobs("default").Create(t.Context(), simple(batchv1.JobSpec{
			Completions: new(int32(100)), Parallelism: new(int32(100)), ActiveDeadlineSeconds: new(int64(10)),
		}), metav1.CreateOptions{})
		require.NoError(t, err)
		require.NoError(t, k.RunFor(2*time.Second))
		pods, err := c.CoreV1().Pods("default").List(t.Context(), metav1.ListOptions{})
		require.NoError(t, err)
		assert.Len(t, pods.Items, 100)
		require.NoError(t, k.RunFor(12*time.Second))
		j, err := c.BatchV1().Jobs("default").Get(t.Context(), "pi", metav1.GetOptions{})
		require.NoError(t, err)
		assert.Equal(t, int32(100), j.Status.Failed)
		assert.True(t, slices.ContainsFunc(j.Status.Conditions, func(c batchv1.JobCondition) bool { return c.Type == batchv1.JobFailed }))
	})
}

// Failed requests are retried. A pod that could not be created does not count as a failed pod.
func TestRefusals(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k, c := running(t, workload.After(1300*time.Millisecond, workload.Succeed()), controller.Controller{})
		refused := map[string]int{}
		for _, call := range []struct{ verb, resource string }{{"create", "pods"}, {"patch", "pods"}, {"update", "jobs"}} {
			c.PrependReactor(call.verb, call.resource, func(a clienttesting.Action) (bool, runtime.Object, error) {
				refused[call.verb]++
				return refused[call.verb]%3 != 0, nil, apierrors.NewInternalError(errors.New("no luck"))
			})
		}
		j, err := c.BatchV1().Jobs("default").Create(t.Context(), simple(batchv1.JobSpec{Completions: new(int32(3)), Parallelism: new(int32(2))}), metav1.CreateOptions{})
		require.NoError(t, err)
		require.NoError(t, k.Run())
		assert.Contains(t, describe(t, k, j), "succeeded 3 failed 0")
		assert.Greater(t, min(refused["create"], refused["patch"], refused["update"]), 3)
		synctest.Wait()
		events, err := c.CoreV1().Events("default").List(t.Context(), metav1.ListOptions{})
		require.NoError(t, err)
		reasons := map[string]bool{}
		for _, e := range events.Items {
			if e.Source.Component == "job-controller" {
				reasons[e.Reason] = true
			}
		}
		assert.Equal(t, map[string]bool{"FailedCreate": true, "SuccessfulCreate": true, "Completed": true}, reasons)
	})
}

// With ManagedBy set, the controller manages only the Jobs with that spec.managedBy. The simulated
// cluster's built-in controller manages the others.
func TestManagedBy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k, err := kube.New(sim.Config{Workload: workload.Hang()})
		require.NoError(t, err)
		c := k.Clientset()
		go func() {
			assert.NoError(t, controller.Controller{Client: c, ManagedBy: "example.com/ours"}.Run(t.Context()))
		}()
		synctest.Wait()
		theirs := simple(batchv1.JobSpec{})
		theirs.Name = "theirs"
		ours := simple(batchv1.JobSpec{ManagedBy: new("example.com/ours")})
		for _, j := range []*batchv1.Job{ours, theirs} {
			_, err := c.BatchV1().Jobs("default").Create(t.Context(), j, metav1.CreateOptions{})
			require.NoError(t, err)
		}
		require.NoError(t, k.RunFor(10*time.Second))
		pods, err := c.CoreV1().Pods("default").List(t.Context(), metav1.ListOptions{})
		require.NoError(t, err)
		assert.Len(t, pods.Items, 2)

		// Deleting a Job removes the tracking finalizer from its pods.
		background := metav1.DeletePropagationBackground
		require.NoError(t, c.BatchV1().Jobs("default").Delete(t.Context(), "pi", metav1.DeleteOptions{PropagationPolicy: &background}))
		require.NoError(t, k.RunFor(time.Minute))
		pods, err = c.CoreV1().Pods("default").List(t.Context(), metav1.ListOptions{})
		require.NoError(t, err)
		require.Len(t, pods.Items, 1)
		assert.Equal(t, "theirs", pods.Items[0].Labels[job.NameLabel])
	})
}

// A CronJob creates Jobs that include the template's unsimulated fields, and enforces its history limits.
func TestCronJobs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k, c := running(t, workload.After(1300*time.Millisecond, workload.Succeed()), controller.Controller{})
		spec := simple(batchv1.JobSpec{}).Spec
		spec.Template.Spec.ServiceAccountName = "robot"
		_, err := c.BatchV1().CronJobs("default").Create(t.Context(), &batchv1.CronJob{
			ObjectMeta: metav1.ObjectMeta{Name: "hourly"},
			Spec:       batchv1.CronJobSpec{Schedule: "0 * * * *", JobTemplate: batchv1.JobTemplateSpec{Spec: spec}, SuccessfulJobsHistoryLimit: new(int32(2))},
		}, metav1.CreateOptions{})
		require.NoError(t, err)
		require.NoError(t, k.RunFor(5*time.Hour+time.Minute))
		jobs, err := c.BatchV1().Jobs("default").List(t.Context(), metav1.ListOptions{})
		require.NoError(t, err)
		var created []string
		for _, j := range jobs.Items {
			created = append(created, j.CreationTimestamp.UTC().Format("15:04:05"))
			assert.Equal(t, "robot", j.Spec.Template.Spec.ServiceAccountName)
			assert.Equal(t, int32(1), j.Status.Succeeded)
		}
		assert.Equal(t, []string{"04:00:00", "05:00:00"}, created)
		cj, err := c.BatchV1().CronJobs("default").Get(t.Context(), "hourly", metav1.GetOptions{})
		require.NoError(t, err)
		assert.Empty(t, cj.Status.Active)
		assert.Equal(t, "05:00:02", cj.Status.LastSuccessfulTime.UTC().Format("15:04:05"))
	})
}

func TestMistakes(t *testing.T) {
	assert.EqualError(t, controller.Controller{}.Run(t.Context()), "controller: Client: Required value")
	wrong := controller.Controller{Client: fake.NewClientset(), Jobs: job.Controller{MaxUncountedPods: -1}}
	assert.ErrorContains(t, wrong.Run(t.Context()), "controller: MaxUncountedPods: Invalid value: -1")
}
