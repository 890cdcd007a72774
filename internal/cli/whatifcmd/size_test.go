package whatifcmd_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/dev/slow"
)

const millions = "completions: 5000000, parallelism: 100, "

func TestAJobThatIsTooLargeLeavesTheOthersChecked(t *testing.T) {
	clitest.InRepository(t, files{
		"a.yaml": sketch{job: "parallelism: 1000000, "}.String(),
		"b.yaml": sketch{schedule: "@hourly", cron: "concurrencyPolicy: Forbid, "}.String(),
	})
	status, stdout, stderr := quickGate(". -o github")
	assert.Equal(t, 1, status, stderr)
	assert.Regexp(t, `file=a.yaml.*not-checked::.*It is too large to simulate`, stdout)
	assert.Regexp(t, `file=b.yaml.*blocksLaterRuns::`, stdout)
	assert.Equal(t, 2, strings.Count(stdout, "\n"), stdout)
}

func TestSizeOfAJob(t *testing.T) {
	const indexed = "completionMode: Indexed, "
	for name, c := range map[string]struct {
		job        sketch
		args, want string
		isSlow     bool
	}{
		"made smaller":             {job: sketch{job: millions}, args: "--set completions=200"},
		"a success policy ends it": {job: sketch{job: millions + indexed + "successPolicy: {rules: [{succeededCount: 1}]}, "}},
		"its deadline ends it":     {job: sketch{job: millions + "activeDeadlineSeconds: 60, ", run: "succeed after 1m"}, want: "neverCompletes"},
		"all pods at once":         {job: sketch{job: "parallelism: 1000000, "}, want: unchecked},
		"too many completions":     {job: sketch{job: millions}, want: unchecked}, // no other quick row grows by its successes
		"only retries":             {job: sketch{job: millions + "backoffLimit: 2000000000, ", run: "fail after 1s"}, want: "neverCompletes", isSlow: true},
		"the largest Job":          {job: sketch{job: indexed + "completions: 100000, parallelism: 100, "}, isSlow: true},
	} {
		t.Run(name, func(t *testing.T) {
			if c.isSlow {
				slow.Test(t)
			}
			clitest.InDirectory(t, c.job.String())
			assert.Equal(t, c.want, quickVerdicts(t, "in.yaml "+c.args))
		})
	}
}

func TestTheReportOnAJobThatIsTooLarge(t *testing.T) {
	clitest.InDirectory(t, sketch{job: "parallelism: 1000000, "}.String())
	status, stdout, stderr := clitest.Invoke("whatif", "in.yaml", "--require", "completes")
	assert.Equal(t, 1, status, stderr)
	assert.Contains(t, stdout, "No failure was tried, because it is too large to simulate.")
	assert.NotContains(t, unwrapped(stdout), "does not complete")
}
