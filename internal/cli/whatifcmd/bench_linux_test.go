package whatifcmd_test

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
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
