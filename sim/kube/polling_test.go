package kube_test

import (
	"context"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
	"github.com/jobsim/jobsim/sim/workload"
)

// A client waits for a Job's completion without sleeping, and ignores errors.
func TestEndlessPollingIsAnError(t *testing.T) {
	slow.Test(t)
	for name, run := range map[string]func(*kube.Cluster) error{
		"Run":    (*kube.Cluster).Run,
		"RunFor": func(k *kube.Cluster) error { return k.RunFor(time.Hour) },
		"Follow": func(k *kube.Cluster) error {
			defer k.Follow(sim.RealClock{})()
			time.Sleep(time.Minute)
			return k.Do(func(*sim.Cluster) error { return nil })
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				k := newCluster(t, workload.Hang())
				var c kubernetes.Interface = k.Clientset()
				if name == "RunFor" {
					c = kubernetes.NewForConfigOrDie(k.RESTConfig())
				}
				must(c.BatchV1().Jobs("default").Create(ctx, pi(), metav1.CreateOptions{}))
				polling, stop := context.WithCancel(t.Context())
				stopped := make(chan struct{})
				go func() {
					defer close(stopped)
					time.Sleep(time.Second)
					_, _ = c.CoreV1().Pods("default").List(polling, metav1.ListOptions{})
					for polling.Err() == nil {
						_, _ = c.CoreV1().Secrets("default").Get(polling, "result", metav1.GetOptions{})
					}
				}()
				err := run(k)
				stop()
				<-stopped
				assert.ErrorContains(t, err, `beyond 1s`)
				assert.ErrorContains(t, err, `the busiest is "GET secrets default/result"`)
			})
		})
	}
}

// A client rewrites an object until its Job has a pod.
func TestBusyWriterDoesNotStarveTheJobController(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := newCluster(t, workload.Hang())
		c, rounds := kubernetes.NewForConfigOrDie(k.RESTConfig()), 0
		go func() {
			time.Sleep(time.Second)
			j := must(c.BatchV1().Jobs("default").Create(ctx, pi(), metav1.CreateOptions{}))
			m := must(c.CoreV1().ConfigMaps("default").Create(ctx, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "m"}}, metav1.CreateOptions{}))
			for ; j.Status.Active == 0 && rounds < 2000; rounds++ {
				m.Data = map[string]string{"round": strconv.Itoa(rounds)}
				m = must(c.CoreV1().ConfigMaps("default").Update(ctx, m, metav1.UpdateOptions{}))
				j = must(c.BatchV1().Jobs("default").Get(ctx, "pi", metav1.GetOptions{}))
			}
		}()
		require.NoError(t, k.RunFor(time.Minute))
		assert.Less(t, rounds, 2000)
	})
}
