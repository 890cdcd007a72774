package oddscmd_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
)

func TestChooseNamesAKnownCause(t *testing.T) {
	const (
		deadline   = "activeDeadlineSeconds: 1800,"
		proxy      = "initContainers: [{name: proxy, image: 'gcr.io/cloud-sql-connectors/cloud-sql-proxy:2'}],"
		namesProxy = "containers[*] has the Cloud SQL proxy, which never exits, so no pod ends; make it a native sidecar"
	)
	withAgent := func(job string) string {
		return strings.Replace(job, "template: {", "template: {metadata: {annotations: {vault.hashicorp.com/agent-inject: 'true'}}, ", 1)
	}
	ignoringProxy := strings.Replace(clitest.JobWith("", proxy, ""), "metadata: {", "metadata: {annotations: {jobsim.dev/lint-ignore: never-exits}, ", 1)
	for name, c := range map[string]struct {
		input, work string
		want        string // empty if no cause is known
	}{
		"the proxy":                    {input: clitest.JobWith("", proxy, ""), want: namesProxy},
		"the proxy and a pod deadline": {input: clitest.JobWith("", deadline+proxy, ""), want: namesProxy},
		"an agent and a Job deadline":  {input: withAgent(clitest.JobWith(deadline, "", "")), want: "the injected Vault agent never exits"},
		"an agent and a pod deadline":  {input: withAgent(clitest.JobWith("", deadline, "")), want: "the injected Vault agent never exits"},
		"a bad image and a deadline":   {input: strings.Replace(clitest.JobWith(deadline, "", ""), "perl", "'perl:'", 1), want: "InvalidImageName"},
		"an ignored proxy":             {input: ignoringProxy, work: "fail after 1m"},
		"a hang":                       {input: clitest.JobWith(deadline, "", ""), work: "hang"},
		"a hang and a pod deadline":    {input: clitest.JobWith("", deadline, ""), work: "hang"},
	} {
		t.Run(name, func(t *testing.T) {
			if c.work == "" {
				c.work = "succeed after 1m"
			}
			status, out, stderr := clitest.OnFile(t, c.input, "choose", "--want", "0.5", "--max-limit", "1", "--runs", "10", "--do", c.work)
			assert.Equal(t, cmdutil.ExitFailed, status, stderr)
			if c.want == "" {
				assert.NotContains(t, out, "this cause")
				return
			}
			assert.Contains(t, out, "10 of 10 runs did not complete, and no limit helps with this cause: "+c.want)
			assert.NotContains(t, out, "activeDeadlineSeconds")
		})
	}
}
