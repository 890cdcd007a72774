package main

import (
	"bufio"
	"context"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/util/cert"
)

// Module sim/kube/clienttest runs the program with real clients.

// runCanceled runs the program as if it got a signal as soon as it was ready.
func runCanceled(t *testing.T, args ...string) (status int, output string) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	var b strings.Builder
	return run(ctx, args, &b, &b), b.String()
}

func TestInvalidFlags(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("bad.yaml", []byte("kind: Workload\nrulez: []\n"), 0o600))
	require.NoError(t, os.WriteFile("large", nil, 0o600))
	require.NoError(t, os.Truncate("large", 33<<20))
	for args, want := range map[string]string{
		"":                                     "--kubeconfig is required",
		"--kubeconfig k --port 1":              "not defined: -port",
		"--kubeconfig k job.yaml":              `unexpected argument "job.yaml"`,
		"--kubeconfig k --speed -1":            "--speed -1: must be a number that is at least 0",
		"--kubeconfig k --seed -1":             "--seed -1: must be a whole number",
		"--kubeconfig k --cluster none.yaml":   "--cluster: open none.yaml",
		"--kubeconfig k --cluster bad.yaml":    "bad.yaml:2",
		"--kubeconfig k --cluster large":       "--cluster: large: the file is too large: limit is 32 MiB",
		"--kubeconfig k --workload large":      "--workload: large: the file is too large",
		"--kubeconfig k --crds large":          "--crds: large: the file is too large",
		"--kubeconfig k --speed NaN":           "--speed NaN: must be",
		"--kubeconfig k --speed 1e9":           "at most 100000",
		"--kubeconfig k --do explode":          "--do: ",
		"--kubeconfig k --do x --workload y":   "cannot be used together",
		"--kubeconfig k --workload none.yaml":  "--workload: open none.yaml",
		"--kubeconfig k --workload bad.yaml":   "rulez",
		"--kubeconfig k --crds bad.yaml":       "bad.yaml",
		"--kubeconfig .":                       "the file exists",
		"--kubeconfig no-such-folder/k.config": "--kubeconfig no-such-folder/k.config: ",
	} {
		status, output := runCanceled(t, strings.Fields(args)...)
		assert.Equal(t, 2, status, args)
		assert.Contains(t, output, want, args)
	}
	files, err := os.ReadDir(".")
	require.NoError(t, err)
	assert.Len(t, files, 2)
}

func TestHelp(t *testing.T) {
	status, output := runCanceled(t, "--help")
	assert.Zero(t, status)
	assert.Equal(t, usage, output)
}

func TestKubeconfigHoldsOnlyTheCA(t *testing.T) {
	config, err := clientcmd.BuildConfigFromFlags("", serve(t).kubeconfig)
	require.NoError(t, err)
	certificates, err := cert.ParseCertsPEM(config.CAData)
	require.NoError(t, err)
	require.Len(t, certificates, 1)
	assert.True(t, certificates[0].IsCA)
}

func TestExistingFileIsNotReplaced(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("file", []byte("mine"), 0o600))
	names := []string{"file"}
	if runtime.GOOS != "windows" { // there, a link takes a privilege
		require.NoError(t, os.Symlink("absent", "link"))
		names = append(names, "link")
	}
	for _, name := range names {
		status, output := runCanceled(t, "--kubeconfig", name)
		assert.Equal(t, 2, status, name)
		assert.Contains(t, output, "choose another name", name)
	}
	assert.Equal(t, "mine", contents(t, "file"))
	assert.NoFileExists(t, "absent")
}

func TestKubeconfigInUseOrChangedIsKept(t *testing.T) {
	path := filepath.Join(t.TempDir(), "kubeconfig")
	ctx, cancel := context.WithCancel(t.Context())
	stdout, w := io.Pipe()
	status := make(chan int, 1)
	go func() {
		defer w.Close()
		status <- run(ctx, []string{"--kubeconfig", path}, w, t.Output())
	}()
	_, err := bufio.NewReader(stdout).ReadString('\n')
	assert.NoError(t, err)
	first := contents(t, path)
	second, _ := runCanceled(t, "--kubeconfig", path)
	assert.Equal(t, 2, second)
	assert.Equal(t, first, contents(t, path))

	assert.NoError(t, os.WriteFile(path, []byte("changed"), 0o600))
	cancel()
	assert.Zero(t, <-status)
	assert.Equal(t, "changed", contents(t, path))
}

func contents(t *testing.T, path string) string {
	data, err := os.ReadFile(path)
	assert.NoError(t, err)
	return string(data)
}

func TestExitWithStdin(t *testing.T) {
	t.Chdir(t.TempDir())
	stdin, parent, err := os.Pipe()
	require.NoError(t, err)
	defer func(old *os.File) { os.Stdin = old }(os.Stdin)
	os.Stdin = stdin
	p := serve(t, "--exit-with-stdin")
	p.ok("GET "+jobsPath, "")
	require.NoError(t, parent.Close())
	assert.Zero(t, p.wait())
	assert.NoFileExists(t, p.kubeconfig)
}
