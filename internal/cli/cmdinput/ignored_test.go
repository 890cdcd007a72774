package cmdinput_test

import (
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

func TestShortcutsNameWhatTheyIgnore(t *testing.T) {
	const apart = "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: a, labelSelector: {}}]}}"
	for want, input := range map[string]string{
		"the Cluster document's latency, jobController;": clitest.PollCronJob + clitest.ClusterDocument("latency: {pull: 1m}, jobController: {maxUncountedPods: 5}"),
		"ResourceQuota q;":                      clitest.PollCronJob + clitest.QuotaDocument("default", "pods: 1"),
		"PriorityClass high;":                   clitest.PollWithPod("priorityClassName: typo") + clitest.ClassDocument,
		"not account for required pod affinity": clitest.PollWithPod(apart),
		"they cannot: nodeName is gone":         clitest.PollWithPod("nodeName: gone"),
		"they cannot: Unschedulable: 0/1 no":    clitest.PollWithPod("nodeSelector: {kubernetes.io/hostname: gone}"),
	} {
		t.Chdir(t.TempDir())
		require.NoError(t, os.WriteFile("in.yaml", []byte(input), 0o600))
		for _, command := range []string{"bounds", "lint"} {
			_, _, stderr := clitest.Invoke(command, "in.yaml", "--do", "succeed")
			assert.Contains(t, stderr, want, command)
		}
	}
}
