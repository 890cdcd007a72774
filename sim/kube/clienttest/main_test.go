package clienttest

import (
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/go-logr/logr"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/yaml"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestMain(m *testing.M) {
	ctrl.SetLogger(logr.Discard())
	// kubectl calls signal.Notify, and the first call in a process must be outside a bubble.
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGALRM)
	signal.Stop(signals)
	m.Run()
}

// newCluster returns a cluster that serves Reports. run describes what its containers do.
func newCluster(t *testing.T, run string) *kube.Cluster {
	t.Helper()
	k, err := kube.New(sim.Config{Workload: workload.MustParseRun(run), NumberedPods: true})
	require.NoError(t, err)
	require.NoError(t, k.InstallCRDs("testdata/crds"))
	return k
}

// configFlags connects kubectl's and Helm's libraries to k. They do not read the user's kubeconfig.
func configFlags(t *testing.T, k *kube.Cluster) *genericclioptions.ConfigFlags {
	t.Helper()
	dir := t.TempDir()
	flags := genericclioptions.NewConfigFlags(false)
	flags.KubeConfig, flags.CacheDir = new(filepath.Join(dir, "empty")), &dir
	flags.APIServer, flags.Namespace = &k.RESTConfig().Host, new("default")
	flags.WrapConfigFn = func(*rest.Config) *rest.Config { return k.RESTConfig() }
	require.NoError(t, os.WriteFile(*flags.KubeConfig, nil, 0o600))
	return flags
}

// read decodes a manifest in testdata.
func read[T any](t *testing.T, name string) *T {
	t.Helper()
	data, err := os.ReadFile(filepath.Join("testdata", name))
	require.NoError(t, err)
	object := new(T)
	require.NoError(t, yaml.Unmarshal(data, object))
	return object
}

func piJob(t *testing.T) *batchv1.Job { return read[batchv1.Job](t, "job.yaml") }
