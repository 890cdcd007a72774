package kube_test

import (
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
	"github.com/jobsim/jobsim/sim/workload"
)

// A callback of the cluster gets an error if it uses a client, because the call would deadlock.
func TestAClientInsideTheCluster(t *testing.T) {
	const refused = "kube: a callback, such as a Workload or a function passed to At, must not use the cluster's clients; use the cluster that it receives"
	var k *kube.Cluster
	look := func() error {
		_, err := k.Clientset().BatchV1().Jobs("default").List(ctx, metav1.ListOptions{})
		return err
	}
	asked := 0
	k, err := kube.New(sim.Config{Workload: workload.Func(func(workload.Attempt) workload.Outcome {
		asked++
		assert.EqualError(t, look(), refused)
		return workload.Outcome{}
	})})
	require.NoError(t, err)
	require.NoError(t, k.Do(func(c *sim.Cluster) error {
		assert.EqualError(t, look(), refused)
		c.At(time.Second, func(*sim.Cluster) error { return look() })
		return nil
	}))
	assert.ErrorContains(t, k.RunFor(time.Minute), refused)
	_, err = k.Clientset().BatchV1().Jobs("default").Create(ctx, pi(), metav1.CreateOptions{})
	require.NoError(t, err)
	require.NoError(t, k.Run())
	assert.Equal(t, 1, asked)

	synctest.Test(t, func(t *testing.T) {
		k, err = kube.New(sim.Config{})
		require.NoError(t, err)
		defer k.Follow(sim.RealClock{})()
		var called atomic.Bool
		require.NoError(t, k.Do(func(c *sim.Cluster) error {
			c.At(time.Second, func(*sim.Cluster) error {
				called.Store(true)
				assert.ErrorContains(t, look(), "must use the cluster that it is given")
				return nil
			})
			return nil
		}))
		time.Sleep(time.Minute)
		assert.True(t, called.Load())
	})
}

// Driving the cluster from two places at once results in an error, not in undefined behavior.
func TestTwoDrivers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const refused = "kube: Follow was called during a run, or while another clock drove the cluster"
		twice, err := kube.New(sim.Config{})
		require.NoError(t, err)
		defer twice.Follow(sim.RealClock{})()
		twice.Follow(sim.RealClock{})()
		_, err = twice.Clientset().BatchV1().Jobs("default").List(t.Context(), metav1.ListOptions{})
		assert.EqualError(t, err, refused)

		beside, err := kube.New(sim.Config{})
		require.NoError(t, err)
		go func() {
			time.Sleep(time.Second)
			assert.ErrorContains(t, beside.Run(), "the cluster is already running")
			beside.Follow(sim.RealClock{})()
		}()
		assert.EqualError(t, beside.RunFor(time.Minute), refused)
	})
}

// In a bubble, a run with no task due waits for other goroutines to change the cluster, but only for a limited time.
func TestARunWaitsForTheBubble(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k, err := kube.New(sim.Config{})
		require.NoError(t, err)
		jobs := k.Clientset().BatchV1().Jobs("default")
		j := pi()
		j.Spec.Suspend = new(true)
		_, err = jobs.Create(t.Context(), j, metav1.CreateOptions{})
		require.NoError(t, err)
		go func() {
			time.Sleep(time.Hour)
			j, err := jobs.Get(t.Context(), "pi", metav1.GetOptions{})
			assert.NoError(t, err)
			j.Spec.Suspend = new(false)
			_, err = jobs.Update(t.Context(), j, metav1.UpdateOptions{})
			assert.NoError(t, err)
		}()
		require.NoError(t, k.Run())
		j, err = jobs.Get(t.Context(), "pi", metav1.GetOptions{})
		require.NoError(t, err)
		assert.Equal(t, time.Hour, j.Status.StartTime.Sub(j.CreationTimestamp.Time))

		began := time.Now()
		var idle *sim.IdleError
		err = k.RunUntil(func(*sim.Cluster) bool { return false })
		assert.True(t, errors.As(err, &idle), "%v", err)
		assert.Equal(t, 24*time.Hour, time.Since(began).Round(time.Hour))
	})
}
