package oddscmd_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

func TestIgnoredRuleKeepsTheExactOdds(t *testing.T) {
	for rule, input := range map[string]string{
		"never-exits":       clitest.JobWith("", "initContainers: [{name: proxy, image: 'gcr.io/cloud-sql-connectors/cloud-sql-proxy:2'}],", ""),
		"tiny-memory-limit": clitest.JobWith("", "", "resources: {limits: {memory: 512m}},"),
	} {
		t.Run(rule, func(t *testing.T) {
			sweep := func(input string, flags ...string) string {
				_, stdout, _ := clitest.OnFile(t, input, append([]string{"sweep", "--runs", "50", "--do", "60% fail else succeed after 1m"}, flags...)...)
				return stdout
			}
			assert.NotContains(t, sweep(input), "EXACT")
			ignoring := strings.Replace(input, "metadata: {", "metadata: {annotations: {jobsim.dev/lint-ignore: "+rule+"}, ", 1)
			assert.Contains(t, sweep(ignoring), "EXACT")
			assert.Equal(t, sweep(ignoring, "--engine", "full"), sweep(ignoring))
		})
	}
}
