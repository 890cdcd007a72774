package cli_test

import (
	"testing"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

func TestJobThatAvoidsTheDefaultNodePassesTheGate(t *testing.T) {
	const affinity = "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{"
	for _, term := range []string{
		"matchExpressions: [{key: kubernetes.io/hostname, operator: NotIn, values: [node-1, other-node-1]}]",
		"matchFields: [{key: metadata.name, operator: NotIn, values: [node-1]}]",
	} {
		manifest := clitest.JobWith("", affinity+term+"}]}}},", "")
		clitest.InDirectory(t, manifest)
		assertVerdict(t, gate, "")
		clitest.InDirectory(t, manifest+clitest.ClusterDocument("nodes: [{name: node-1}]"))
		assertVerdict(t, gate, "neverCompletes")
	}
}
