package kube_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/scheme"
	crclient "sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
	"github.com/jobsim/jobsim/sim/kube/fakeclient"
	"github.com/jobsim/jobsim/sim/workload"
)

var errFailed, errTimeout = errors.New("the Job failed"), errors.New("the wait timed out")

// An awaitFunc waits for a Job that somebody else has created.
type awaitFunc func(ctx context.Context, c kubernetes.Interface, name string, limit time.Duration) error

func hasEnded(j *batchv1.Job) (bool, error) {
	for _, c := range j.Status.Conditions {
		if c.Type == batchv1.JobFailed {
			return true, errFailed
		}
	}
	return j.Status.CompletionTime != nil, nil
}

func awaitByWatch(ctx context.Context, c kubernetes.Interface, name string, limit time.Duration) error {
	w, err := c.BatchV1().Jobs("default").Watch(ctx, metav1.ListOptions{FieldSelector: "metadata.name=" + name})
	if err != nil {
		return err
	}
	defer w.Stop()
	defer time.AfterFunc(limit, w.Stop).Stop()
	for e := range w.ResultChan() {
		if done, err := hasEnded(e.Object.(*batchv1.Job)); done {
			return err
		}
	}
	return errTimeout
}

func awaitByPolling(limit time.Duration, get func() (*batchv1.Job, error)) error {
	for range limit / time.Minute {
		time.Sleep(time.Minute)
		j, err := get()
		if err != nil {
			return err
		}
		if done, err := hasEnded(j); done {
			return err
		}
	}
	return errTimeout
}

func TestAwaitWithAWatch(t *testing.T) { checkAwait(t, awaitByWatch) }

func TestAwaitWithAnInformer(t *testing.T) {
	checkAwait(t, func(ctx context.Context, c kubernetes.Interface, name string, limit time.Duration) error {
		factory := informers.NewSharedInformerFactory(c, 0)
		jobs := factory.Batch().V1().Jobs().Lister().Jobs("default")
		factory.Start(ctx.Done())
		return awaitByPolling(limit, func() (*batchv1.Job, error) { return jobs.Get(name) })
	})
}

func TestPollingWorksWithOrWithoutFollow(t *testing.T) {
	for run, want := range map[string]error{"fail, succeed after 5m": nil, "fail": errFailed, "hang": errTimeout} {
		for _, follows := range []bool{false, true} {
			synctest.Test(t, func(t *testing.T) {
				k, err := kube.New(sim.Config{Workload: workload.MustParseRun(run)})
				require.NoError(t, err)
				if follows {
					defer k.Follow(sim.RealClock{})()
				}
				c, j := fakeclient.NewClientBuilder(k, scheme.Scheme).Build(), exampleJob()
				created := time.Now()
				require.NoError(t, c.Create(t.Context(), j))
				get := func() (*batchv1.Job, error) { return j, c.Get(t.Context(), crclient.ObjectKeyFromObject(j), j) }
				assert.ErrorIs(t, awaitByPolling(time.Hour, get), want, run)
				assert.WithinDuration(t, created, j.Status.StartTime.Time, time.Second)
			})
		}
	}
}

func TestAwaitOfAReplacedJob(t *testing.T) {
	attempts := 0
	counting := workload.Func(func(a workload.Attempt) workload.Outcome {
		if attempts++; attempts == 1 {
			return workload.Fail().Run(a)
		}
		return workload.Succeed().Run(a)
	})
	for second, w := range map[error]workload.Workload{errFailed: workload.MustParseRun("fail, succeed"), nil: counting} {
		synctest.Test(t, func(t *testing.T) {
			k, err := kube.New(sim.Config{Workload: w})
			require.NoError(t, err)
			defer k.Follow(sim.RealClock{})()
			jobs, j := k.Clientset().BatchV1().Jobs("default"), exampleJob()
			j.Spec.BackoffLimit = new(int32(0))
			for _, want := range []error{errFailed, second} {
				_, err = jobs.Create(t.Context(), j, metav1.CreateOptions{})
				require.NoError(t, err)
				assert.ErrorIs(t, awaitByWatch(t.Context(), k.Clientset(), j.Name, time.Hour), want)
				require.NoError(t, jobs.Delete(t.Context(), j.Name, metav1.DeleteOptions{PropagationPolicy: new(metav1.DeletePropagationBackground)}))
			}
		})
	}
}

func TestEveryStatusIncludesARetry(t *testing.T) {
	sawRetry := false
	checkEveryStatus(t, func(j *batchv1.Job) bool {
		done, err := hasEnded(j)
		sawRetry = sawRetry || j.Status.Failed > 0 && !done
		return err != nil
	})
	assert.True(t, sawRetry)
}
