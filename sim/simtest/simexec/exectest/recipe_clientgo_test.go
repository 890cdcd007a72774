//go:build linux && (amd64 || arm64)

package exectest

import (
	"testing"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
	"github.com/jobsim/jobsim/sim/simtest/simexec"
	"github.com/stretchr/testify/require"
	"k8s.io/client-go/kubernetes"
)

func serveKubernetes(t testing.TB, w *simexec.World) kubernetes.Interface {
	cluster, err := kube.New(sim.Config{})
	require.NoError(t, err)
	w.HTTP = cluster.Handler()
	return cluster.Clientset()
}
