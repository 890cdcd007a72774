package fakeclient_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
	"github.com/jobsim/jobsim/sim/kube/fakeclient"
	"github.com/jobsim/jobsim/sim/workload"
)

// start returns a cluster whose containers succeed after a minute, and its client.
func start(t *testing.T, objects ...client.Object) (*kube.Cluster, client.Client) {
	t.Helper()
	return startAt(t, time.Time{}, objects...)
}

// startAt is like start, but sets Config.Start.
func startAt(t *testing.T, at time.Time, objects ...client.Object) (*kube.Cluster, client.Client) {
	t.Helper()
	k, err := kube.New(sim.Config{Start: at, Workload: workload.After(time.Minute, workload.Succeed())})
	require.NoError(t, err)
	return k, fakeclient.NewClientBuilder(k, nil).WithObjects(objects...).Build()
}

// read fetches the current version of o from the cluster, without modifying o.
func read[O client.Object](t *testing.T, c client.Client, o O) O {
	t.Helper()
	stored := o.DeepCopyObject().(O)
	require.NoError(t, c.Get(t.Context(), client.ObjectKeyFromObject(o), stored))
	return stored
}

func podsOf(t *testing.T, c client.Client) []corev1.Pod {
	t.Helper()
	var list corev1.PodList
	require.NoError(t, c.List(t.Context(), &list))
	return list.Items
}
