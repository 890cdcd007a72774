package whatifcmd_test

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/dev/cputime"
)

var (
	otherProgram = flag.String("other-jobsim", "", "the path of the jobsim program with which BenchmarkGateAgainstAnotherBuild compares this one")
	gateJobs     = flag.Int("gate-jobs", 200, "the number of Jobs in BenchmarkGateAgainstAnotherBuild")
)

// BenchmarkGateAgainstAnotherBuild reports the processor time and the peak memory of --fail-on critical for different
// Jobs and CronJobs, as multiples of what another build of jobsim needs.
func BenchmarkGateAgainstAnotherBuild(b *testing.B) {
	if *otherProgram == "" {
		b.Skip("it needs -other-jobsim")
	}
	program, input := filepath.Join(b.TempDir(), "jobsim"), filepath.Join(b.TempDir(), "in.yaml")
	output, err := exec.Command("go", "build", "-o", program, "github.com/jobsim/jobsim/examples/jobsim").CombinedOutput()
	require.NoError(b, err, "%s", output)
	require.NoError(b, os.WriteFile(input, []byte(differentJobs(*gateJobs)), 0o600))
	var seconds, kilobytes [2]float64
	for b.Loop() {
		for i, path := range []string{program, *otherProgram} {
			gate := exec.Command(path, "whatif", input, "--fail-on", "critical")
			gate.Env = append(os.Environ(), "GOGC=")
			output, _ := gate.CombinedOutput()
			require.Equal(b, 1, gate.ProcessState.ExitCode(), "%s", output)
			seconds[i] += (gate.ProcessState.UserTime() + gate.ProcessState.SystemTime()).Seconds()
			kilobytes[i] = float64(gate.ProcessState.SysUsage().(*syscall.Rusage).Maxrss)
		}
	}
	b.ReportMetric(seconds[0]/seconds[1], "times-the-time")
	b.ReportMetric(kilobytes[0]/kilobytes[1], "times-the-memory")
	b.ReportMetric(kilobytes[0]/1024, "MB")
}

// timeRatio returns the processor time of work divided by the time of reference. Both include child processes.
func timeRatio(b *testing.B, work, reference func()) float64 {
	now := func() time.Duration {
		var children syscall.Rusage
		require.NoError(b, syscall.Getrusage(syscall.RUSAGE_CHILDREN, &children))
		return cputime.Used() + time.Duration(children.Utime.Nano()+children.Stime.Nano())
	}
	var used [2]time.Duration
	for b.Loop() {
		for i, f := range []func(){work, reference} {
			before := now()
			f()
			used[i] += now() - before
		}
	}
	return float64(used[0]) / float64(used[1])
}

// passingGate returns a function that runs the critical gate, which must exit with 0.
func passingGate(b *testing.B, args ...string) func() {
	return func() {
		status, _, stderr := clitest.Invoke(append([]string{"whatif", ".", "-k", "--fail-on=critical"}, args...)...)
		require.Zero(b, status, stderr)
	}
}

// BenchmarkGateOfManyPatches compares the gate for an overlay with kustomize build.
func BenchmarkGateOfManyPatches(b *testing.B) {
	if _, err := exec.LookPath("kustomize"); err != nil {
		b.Skip("kustomize is not installed")
	}
	input := files{"all.yaml": sound, "kustomization.yaml": "resources: [all.yaml]\npatches:\n"}
	for i := range 40 {
		object := fmt.Sprintf("apiVersion: v1, kind: ConfigMap, metadata: {name: settings-%d}", i)
		input["all.yaml"] += "---\n{" + object + "}\n"
		input["kustomization.yaml"] += "- patch: '{" + object + ", data: {tier: live}}'\n"
	}
	clitest.InRepository(b, input)
	build := func() { require.NoError(b, exec.Command("kustomize", "build").Run()) }
	b.ReportMetric(timeRatio(b, passingGate(b, "-o=github"), build), "times-kustomize")
}

// BenchmarkDiffBesideAWideJob compares a diff with and without a wide Job that passes the gate.
func BenchmarkDiffBesideAWideJob(b *testing.B) {
	clitest.InRepository(b, besideWideJob)
	ratio := timeRatio(b, passingGate(b, "-o=diff"), passingGate(b, "-o=diff", "--exclude=wide.yaml"))
	b.ReportMetric(ratio, "times-without")
}
