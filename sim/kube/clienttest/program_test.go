//go:build unix

package clienttest

import (
	"bufio"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	helmkube "helm.sh/helm/v4/pkg/kube"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
)

// program is a running jobsim-apiserver.
type program struct {
	*exec.Cmd
	kubectl
	kubeconfig string
	stderr     strings.Builder
}

// startProgram returns when the program is ready for requests.
func startProgram(t *testing.T, path string, args ...string) *program {
	t.Helper()
	dir := t.TempDir()
	p := &program{kubeconfig: filepath.Join(dir, "kubeconfig"), kubectl: kubectl{t, genericclioptions.NewConfigFlags(false)}}
	p.flags.KubeConfig, p.flags.CacheDir = &p.kubeconfig, &dir
	p.Cmd = exec.CommandContext(t.Context(), path, append(args, "--kubeconfig", p.kubeconfig)...)
	p.Stderr = &p.stderr
	stdout, err := p.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, p.Start())
	t.Cleanup(func() { _ = p.Wait() }) // needed only if the test fails before it calls Wait
	line, _ := bufio.NewReader(stdout).ReadString('\n')
	require.Contains(t, line, "Serving on https://127.0.0.1:")
	return p
}

func TestProgram(t *testing.T) {
	path := filepath.Join(t.TempDir(), "jobsim-apiserver")
	output, err := exec.Command("go", "build", "-C", "../cmd/jobsim-apiserver", "-ldflags=-s", "-o", path).CombinedOutput()
	require.NoError(t, err, "%s", output)

	t.Run("is diagnosed by the kubectl plugin", func(t *testing.T) { testPlugin(t, path) })

	t.Run("serves until a signal", func(t *testing.T) {
		ctx := t.Context()
		p := startProgram(t, path, "--do", "fail x2, succeed after 1m", "--speed", "600", "--crds", "testdata/crds")
		info, err := os.Stat(p.kubeconfig)
		require.NoError(t, err)
		assert.Equal(t, os.FileMode(0o600), info.Mode())

		p.expect("apply -f testdata/job.yaml -f testdata/report.yaml", "pi created", "sales created")
		p.expect("wait --for=condition=Complete job/pi --timeout=1m", "condition met")
		p.expect("get job pi -o jsonpath={.status.failed}", "^2$")

		config, err := p.flags.ToRESTConfig()
		require.NoError(t, err)
		c := kubernetes.NewForConfigOrDie(config)
		large := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "large"}, Data: map[string]string{"a": strings.Repeat("x", 3<<20)}}
		_, err = c.CoreV1().ConfigMaps("default").Create(ctx, large, metav1.CreateOptions{})
		assert.True(t, apierrors.IsRequestEntityTooLargeError(err), "%v", err)

		for _, config.BearerToken = range []string{"", "wrong"} {
			err := kubernetes.NewForConfigOrDie(config).BatchV1().Jobs("default").Delete(ctx, "pi", metav1.DeleteOptions{})
			assert.True(t, apierrors.IsUnauthorized(err), "%v", err)
		}
		p.expect("get jobs,configmaps -o name", "^job.batch/pi\nconfigmap/kube-root-ca.crt\n$")

		// An open watch does not keep the program alive.
		w, err := c.BatchV1().Jobs("default").Watch(ctx, metav1.ListOptions{})
		require.NoError(t, err)
		defer w.Stop()
		require.NoError(t, p.Process.Signal(syscall.SIGTERM))
		assert.NoError(t, p.Wait())
		assert.Empty(t, p.stderr.String())
		assert.NoFileExists(t, p.kubeconfig)
	})

	// At this speed the hook Job, whose TTL is zero, finishes before Helm starts to watch it.
	t.Run("installs the chart of helm create", func(t *testing.T) {
		p := startProgram(t, path, "--do", "succeed", "--speed", "1000")
		for _, name := range []string{"a", "b", "c"} {
			require.NoError(t, installDemo(t, p.flags, name, helmkube.StatusWatcherStrategy, nil))
		}
		p.expect("get deployment c-demo -o jsonpath={.status.readyReplicas}", "^1$")
		p.expect("wait --for=delete job/migrate --timeout=1m")
	})

	t.Run("serves a Job that no rule matches", func(t *testing.T) {
		p := startProgram(t, path, "--workload", "testdata/other.workload.yaml", "--speed", "600")
		var warnings strings.Builder
		p.flags.WrapConfigFn = func(c *rest.Config) *rest.Config { // as kubectl's root command does
			c.WarningHandler = rest.NewWarningWriter(&warnings, rest.WarningWriterOptions{})
			return c
		}
		p.expect("apply -f testdata/job.yaml", "pi created")
		assert.Contains(t, warnings.String(), "Warning: assumed to succeed after 5s: container main of job pi")
		p.expect("wait --for=condition=Complete job/pi --timeout=1m", "condition met")
		require.NoError(t, p.Process.Signal(syscall.SIGTERM))
		assert.NoError(t, p.Wait())
	})
}
