package queue

import (
	"fmt"
	"strings"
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

// Jobs run one at a time, for ten minutes each. An urgent Job arrives after three minutes, so the
// first Job is suspended and later restarts.
func TestQueue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k, err := kube.New(sim.Config{Workload: workload.After(10*time.Minute, workload.Succeed())})
		require.NoError(t, err)
		c := k.Clientset()
		go (&Queue{Client: c, Slots: 1, Pool: pool}).Run(t.Context())

		submit(t, c, "first", "0")
		submit(t, c, "second", "0")
		require.NoError(t, k.RunFor(3*time.Minute))
		submit(t, c, "urgent", "9")
		require.NoError(t, k.Run())

		list, err := c.BatchV1().Jobs("default").List(t.Context(), metav1.ListOptions{})
		require.NoError(t, err)
		var ran strings.Builder
		for _, j := range list.Items {
			begin, end := j.Status.StartTime.Sub(j.CreationTimestamp.Time), j.Status.CompletionTime.Sub(j.CreationTimestamp.Time)
			fmt.Fprintln(&ran, j.Name, begin.Round(time.Minute), end.Round(time.Minute), j.Spec.Template.Spec.NodeSelector)
		}
		assert.Equal(t, "first 13m0s 23m0s map[pool:batch]\nsecond 23m0s 33m0s map[pool:batch]\nurgent 0s 10m0s map[pool:batch]\n", ran.String())
	})
}
