package kube_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
	"github.com/jobsim/jobsim/sim/workload"
)

// Each pod loads for 15 minutes. A client evicts the first pod five minutes after a checkpoint, and the second pod
// crashes ten minutes after a checkpoint.
func TestAClientsJobHasTheSameAccount(t *testing.T) {
	work := workload.PerContainer(map[string]workload.Workload{
		"load":  workload.MustParseRun("succeed after 15m"),
		"train": workload.MustParseRun("oomKilled after 100m x2, succeed after 4h checkpoint 30m"),
	})
	k, err := kube.New(sim.Config{Workload: work, RecordUsage: true})
	require.NoError(t, err)
	client := k.Clientset()
	j := job.New("train", "train:1").WithInitContainer("load", "load:1").WithTTLSecondsAfterFinished(0)
	_, err = client.BatchV1().Jobs("default").Create(t.Context(), kube.ToJob(j, nil), metav1.CreateOptions{})
	require.NoError(t, err)
	require.NoError(t, k.RunFor(50*time.Minute))
	pods, err := client.CoreV1().Pods("default").List(t.Context(), metav1.ListOptions{})
	require.NoError(t, err)
	require.NoError(t, client.CoreV1().Pods("default").EvictV1(t.Context(), &policyv1.Eviction{Name: pods.Items[0].Name, Namespace: "default"}))
	require.NoError(t, k.Run())

	const wasted = (15 + 5 + 15 + 10) * time.Minute
	require.NoError(t, k.Do(func(c *sim.Cluster) error {
		usage, err := c.Usage()
		require.NoError(t, err)
		assert.Equal(t, wasted, c.Result("default", "train").WastedTime)
		assert.Equal(t, wasted, c.Totals().WastedTime)
		assert.Equal(t, wasted, usage.Jobs[0].WastedTime)
		assert.Equal(t, wasted+15*time.Minute+4*time.Hour, usage.Jobs[0].AllocatedTime)
		assert.Equal(t, job.ReasonCompletionsReached, usage.Jobs[0].Reason)
		return nil
	}))
}
