package oddscmd_test

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/dev/cputime"
)

// BenchmarkDisruptions reports the processor time of choose, and of a year of cron, with each disruption.
func BenchmarkDisruptions(b *testing.B) {
	const proxy = "initContainers: [{name: proxy, image: proxy, restartPolicy: Always}], "
	for _, shape := range []struct{ name, spec, podSpec string }{
		{name: "one pod"},
		{name: "sidecar", podSpec: proxy},
		{name: "122 indexes", spec: "completionMode: Indexed, completions: 122, parallelism: 122, backoffLimitPerIndex: 6, "},
	} {
		for command, manifest := range map[string]string{
			"choose --want 0.999": clitest.PayJob(shape.spec),
			"cron --for 365d":     clitest.PayCronJob("", shape.spec),
		} {
			input := filepath.Join(b.TempDir(), "in.yaml")
			manifest = strings.Replace(manifest, "restartPolicy: Never", shape.podSpec+"restartPolicy: Never", 1)
			require.NoError(b, os.WriteFile(input, []byte(manifest), 0o600))
			for _, word := range disruptions {
				args := append(strings.Fields(command), input, "--do", "15% "+word+" after 20s..2m, succeed after 3m")
				b.Run(shape.name+"/"+args[0]+"/"+word, func(b *testing.B) {
					before := cputime.Used()
					for b.Loop() {
						status, _, stderr := clitest.Invoke(args...)
						require.Zero(b, status, stderr)
					}
					b.ReportMetric((cputime.Used()-before).Seconds()/float64(b.N), "cpu-s/op")
				})
			}
		}
	}
}

var otherProgram = flag.String("other-jobsim", "", "the path of the jobsim program with which to compare this one")

// BenchmarkAttemptsAgainstAnotherBuild runs Jobs whose attempts are counted across pods. It reports the
// processor time of each command as a multiple of what another build of jobsim needs.
func BenchmarkAttemptsAgainstAnotherBuild(b *testing.B) {
	if *otherProgram == "" {
		b.Skip("it needs -other-jobsim")
	}
	program, input := filepath.Join(b.TempDir(), "jobsim"), filepath.Join(b.TempDir(), "in.yaml")
	output, err := exec.Command(clitest.Program(b, "go"), "build", "-o", program, "github.com/jobsim/jobsim/examples/jobsim").CombinedOutput()
	require.NoError(b, err, "%s", output)
	const template = "template: {spec: {restartPolicy: OnFailure, containers: [{name: main, image: app}]}}"
	for _, c := range []struct{ command, do, kind, spec string }{
		{"cron", "fail x2, succeed after 1m",
			"CronJob", `schedule: "*/10 * * * *", jobTemplate: {spec: {completions: 4, parallelism: 2, ` + template + "}}"},
		{"sweep --runs 5000", "fail x2 after 10s, succeed after 1m..2m",
			"Job", "completions: 10, parallelism: 5, " + template},
		{"choose --want 0.999", "50% fail after 10s else succeed after 1m, 10% fail after 10s else succeed after 1m",
			"Job", "completions: 5, " + template},
	} {
		manifest := "apiVersion: batch/v1\nkind: " + c.kind + "\nmetadata: {name: a}\nspec: {" + c.spec + "}\n"
		require.NoError(b, os.WriteFile(input, []byte(manifest), 0o600))
		args := append(strings.Fields(c.command), input, "--do", c.do)
		b.Run(args[0], func(b *testing.B) {
			var seconds [2]float64
			for b.Loop() {
				for i, path := range []string{program, *otherProgram} {
					cmd := exec.Command(path, args...)
					output, err := cmd.CombinedOutput()
					require.NoError(b, err, "%s", output)
					seconds[i] += (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds()
				}
			}
			b.ReportMetric(seconds[0]/seconds[1], "times-the-time")
		})
	}
}
