package cmdinput_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

func TestNodeWarningOnlyIfThePodCannotRun(t *testing.T) {
	for field, warns := range map[string]bool{
		"nodeSelector: {pool: batch}": false, "nodeSelector: {kubernetes.io/os: windows}": false,
		"nodeSelector: {kubernetes.io/hostname: big}": true, "nodeSelector: {kubernetes.io/arch: x86_64}": true, "nodeName: big": true,
	} {
		_, _, stderr := clitest.OnFile(t, clitest.JobWithPodSpec(field+", restartPolicy: Never, containers: [{name: main, image: x}]"), "sweep", "--runs", "1", "--do", "succeed")
		assert.Equal(t, warns, strings.Contains(stderr, "the default node does not match"), field)
	}
}

// The Cluster document that the warning prints makes the Job complete.
func TestSuggestedNodesWork(t *testing.T) {
	folder := filepath.Join("../runcmd/testdata/manifests", "node-selector-default")
	named, arm := filepath.Join(folder, "named.yaml"), filepath.Join(folder, "arm.yaml")
	for _, args := range [][]string{{named, "--do=succeed"}, {arm, named, "--do=succeed"}} { // the node for arm is assumed only until nodes are declared
		_, _, stderr := clitest.Invoke(append([]string{"sweep", "--runs=1"}, args...)...)
		advice, document, _ := strings.Cut(stderr, "---\n")
		document, _, _ = strings.Cut(document, "Note: ")
		assert.Contains(t, advice, "no nodes are declared")
		assert.Contains(t, advice, "outside the folders that you deploy")
		_, _, stderr = clitest.Invoke(append([]string{"run"}, args...)...)
		assert.Contains(t, stderr, document)

		cluster := filepath.Join(t.TempDir(), "nodes.yaml")
		require.NoError(t, os.WriteFile(cluster, []byte(document), 0o600))
		status, _, stderr := clitest.Invoke(append([]string{"run", cluster}, args...)...)
		assert.Zero(t, status)
		assert.Empty(t, stderr)
	}
}
