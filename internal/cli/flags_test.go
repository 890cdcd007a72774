package cli_test

import (
	"strings"
	"testing"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim/kubectl"
)

// No flag value can forge an error line with a newline, or flood standard error by being very long.
func TestValuesOfFlags(t *testing.T) {
	slow.Test(t)
	clitest.InDirectory(t, clitest.GoodJob)
	lines := []string{
		"run @", "run http://@", "run in.yaml --set=backoffLimit=1 --job @",
		"run in.yaml -- kubectl get pod @", "run in.yaml -- kubectl get pods -n @", "run in.yaml -- kubectl events -n @",
		"sweep in.yaml --vary @=1,2", "sweep in.yaml --vary backoffLimit=1,@", "run in.yaml -- kubectl get pods -o jsonpath={@",
	}
	for _, verb := range kubectl.Verbs() {
		kubectl.Flags(verb).VisitAll(func(f *pflag.Flag) {
			lines = append(lines, "run in.yaml -- kubectl "+verb+" job/pi --"+f.Name+"=@", "run in.yaml -- kubectl "+verb+" jobs --"+f.Name+"=@")
		})
	}
	for _, cmd := range idleRoot().Commands() {
		cmd.Flags().VisitAll(func(f *pflag.Flag) { lines = append(lines, cmd.Name()+" in.yaml --"+f.Name+"=@") })
	}
	for _, line := range lines {
		for _, value := range []string{"x/x\nerror: forged", strings.Repeat("x", 100_000)} {
			args := legible.Each(strings.Fields(line), func(word string) string { return strings.Replace(word, "@", value, 1) })
			_, _, stderr := clitest.Invoke(args...)
			assert.NotContains(t, stderr, "\nerror: forged", line)
			assert.Less(t, len(stderr), 30_000, line)
		}
	}
}

// An explicit zero for --until or --start is rejected instead of being treated as unset. A start after the year 9699 is
// rejected before any output, and a run that reaches the end of that year stops.
func TestZeroIsNotLeftOut(t *testing.T) {
	for _, c := range []struct{ flag, want string }{
		{"--until=0s", `--until: Invalid value: "0s": must be greater than 0`},
		{"--start=0001-01-01T00:00:00Z", `--start: Invalid value: "0001-01-01T00:00:00Z": must be later than 0001-01-01T00:00:00Z`},
		{"--start=9999-12-31T23:59:58Z", "sim.Config.Start: Invalid value: year 9999: must be between 1 and 9699"},
	} {
		status, stdout, stderr := clitest.RunProgram(t, []string{c.flag, "-o", "json"}, clitest.GoodJob)
		assert.Equal(t, cmdutil.ExitUsage, status, c.flag)
		assert.Empty(t, stdout, c.flag)
		assert.Contains(t, stderr, c.want)
	}
	status, _, stderr := clitest.RunProgram(t, []string{"--start=9699-12-31T23:59:58Z", "-o", "json"}, clitest.GoodJob)
	assert.Equal(t, cmdutil.ExitBound, status)
	assert.Contains(t, stderr, "later than the latest time that jobsim can simulate")
}
