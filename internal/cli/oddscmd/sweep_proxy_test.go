package oddscmd_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

func TestOddsAreExactOnlyIfTheProxyCanBeStopped(t *testing.T) {
	const proxy = "{name: proxy, image: 'gcr.io/cloud-sql-connectors/cloud-sql-proxy:2', args: [--quitquitquit]},"
	first := strings.Replace(clitest.JobWith("", "", ""), "containers: [", "containers: ["+proxy, 1)
	for name, c := range map[string]struct {
		input   string
		isExact bool
	}{
		"the first container": {first, true},
		"without the flag":    {strings.Replace(first, "--quitquitquit", "--port=5432", 1), false},
		"an init container":   {clitest.JobWith("", "initContainers: ["+proxy+"],", ""), false},
		"after a sidecar":     {clitest.JobWith("", "initContainers: [{name: s, image: app, restartPolicy: Always}, "+proxy+"],", ""), true},
	} {
		t.Run(name, func(t *testing.T) {
			_, stdout, stderr := clitest.OnFile(t, c.input, "sweep", "--runs", "2")
			assert.Equal(t, c.isExact, strings.Contains(stdout, "EXACT"), stdout+stderr)
		})
	}
}
