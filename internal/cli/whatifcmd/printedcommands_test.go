package whatifcmd_test

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	sh "mvdan.cc/sh/v3/shell"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/dev/slow"
)

var printedCommand = regexp.MustCompile(`(?m)(?:^ +|: +)jobsim ((?:whatif|run) .*)$`)

// pasteCommands runs each command that a report prints, and each command that those print. It returns
// their output.
func pasteCommands(t *testing.T, report string) (output string) {
	t.Helper()
	for _, match := range printedCommand.FindAllStringSubmatch(strings.ReplaceAll(report, "\\\n", ""), -1) {
		args, err := sh.Fields(match[1], nil)
		require.NoError(t, err)
		status, stdout, stderr := clitest.Invoke(args...)
		if args[0] == "run" { // its status tells how the Job ended
			assert.NotEqual(t, 2, status, "%s\n%s", match[1], stderr)
		} else if assert.Zero(t, status, "%s\n%s", match[1], stderr) {
			output += stdout + pasteCommands(t, stdout)
		}
	}
	return output
}

func TestCommandsInTheReportsOfAllExamplesWork(t *testing.T) {
	slow.Test(t)
	files, err := filepath.Glob("../../../examples/manifests/*.yaml")
	require.NoError(t, err)
	pasted := 0
	for _, file := range files {
		if strings.Count(filepath.Base(file), ".") > 1 { // a Workload or Cluster document
			continue
		}
		for _, depth := range []string{"1", "2"} {
			_, stdout, _ := clitest.Invoke("whatif", file, "--depth", depth, "--only", "fail,drain,hang", "--budget", "40", "--require", "completes,ends,once")
			pasted += strings.Count(pasteCommands(t, stdout), "Replay it:")
		}
	}
	assert.Greater(t, pasted, len(files))
}

func TestPrintedCommandsShowTheCase(t *testing.T) {
	inNamespace := func(manifest, namespace string) string {
		return strings.Replace(manifest, "name: pay", "name: pay, namespace: "+namespace, 1)
	}
	generated := func(manifest string) string { return strings.Replace(manifest, "name: pay", "generateName: pay-", 1) }
	fragile, sturdy := clitest.PayJob("backoffLimit: 0, "), clitest.PayJob("")
	for _, c := range []struct {
		manifest, flags string
		status          int
		want            string
	}{
		{clitest.PayJob("backoffLimit: 1, "), "--only fail --depth 2", 0, "case fail@1s+fail@12s:pod=2: fails"},
		{inNamespace(clitest.PayCronJob("", ""), "staging") + "---\n" + inNamespace(clitest.PayCronJob("", "backoffLimit: 0, "), "prod") +
			twoNodes("{at: 1s, cordonNode: b}"),
			"--only oom --require completes", 1, "CronJob prod/pay, case oom@1s:job=prod/pay: fails"},
		{clitest.PayCronJob("", "") + "---\n" + fragile, "--only oom --require completes", 1, "Job default/pay, case oom@1s: fails"},
		{generated(sturdy) + "---\n" + generated(fragile), "--only oom --require completes", 1, "case oom@1s: fails"},
		{inNamespace(sturdy, "a") + "---\n" + inNamespace(sturdy, "b"), "--only oom --job b/pay --set backoffLimit=0", 0, "Job b/pay, case oom@1s: fails"},
	} {
		clitest.InDirectory(t, c.manifest)
		status, stdout, stderr := clitest.Invoke(append([]string{"whatif", "in.yaml"}, strings.Fields(c.flags)...)...)
		assert.Equal(t, c.status, status, stderr)
		assert.Contains(t, pasteCommands(t, stdout), c.want, stdout)
	}
}

func TestWhatifNamesTheSeedOfARandomWorkload(t *testing.T) {
	clitest.InDirectory(t, clitest.PayJob(""))
	for do, isRandom := range map[string]bool{"30% fail after 1m else succeed after 1m": true, "fail after 1m, succeed after 1m": false} {
		_, stdout, _ := clitest.Invoke("whatif", "in.yaml", "--only", "oom", "--seed", "3", "--do", do)
		assert.Equal(t, isRandom, strings.Contains(stdout, "all cases used seed 3"), stdout)
		assert.Equal(t, isRandom, strings.Contains(stdout, "sweep"), stdout)
		assert.Equal(t, isRandom, strings.Contains(stdout, "random failures count too"), stdout)
	}
}
