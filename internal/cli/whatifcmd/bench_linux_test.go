package whatifcmd_test

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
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
	output, err := exec.Command(clitest.Program(b, "go"), "build", "-o", program, "github.com/jobsim/jobsim/examples/jobsim").CombinedOutput()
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
	clitest.NeedProgram(b, "kustomize")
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

// BenchmarkGateOfManyOverlays compares the gate for 100 overlays of ten CronJobs with kustomize build for each overlay.
func BenchmarkGateOfManyOverlays(b *testing.B) {
	clitest.NeedProgram(b, "kustomize")
	const overlays = 100
	input := files{"base/kustomization.yaml": "resources: [all.yaml]"}
	for i := range 10 {
		input["base/all.yaml"] += "---\n" + strings.NewReplacer("export", fmt.Sprint("export-", i), "1800", fmt.Sprint(1800+60*i)).Replace(sound)
	}
	for i := range overlays {
		input[fmt.Sprintf("site%d/kustomization.yaml", i)] = fmt.Sprintf("namespace: site%d\nresources: [../base]\nimages: [{name: app, newTag: v%[1]d}]", i)
	}
	clitest.InRepository(b, input)
	build := func() {
		for i := range overlays {
			require.NoError(b, exec.Command("kustomize", "build", fmt.Sprint("site", i)).Run())
		}
	}
	b.ReportMetric(timeRatio(b, passingGate(b, "-R"), build), "times-kustomize")
}

// BenchmarkLintOfManyQuotas compares lint for 500 overlays with and without a quota in each. A script stands for
// Kustomize, whose time would hide the difference.
func BenchmarkLintOfManyQuotas(b *testing.B) {
	input := files{"bin/kustomize": "#!/bin/sh\ncd \"$2\" && IFS='\"' read -r _ folder _ <kustomization.yaml && cat \"$folder/all.yaml\"\n"}
	for i := range 500 {
		team := fmt.Sprint("team", i)
		job := strings.Replace(sound, "metadata:\n", "metadata:\n  namespace: "+team+"\n", 1)
		for folder, objects := range map[string]string{"plain/": job, "quotas/": job + clitest.QuotaDocument(team, "pods: 50")} {
			input[folder+team+"/all.yaml"] = objects
			input[folder+team+"/kustomization.yaml"] = "resources: [all.yaml]"
		}
	}
	clitest.NeedProgram(b, "cat")
	clitest.InRepository(b, input)
	require.NoError(b, os.Chmod("bin/kustomize", 0o700))
	bin, err := filepath.Abs("bin")
	require.NoError(b, err)
	b.Setenv("PATH", bin+":"+os.Getenv("PATH"))
	lint := func(folder string) func() {
		return func() {
			status, _, stderr := clitest.Invoke("lint", "-R", folder, "-k", "--fail-on=not-checked")
			require.Zero(b, status, stderr)
		}
	}
	b.ReportMetric(timeRatio(b, lint("quotas"), lint("plain")), "times-without-quotas")
}

// BenchmarkDiffBesideAWideJob compares a diff with and without a wide Job that passes the gate.
func BenchmarkDiffBesideAWideJob(b *testing.B) {
	clitest.InRepository(b, besideWideJob)
	ratio := timeRatio(b, passingGate(b, "-o=diff"), passingGate(b, "-o=diff", "--exclude=wide.yaml"))
	b.ReportMetric(ratio, "times-without")
}

// BenchmarkGateWithWorkloads compares the gate for 50 different Jobs and CronJobs whose run times come from Workload
// rules with the gate for the same run times in annotations.
func BenchmarkGateWithWorkloads(b *testing.B) {
	input := files{}
	for i := range 50 {
		name, runTime := fmt.Sprintf("w%02d", i), fmt.Sprint(i+1, "m")
		s := sketch{schedule: []string{"", "@hourly", "@daily"}[i%3], cron: "concurrencyPolicy: Forbid, ", job: "activeDeadlineSeconds: 14400, "}
		manifest := func() string { return strings.Replace(s.String(), "name: w", "name: "+name, 1) }
		input["ruled/"+name+".yaml"] = manifest()
		input["ruled/"+name+".workload.yaml"] = workloadDocument("{job: '" + name + "*', run: succeed after " + runTime + "}")
		s.runTime = runTime
		input["annotated/"+name+".yaml"] = manifest()
	}
	clitest.InRepository(b, input)
	b.ReportMetric(timeRatio(b, gateOf(b, "ruled"), gateOf(b, "annotated")), "times-annotations")
}

// gateOf returns a function that runs the quick gate, which must pass.
func gateOf(b *testing.B, args string) func() {
	return func() { require.Empty(b, quickVerdicts(b, args)) }
}

// BenchmarkGateWithSurroundings compares the quick gate with a gate that --skip makes try all other failures.
func BenchmarkGateWithSurroundings(b *testing.B) {
	b.Chdir("testdata/gate")
	for _, folder := range []string{"shards", "weekly", "affinity"} {
		b.Run(folder, func(b *testing.B) {
			b.ReportMetric(timeRatio(b, gateOf(b, folder), gateOf(b, folder+" --skip restart")), "times-all-failures")
		})
	}
}

// BenchmarkGateUntilTheLimit runs the gate for a CronJob that is due only after the limit of the simulation.
func BenchmarkGateUntilTheLimit(b *testing.B) {
	for b.Loop() {
		require.Equal(b, unchecked, quickVerdicts(b, "testdata/gate/monthly --job invoices"))
	}
}

// BenchmarkSummaryOfUnknownRunTimes compares a summary of sound Jobs with and without their run times.
func BenchmarkSummaryOfUnknownRunTimes(b *testing.B) {
	input := files{}
	for i := range 10 {
		limit := fmt.Sprintf("backoffLimit: %d, ", i+3)
		input[fmt.Sprintf("unknown/%d.yaml", i)] = sketch{job: limit}.String()
		input[fmt.Sprintf("known/%d.yaml", i)] = sketch{job: limit, runTime: "2m"}.String()
	}
	clitest.InRepository(b, input)
	summaryOf := func(folder string) func() {
		return func() {
			status, _, stderr := clitest.Invoke("whatif", folder)
			require.Zero(b, status, stderr)
		}
	}
	b.ReportMetric(timeRatio(b, summaryOf("unknown"), summaryOf("known")), "times-known")
}
