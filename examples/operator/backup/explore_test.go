package backup

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/kube/simenv"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestEveryFailure(t *testing.T) { simenv.Explore(t, scenario(t, nightly())) }

// The search never varies its input, so an awkward name needs a search of its own.
func TestLongestName(t *testing.T) {
	longest := nightly()
	longest.Name = "db." + strings.Repeat("x", 57)
	s := scenario(t, longest)
	s.Search.Disruptions = explore.Named("oom") // makes the operator name a second Job
	s.Check = func(t testing.TB, c *simenv.Case) {
		tooLong := longest.DeepCopyObject().(*Backup)
		tooLong.Name += "x"
		assert.ErrorContains(t, c.Client.Create(t.Context(), tooLong), "metadata.name: Too long")
	}
	simenv.Explore(t, s)
}

func scenario(t *testing.T, input *Backup) simenv.Scenario {
	return simenv.Scenario{
		Env:    &envtest.Environment{CRDDirectoryPaths: []string{"testdata"}, Scheme: newScheme(t)},
		Config: sim.Config{Workload: workload.MustParseRun("succeed after 10m")},
		Operator: func(t testing.TB, c *simenv.Case) {
			options := manager.Options{Scheme: c.Client.Scheme(), Metrics: metricsserver.Options{BindAddress: "0"}}
			options.Controller.SkipNameValidation = new(true)
			mgr, err := manager.New(c.Config, options)
			require.NoError(t, err)
			require.NoError(t, builder.ControllerManagedBy(mgr).For(&Backup{}).Owns(&batchv1.Job{}).Complete(&Reconciler{mgr.GetClient()}))
			assert.NoError(t, mgr.Start(t.Context()))
		},
		Create: func(t testing.TB, c *simenv.Case) {
			require.NoError(t, c.Client.Create(t.Context(), input.DeepCopyObject().(*Backup)))
		},
		Result: func(ctx context.Context, c client.Client) (done bool, err error) {
			b := new(Backup)
			if err := c.Get(ctx, client.ObjectKeyFromObject(input), b); err != nil {
				return false, err
			}
			if b.Status.Phase == Failed {
				return true, errors.New(b.Status.Message)
			}
			return b.Status.Phase == Done, nil
		},
	}
}
