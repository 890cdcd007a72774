package cli_test

import (
	"regexp"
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
		"“*/5 * * * *”": `:5: .*strconv.Atoi: parsing "“\*": invalid syntax\n.*:5: .*straight quotes`,
		"‘@daily’":      `:5: .*expected exactly 5 fields.*\n.*:5: .*straight quotes`,
		"“0 3 * * *”":   `:5: .*\n.*:5: .*straight quotes`,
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

func TestMissingSeparatorDropsNoJob(t *testing.T) {
	first := clitest.JobWith("", "", "")
	const (
		configMap = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\ndata: {level: debug}\n"
		pod       = "apiVersion: v1\nkind: Pod\nmetadata: {name: p}\nspec: {restartPolicy: Never, containers: [{name: main, image: app}]}\n"
	)
	second := "apiVersion: batch/v1\nkind: Job\nmetadata: {name: cleanup}\nspec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: app}]}}}\n"
	for name, pair := range map[string][2]string{
		"two Jobs": {first, second}, "a ConfigMap follows": {first, configMap}, "a Pod follows": {first, pod}, "a Pod is first": {pod, first},
	} {
		for _, command := range []string{"run in.yaml", "lint in.yaml", "lint -R .", "whatif -R . --fail-on critical"} {
			clitest.InDirectory(t, pair[0]+pair[1])
			status, output := outcomeOf(command)
			assert.Equal(t, 2, status, "%s: %s", name, command)
			assert.Contains(t, output, "in.yaml:5: a second object begins here", "%s: %s", name, command)

			clitest.InDirectory(t, pair[0]+"---\n"+pair[1])
			status, output = outcomeOf(command)
			assert.Zero(t, status, output)
			assert.NotRegexp(t, "separator|duplicate", output)
		}
	}

	clitest.InDirectory(t, first+strings.TrimPrefix(second, "apiVersion: batch/v1\n"))
	status, output := outcomeOf("lint in.yaml")
	assert.Equal(t, 2, status, "the paste has lost its first line: %s", output)

	clitest.InDirectory(t, first+"---\n"+configMap+configMap)
	status, output = outcomeOf("lint -R .")
	assert.Zero(t, status, "objects of other kinds: %s", output)
	assert.Regexp(t, `in.yaml:10: .*is a --- missing`, output)

	status, stdout, stderr := clitest.OnFile(t, clitest.JobWith("completions: 1, completions: 2,", "", ""), "run")
	assert.Zero(t, status, stderr)
	assert.Contains(t, stderr, `duplicate field "spec.completions": the last value is used`)
	assert.Contains(t, stdout, "2/2")
}

func TestCurlyQuotesAreNamedWhereverTheyFail(t *testing.T) {
	job := clitest.JobWith("", "", "")
	curlyKind := strings.Replace(job, "kind: Job", "kind: “Job”", 1)
	curlyVersion := strings.NewReplacer("batch/v1", "“batch/v1”")
	straighten := strings.NewReplacer("“4”", "4", "“false”", "false", "“", `"`, "”", `"`)
	for name, c := range map[string]struct {
		input, do string
		status    int
	}{
		"kind":       {input: curlyKind, status: 2},
		"apiVersion": {input: curlyVersion.Replace(job), status: 2},
		"both":       {input: curlyVersion.Replace(curlyKind), status: 2},
		"a number":   {input: clitest.JobWith("backoffLimit: “4”,", "", ""), status: 2},
		"a policy":   {input: strings.Replace(job, "Never", "“Never”", 1), status: 2},
		"a quantity": {input: clitest.JobWith("", "", "resources: {limits: {memory: “1Gi”}},"), status: 2},
		"a boolean":  {input: clitest.JobWith("suspend: “false”,", "", ""), status: 2},
		"a message":  {input: job, do: "fail saying “no answer”, succeed", status: 2},
		"a program":  {input: clitest.JobWith("", "", "command: [“sh”, “-c”, “echo hello”],"), status: 1},
		"a script":   {input: clitest.JobWith("", "", "command: [sh, -c], args: [“sleep 1”],"), status: 1},
		"an image":   {input: regexp.MustCompile(`image: [^,}]*`).ReplaceAllString(job, "image: “busybox”"), status: 1},
	} {
		for _, command := range [][]string{{"run", "in.yaml"}, {"lint", "-R", "."}} {
			withDo := func(do string) []string {
				if do == "" {
					return command
				}
				return append(command, "--do", do)
			}
			clitest.InDirectory(t, c.input)
			status, stdout, stderr := clitest.Invoke(withDo(c.do)...)
			assert.GreaterOrEqual(t, status, c.status, "%s: %s", name, command)
			assert.Contains(t, stdout+stderr, "straight quotes", "%s: %s", name, command)

			clitest.InDirectory(t, straighten.Replace(strings.Replace(c.input, "“busybox”", "busybox", 1)))
			status, stdout, stderr = clitest.Invoke(withDo(straighten.Replace(c.do))...)
			assert.Zero(t, status, stderr)
			assert.NotContains(t, stdout+stderr, "quotes", "%s: %s", name, command)
		}
	}
}

// The shell finds no program named “sleep, goes on, and exits with 0.
func TestAScriptInCurlyQuotesThatCompletesGetsAWarning(t *testing.T) {
	status, stdout, stderr := clitest.OnFile(t, clitest.JobWith("", "", "command: [sh, -c, “sleep 10; echo done”],"), "run")
	assert.Zero(t, status, stderr)
	assert.Contains(t, stdout, "Job pi completed")
	assert.Regexp(t, `Warning: \S+:\d+: Job pi: .*write straight quotes`, stderr)
	assert.Equal(t, 1, strings.Count(stderr, "straight quotes"), stderr)
}

func TestCurlyQuotesInsideAValueAreText(t *testing.T) {
	input := clitest.JobWith("", "", "command: [sh, -c], args: ['echo “done”'], env: [{name: A, value: “a”}],")
	clitest.InDirectory(t, strings.Replace(input, "metadata: {", "metadata: {annotations: {note: “a”}, ", 1))
	for _, command := range [][]string{{"run"}, {"lint"}, {"whatif", "--fail-on", "critical"}, {"run", "--do", `succeed saying "“done”"`}} {
		status, stdout, stderr := clitest.Invoke(append(command, "in.yaml")...)
		assert.Zero(t, status, stderr)
		assert.NotContains(t, stdout+stderr, "quotes", command)
	}
}

func TestAScriptInCurlyQuotesHidesNoExitCode(t *testing.T) {
	for args, want := range map[string]string{"“./work; sleep 5”": "broken-command", `"./work; sleep 5"`: "hidden-exit-code"} {
		_, stdout, _ := clitest.OnFile(t, clitest.JobWith("", "", "command: [sh, -c], args: ["+args+"],"), "lint")
		for _, rule := range []string{"broken-command", "hidden-exit-code"} {
			assert.Equal(t, rule == want, strings.Contains(stdout, rule), stdout)
		}
	}
}
