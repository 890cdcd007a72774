package step

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
	"github.com/jobsim/jobsim/sim/workload"
)

// The step polls its Jobs, which run in the bubble's time while it sleeps.
func TestStep(t *testing.T) {
	for _, test := range []struct {
		name  string
		codes map[string]workload.Workload
		takes time.Duration
		err   string
	}{
		{"works at once", nil, 10 * time.Second, ""},
		{"works the second time", map[string]workload.Workload{"load-1": workload.Exit(75)}, 10*time.Minute + 15*time.Second, ""},
		{"is not worth a second try", map[string]workload.Workload{"load-1": workload.Exit(1)}, 5 * time.Second, "job load-1: exit code 1"},
		{"gives up", map[string]workload.Workload{
			"load-1": workload.Exit(75), "load-2": workload.Exit(75), "load-3": workload.Exit(75),
		}, 20*time.Minute + 15*time.Second, "job load-3: exit code 75"},
	} {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				k, err := kube.New(sim.Config{Workload: workload.PerJob(test.codes).Else(workload.Default())})
				require.NoError(t, err)
				defer k.Follow(sim.RealClock{})()

				began := time.Now()
				err = load.Run(t.Context(), k.Clientset())
				assert.Equal(t, test.takes, time.Since(began))
				if test.err == "" {
					require.NoError(t, err)
				} else {
					require.EqualError(t, err, test.err)
				}
			})
		})
	}
}
