package cmdinput_test

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

func TestShortcutsNameWhatTheyIgnore(t *testing.T) {
	const apart = "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: a, labelSelector: {}}]}}"
	const beside = "affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: a, labelSelector: {matchLabels: {app: db}}}]}}"
	for want, input := range map[string]string{
		"the Cluster document's nodes, jobController;": clitest.PollCronJob + clitest.ClusterDocument("nodes: [{name: a}], jobController: {maxUncountedPods: 5}"),
		"ResourceQuota q;":                      clitest.PollCronJob + clitest.QuotaDocument("default", "pods: 1"),
		"PriorityClass high;":                   clitest.PollWithPod("priorityClassName: typo") + clitest.ClassDocument,
		"not account for required pod affinity": clitest.PollWithPod(apart),
		"they cannot: Unschedulable: 0/1 no":    clitest.PollWithPod(beside),
	} {
		t.Chdir(t.TempDir())
		require.NoError(t, os.WriteFile("in.yaml", []byte(input), 0o600))
		for _, command := range []string{"bounds", "lint"} {
			_, _, stderr := clitest.Invoke(command, "in.yaml", "--do", "succeed")
			assert.Contains(t, stderr, want, command)
		}
	}
}

func TestShortcutsAssumeThatTheNamedNodeExists(t *testing.T) {
	const selector = "nodeSelector: {kubernetes.io/hostname: a}"
	affinity := func(node string) string {
		return "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: " +
			"{nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [" + node + "]}]}]}}}"
	}
	for fields, canStart := range map[string]bool{
		selector:                        true,
		"nodeName: a":                   true,
		affinity("a"):                   true,
		selector + ", " + affinity("b"): false,
	} {
		clitest.InDirectory(t, clitest.JobWith("activeDeadlineSeconds: 600,", fields+",", ""))
		for _, command := range []string{"bounds", "lint"} {
			_, _, stderr := clitest.Invoke(command, "in.yaml", "--do", "succeed")
			assert.Equal(t, canStart, !strings.Contains(stderr, "Warning"), "%s with %s: %s", command, fields, stderr)
		}
	}

	clitest.InDirectory(t, clitest.JobWith("", selector+",", ""))
	for _, command := range []string{"run", "sweep", "choose --want 0.9"} { // these commands simulate the default node
		_, _, stderr := clitest.Invoke(append(strings.Fields(command), "in.yaml", "--do", "50% fail else succeed")...)
		assert.Contains(t, stderr, "kind: Cluster", command)
	}
}
