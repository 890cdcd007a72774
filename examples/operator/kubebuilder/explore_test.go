package kubebuilder

import (
	"context"
	"errors"
	"testing"

	. "github.com/onsi/gomega"
	"k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/jobsim/jobsim/examples/operator/backup"
	"github.com/jobsim/jobsim/sim/kube/simenv"
)

func TestEveryFailure(t *testing.T) {
	NewWithT(t).Expect(backup.AddToScheme(scheme.Scheme)).To(Succeed()) // BeforeSuite does not run for this test
	simenv.Explore(t, simenv.Scenario{
		Env:    &envtest.Environment{CRDDirectoryPaths: crdPaths, Scheme: scheme.Scheme},
		Config: simConfig,
		Operator: func(t testing.TB, c *simenv.Case) {
			NewWithT(t).Expect(runManager(t.Context(), c.Config)).To(Succeed())
		},
		Create: func(t testing.TB, c *simenv.Case) {
			NewWithT(t).Expect(c.Client.Create(t.Context(), nightly())).To(Succeed())
		},
		Result: func(ctx context.Context, c client.Client) (done bool, err error) {
			b := nightly()
			if err := c.Get(ctx, client.ObjectKeyFromObject(b), b); err != nil {
				return false, err
			}
			if b.Status.Phase == backup.Failed {
				return true, errors.New(b.Status.Message)
			}
			return b.Status.Phase == backup.Done, nil
		},
	})
}
