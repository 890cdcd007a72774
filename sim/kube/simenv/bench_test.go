package simenv_test

import (
	"fmt"
	"os"
	"testing"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube/simenv"
)

// BenchmarkBoth starts an environment, creates 100 Jobs and stops the environment, with jobsim and
// with envtest's own kube-apiserver and etcd. KUBEBUILDER_ASSETS names the folder of those programs.
func BenchmarkBoth(b *testing.B) {
	for _, server := range []string{"jobsim", "envtest"} {
		b.Run(server, func(b *testing.B) {
			if server == "envtest" && os.Getenv("KUBEBUILDER_ASSETS") == "" {
				b.Skip("KUBEBUILDER_ASSETS is not set")
			}
			for b.Loop() {
				env := &envtest.Environment{UseExistingCluster: new(false)}
				if server == "jobsim" {
					_, err := simenv.Attach(env, sim.Config{})
					require.NoError(b, err)
				}
				cfg, err := env.Start()
				require.NoError(b, err)
				c, err := client.New(cfg, client.Options{})
				require.NoError(b, err)
				for i := range 100 {
					require.NoError(b, c.Create(ctx, newJob(fmt.Sprint("job-", i))))
				}
				require.NoError(b, env.Stop())
			}
		})
	}
}
