package whatifcmd_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/internal/whatif"
)

// This file tests Jobs whose pods must run on one named node.

const (
	bySelector = "nodeSelector: {kubernetes.io/hostname: storage-1}"
	byName     = "nodeName: storage-1"
	byAffinity = "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: " +
		"{nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [storage-1]}]}]}}}"
)

func TestLossOfTheNamedNode(t *testing.T) {
	once := clitest.PayJob("backoffLimit: 0,")
	for name, c := range map[string]struct {
		input, requirement string
		status             int
	}{
		"a selector":            {podWith(once, bySelector), "completes", 1},
		"nodeName":              {podWith(once, byName), "completes", 1},
		"an affinity":           {podWith(once, byAffinity), "completes", 1},
		"the longest name":      {podWith(once, "nodeName: "+strings.Repeat("a.", 126)+"a"), "completes", 1},
		"the name other-node":   {podWith(once, "nodeName: other-node"), "completes", 1},
		"a retry":               {podWith(clitest.PayJob("backoffLimit: 2,"), bySelector), "completes", 0},
		"a retry runs twice":    {podWith(scheduledAt("0 2 * * *", "", ""), bySelector), "once", 1},
		"every taint tolerated": {podWith(once, bySelector+", tolerations: [{operator: Exists}]"), "completes", 0},
		"a cluster of one node": {podWith(once, bySelector) + clitest.ClusterDocument("nodes: [{name: storage-1}]"), "completes", 0},
	} {
		t.Run(name, func(t *testing.T) {
			status, stdout, stderr := clitest.OnFile(t, c.input, "whatif", "--only", "lose-node", "--require", c.requirement)
			assert.Equal(t, c.status, status, stdout+stderr)
		})
	}
}

func TestNamedNodeGivesTheWeaknessesOfAClusterOfTwoNodes(t *testing.T) {
	nightly := func(cronFields, jobFields string) string { return scheduledAt("0 2 * * *", cronFields, jobFields) }
	inputs := []string{
		podWith(clitest.PayJob("backoffLimit: 0,"), bySelector),
		podWith(clitest.PayJob("backoffLimit: 0,"), byName),
		podWith(clitest.PayJob("activeDeadlineSeconds: 400,"), byAffinity),
		podWith(clitest.PayJob("backoffLimit: 1, completions: 2, parallelism: 2,"), bySelector),
		podWith(clitest.PayJob("backoffLimit: 0,"), bySelector+", tolerations: [{operator: Exists}]"),
		podWith(clitest.PayJob("podReplacementPolicy: Failed,"), byName),
		podWith(onFailure(clitest.PayJob("backoffLimit: 1,")), byAffinity),
		podWith(nightly("concurrencyPolicy: Forbid,", "activeDeadlineSeconds: 7200,"), bySelector),
		podWith(nightly("concurrencyPolicy: Forbid,", ""), byName),
		podWith(nightly("concurrencyPolicy: Replace,", "backoffLimit: 0,"), byAffinity),
	}
	weaknessesOf := func(r *whatif.Report) (list []string) {
		for _, w := range r.Weaknesses {
			list = append(list, string(w.Kind)+": "+strings.Join(w.Failures, " "))
		}
		return list
	}
	const quickInputs = 3
	for i, input := range inputs[:slow.Sample(quickInputs, 10)] {
		var flags []string
		if i < quickInputs { // these get only the failures of a node
			flags = skipAllBut("drain", "evict", "preempt", "lose-node", "node-gone", "no-room", "no-room-ever")
		}
		declared := whatifReports(t, input+clitest.ClusterDocument("nodes: [{name: storage-1}, {name: b}]"), flags...)[0]
		assumed := whatifReports(t, input, flags...)[0]
		assert.Equal(t, weaknessesOf(declared), weaknessesOf(assumed), input)

		require.NotEmpty(t, assumed.Weaknesses, input)
		for _, w := range assumed.Weaknesses {
			_, stdout, stderr := clitest.OnFile(t, input, "run", "--case", w.Case)
			assert.NotRegexp(t, "Error|is not there", stderr, "%s\n%s", w.Case, input)
			assert.NotContains(t, stdout, "other-node", "no pod runs on the added node")
		}
	}
}
