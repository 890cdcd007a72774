package cli_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

func TestABudgetCountsOnlyForTheJobThatItSelects(t *testing.T) {
	named := func(meta string) string { return strings.Replace(clitest.JobWith("", "", ""), "name: pi", meta, 1) }
	budget := func(namespace, labels string) string {
		return "{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: b, namespace: " + namespace + "}, " +
			"spec: {minAvailable: 1, selector: {matchLabels: {" + labels + "}}}}\n"
	}
	for name, c := range map[string]struct {
		second, budget string
		status         int
	}{
		"job-name":         {"name: second", budget("default", "job-name: second"), 1},
		"a prefixed label": {"name: second", budget("default", "batch.kubernetes.io/job-name: second"), 1},
		"a namespace":      {"name: second, namespace: shop", budget("shop", "") + clitest.ClusterDocument("latency: {schedule: 1s}"), 1},
		"neither Job":      {"name: second", budget("default", "job-name: third"), 0},
	} {
		t.Run(name, func(t *testing.T) {
			clitest.InRepository(t, map[string]string{"first.yaml": named("name: first"), "second.yaml": named(c.second), "budget.yaml": c.budget})
			for _, jobs := range []string{"first.yaml second.yaml", "second.yaml first.yaml"} {
				status, stdout, stderr := clitest.Invoke(strings.Fields("whatif --fail-on critical,not-checked budget.yaml " + jobs)...)
				assert.Equal(t, c.status, status, stdout+stderr)
				assert.NotContains(t, stdout, "first.yaml:")
				assert.Equal(t, c.status == 1, strings.Contains(stdout, "second.yaml:"), stdout)
			}
		})
	}
}
