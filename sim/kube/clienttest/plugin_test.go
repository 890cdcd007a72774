//go:build unix

package clienttest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"k8s.io/kubectl/pkg/cmd/get"
	cmdutil "k8s.io/kubectl/pkg/cmd/util"
)

// If the test binary is started under the name kubectl, it acts as kubectl get. The server has no
// RBAC, so the variable FORBIDDEN lists the resources for which the command pretends to be denied.
func init() {
	if filepath.Base(os.Args[0]) != "kubectl" {
		return
	}
	if slices.Contains(strings.Fields(os.Getenv("FORBIDDEN")), os.Args[2]) {
		fmt.Fprintf(os.Stderr, "Error from server (Forbidden): %s is forbidden\n", os.Args[2])
		os.Exit(1)
	}
	root, flags := &cobra.Command{Use: "kubectl"}, genericclioptions.NewConfigFlags(true)
	flags.AddFlags(root.PersistentFlags())
	root.AddCommand(get.NewCmdGet("kubectl", cmdutil.NewFactory(flags), genericiooptions.IOStreams{Out: os.Stdout, ErrOut: os.Stderr}))
	cmdutil.CheckErr(root.Execute())
	os.Exit(0)
}

// testPlugin runs kubectl-jobsim against the jobsim-apiserver at the given path.
func testPlugin(t *testing.T, server string) {
	bin := t.TempDir()
	build := exec.Command("go", "build", "-ldflags=-s", "-o", bin, "./examples/kubectl-jobsim")
	build.Dir = "../../.."
	output, err := build.CombinedOutput()
	require.NoError(t, err, "%s", output)
	self, err := os.Executable()
	require.NoError(t, err)
	require.NoError(t, os.Symlink(self, filepath.Join(bin, "kubectl")))

	// At this speed, the cluster's clock is soon ahead of the plugin's.
	p := startProgram(t, server, "--do", "oomKilled after 5s", "--speed", "600")
	p.expect("apply -f testdata/job.yaml", "pi created")
	p.expect("wait --for=condition=Failed job/pi --timeout=1m", "condition met")
	const failed = `Job pi failed after (?s:.*)ran out of memory(?s:.*)\nNext: kubectl logs pod/pi-\w+ -c main -n default --kubeconfig \S+\n$`
	for _, test := range []struct {
		args, forbidden, want string
		status                int
	}{
		{"job/pi", "", "^" + failed, 0},
		{"-A -n other", "events cronjobs.batch", "(?s)cannot list cronjobs.batch.*cannot list events.*" + failed, 0},
		{"-n other", "", "^There are no Jobs", 0},
		{"-o json", "", `"kind":"OOMKilled"`, 0},
		{"cronjob/pi", "", `"pi" was not found`, 2},
		{"--context other", "", "context.*other", 2},
		{"", "jobs.batch", "jobs.batch is forbidden\nerror: ", 2},
		{"pi", "", "Usage: ", 2},
	} {
		plugin := exec.Command(filepath.Join(bin, "kubectl-jobsim"), append(strings.Fields("diagnose "+test.args), "--kubeconfig", p.kubeconfig)...)
		plugin.Env = []string{"PATH=" + bin, "HOME=" + bin, "FORBIDDEN=" + test.forbidden}
		output, _ := plugin.CombinedOutput() // the exit status is checked below
		assert.Equal(t, test.status, plugin.ProcessState.ExitCode(), test.args)
		assert.Regexp(t, test.want, string(output), test.args)
	}
}
