package cli_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

func TestHelpShowsBooleanFlagsWithoutAValue(t *testing.T) {
	for _, line := range []string{"--help", "help", "run --help", "help lint", "whatif -h", "completion bash --help"} {
		_, stdout, _ := clitest.Invoke(strings.Fields(line)...)
		assert.Regexp(t, `--fail-on-warning +exit with`, stdout, line)
		assert.NotRegexp(t, `true\|false|default false`, stdout, line)
	}
}

func TestCurlyQuotesGetAdvice(t *testing.T) {
	withSchedule := func(schedule string) string {
		return "apiVersion: batch/v1\nkind: CronJob\nmetadata: {name: a}\nspec:\n  schedule: " + schedule +
			"\n  jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: app}]}}}}\n"
	}
	for schedule, want := range map[string]string{
		"“*/5 * * * *”": `:5: .*strconv.Atoi: parsing "“\*": invalid syntax; note: .*straight quotes`,
		"‘@daily’":      `:5: .*expected exactly 5 fields.*; note: .*straight quotes`,
		"“0 3 * * *”":   `:5: .*; note: .*straight quotes`,
		`"60 * * * *"`:  `^[^;]*above maximum[^;]*$`,
	} {
		status, _, stderr := clitest.OnFile(t, withSchedule(schedule), "run")
		assert.Equal(t, 2, status, schedule)
		assert.Regexp(t, want, stderr)
	}
	status, _, stderr := clitest.OnFile(t, withSchedule(`"*/5 * * * *"`), "run", "--until", "6m")
	assert.Zero(t, status, stderr)
}

func TestMissingSeparatorIsNamed(t *testing.T) {
	job := clitest.JobWith("", "", "")
	const cluster = "apiVersion: jobsim.dev/v1alpha1\nkind: Cluster\nnodes:\n- {name: small, cpu: 4}\n"
	for _, command := range []string{"run", "lint", "whatif"} {
		for _, pair := range [][2]string{{job, cluster}, {cluster, job}} {
			status, _, stderr := clitest.OnFile(t, pair[0]+pair[1], command)
			assert.Equal(t, 2, status, command)
			assert.Regexp(t, `(^|skipped.\n)error: \S+:5: .*the separator is missing; add a line with --- before this line\n$`, stderr)
		}
	}
	status, _, stderr := clitest.OnFile(t, job+"---\n"+cluster, "run")
	assert.Zero(t, status, stderr)

	_, _, stderr = clitest.OnFile(t, "kind: Job\n"+clitest.JobWith("backofLimit: 1,", "", ""), "run")
	assert.Contains(t, stderr, "did you mean backoffLimit?", "one repeated key is no second object")
}
