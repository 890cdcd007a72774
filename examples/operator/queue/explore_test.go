package queue

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/kube/simenv"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestInterruptedQueue(t *testing.T) {
	simenv.Explore(t, simenv.Scenario{
		Config: sim.Config{Workload: workload.MustParseRun("succeed after 10m")},
		Search: explore.Search{Disruptions: explore.Named("write-fails", "write-timeout", "crash")},
		Operator: func(t testing.TB, c *simenv.Case) {
			q := &Queue{Client: kubernetes.NewForConfigOrDie(c.Config), Slots: 1, Pool: pool}
			assert.NoError(t, q.Run(t.Context()))
		},
		Create: func(t testing.TB, c *simenv.Case) {
			clientset := kubernetes.NewForConfigOrDie(c.Config)
			submit(t, clientset, "first", "0")
			submit(t, clientset, "second", "0")
		},
		Check: func(t testing.TB, c *simenv.Case) {
			jobs, err := kubernetes.NewForConfigOrDie(c.Config).BatchV1().Jobs("default").List(t.Context(), metav1.ListOptions{})
			require.NoError(t, err)
			for _, j := range jobs.Items {
				assert.EqualValues(t, 1, j.Status.Succeeded, j.Name)
			}
		},
	})
}
