package runjob

import (
	"strings"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
	"github.com/jobsim/jobsim/sim/kube/simenv"
	"github.com/jobsim/jobsim/sim/workload"
)

func migration() *batchv1.Job {
	j := &batchv1.Job{Namespace: "default", Name: "migrate"}
	j.Spec.BackoffLimit = new(int32(2))
	j.Spec.Template.Spec = corev1.PodSpec{RestartPolicy: corev1.RestartPolicyNever, Containers: []corev1.Container{{Name: "main", Image: "migrate"}}}
	return j
}

func TestWatch(t *testing.T) {
	simenv.Explore(t, simenv.Scenario{
		Config: sim.Config{Workload: workload.MustParseRun("succeed after 2h")},
		Run: func(t testing.TB, c *simenv.Case) error {
			return Watch(t.Context(), kubernetes.NewForConfigOrDie(c.Config), migration())
		},
	})
}

func TestPoll(t *testing.T) {
	simenv.Explore(t, simenv.Scenario{
		Config: sim.Config{Workload: workload.MustParseRun("succeed after 1m")},
		Run: func(t testing.TB, c *simenv.Case) error {
			return Poll(t.Context(), kubernetes.NewForConfigOrDie(c.Config), migration())
		},
		Check: func(t testing.TB, c *simenv.Case) {
			if jobs := c.Jobs(); len(jobs) > 0 && jobs[0].Status == job.Failed {
				assert.ErrorIs(t, c.Err, ErrFailed)
			}
		},
	})
}

func TestLongNames(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k, err := kube.New(sim.Config{})
		require.NoError(t, err)
		defer k.Follow(sim.RealClock{})()
		j := migration()
		j.Name = "db." + strings.Repeat("x", 51)
		assert.NoError(t, Poll(t.Context(), k.Clientset(), j))
		j.Name += "x"
		assert.ErrorContains(t, Poll(t.Context(), k.Clientset(), j), "must be no more than 63")
	})
}
