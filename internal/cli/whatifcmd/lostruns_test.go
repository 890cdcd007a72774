package whatifcmd_test

import (
	"encoding/json"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

// If only one pod can run, each run of longImport takes a fifth of the runs of briefPoll.
var (
	briefPoll  = tenant{name: "w", schedule: "0 * * * *", runTime: "1m", cpu: 1, cron: forbids, job: "activeDeadlineSeconds: 300, "}
	longImport = tenant{name: "import", schedule: "30 1 * * *", runTime: "5h", cpu: 1, cron: forbids, job: "activeDeadlineSeconds: 28800, "}
)

var (
	cronCommand = regexp.MustCompile(`See it: jobsim (cron .*? --for \S+)`)
	lossFigures = regexp.MustCompile(`loses (\d+) of (\d+) runs`)
)

// reportOnLoss returns the text report on the CronJob w, on one line.
func reportOnLoss(args string) string {
	_, stdout, _ := clitest.Invoke(strings.Fields("whatif --job w --only restart " + args)...)
	return strings.Join(strings.Fields(strings.ReplaceAll(stdout, "\\\n", "")), " ")
}

func TestTheCronCommandShowsTheLostRuns(t *testing.T) {
	const slowImport = "{apiVersion: jobsim.dev/v1alpha1, kind: Workload, rules: [{job: 'import-*', run: succeed after 5h}]}\n"
	quota, node := clitest.QuotaDocument("default", "pods: 1"), clitest.ClusterDocument("nodes: [{name: a, cpu: 1}]")
	untimed := longImport.with(func(c *tenant) { c.runTime = "" }).String()
	for name, c := range map[string]struct {
		files      map[string]string
		args, want string
	}{
		"a serious loss": {
			files: map[string]string{"in.yaml": underQuota("pods: 1", briefPoll, longImport)},
			args:  "in.yaml --kustomize",
			want:  "cron in.yaml --for 169h",
		},
		"a critical loss": {
			files: map[string]string{"in.yaml": underQuota("count/jobs.batch: 10", fiveHourly("ttlSecondsAfterFinished: 86400, ")...)},
			args:  "in.yaml --seed 3",
			want:  "cron in.yaml --seed 3 --for 121h",
		},
		"another folder has the same names": {
			files: map[string]string{
				"dev/import.yaml": longImport.String(), "prod/import.yaml": longImport.String(), "prod/w.yaml": briefPoll.String(), "quota.yaml": quota,
			},
			args: "-R .",
			want: "cron prod/import.yaml prod/w.yaml quota.yaml --for 169h",
		},
		"a Cluster document in its own file": {
			files: map[string]string{"import.yaml": longImport.String(), "nodes.yaml": node, "w.yaml": briefPoll.String()},
			args:  ".",
			want:  "cron import.yaml nodes.yaml w.yaml --for 169h",
		},
		"documents beside the manifests": {
			files: map[string]string{"import.yaml": untimed, "import.workload.yaml": slowImport, "w.yaml": briefPoll.String(), "w.cluster.yaml": node},
			args:  "import.yaml w.yaml",
			want:  "cron import.yaml w.yaml --for 169h",
		},
		"a Workload in its own file": {
			files: map[string]string{"in.yaml": briefPoll.String() + "---\n" + untimed + quota, "times.yaml": slowImport},
			args:  ".",
			want:  "cron in.yaml times.yaml --for 169h",
		},
		"a Workload in a flag": {
			files: map[string]string{"in.yaml": briefPoll.String() + "---\n" + untimed + quota, "times.yaml": slowImport},
			args:  "in.yaml --workload times.yaml",
			want:  "cron in.yaml --workload times.yaml --for 169h",
		},
	} {
		t.Run(name, func(t *testing.T) {
			clitest.InRepository(t, c.files)
			report := reportOnLoss(c.args)
			command, figures := cronCommand.FindStringSubmatch(report), lossFigures.FindStringSubmatch(report)
			require.NotNil(t, command, report)
			assert.Equal(t, c.want, command[1])
			lost, _ := strconv.Atoi(figures[1])
			possible, _ := strconv.Atoi(figures[2])
			assert.Equal(t, possible-lost, completedRunsOfW(t, command[1]))
		})
	}
}

// completedRunsOfW returns how many runs of the CronJob w complete according to the arguments of jobsim cron.
func completedRunsOfW(t *testing.T, args string) int {
	t.Helper()
	type report struct {
		CronJob string
		Results struct{ Complete int }
	}
	var reports []report
	_, stdout, stderr := clitest.Invoke(strings.Fields(args + " -o json")...)
	require.NoError(t, json.Unmarshal([]byte(stdout), &reports), stderr)
	return reports[slices.IndexFunc(reports, func(r report) bool { return r.CronJob == "default/w" })].Results.Complete
}

func TestTheCronCommandReachesALateFirstRun(t *testing.T) {
	for hard, want := range map[string]int{"pods: 1": 0, "pods: 2": 1} {
		monthly := briefPoll.with(func(c *tenant) { c.schedule = "0 2 15 * *" })
		clitest.InDirectory(t, underQuota("pods: 1", monthly, longImport))
		command := cronCommand.FindStringSubmatch(reportOnLoss("in.yaml"))
		require.NotNil(t, command)
		assert.Contains(t, command[1], "--start 2026-01-14T")
		clitest.InDirectory(t, underQuota(hard, monthly, longImport))
		assert.Equal(t, want, completedRunsOfW(t, command[1]), hard)
	}
}

func TestAFirstRunThatIsLostNamesTheOtherCronJob(t *testing.T) {
	const oneCPU = "nodes: [{name: a, cpu: 1}]"
	daily := briefPoll.with(func(c *tenant) { c.schedule = "0 2 * * *" })
	tooSlow := daily.with(func(c *tenant) { c.runTime = "10m" })
	for name, c := range map[string]struct{ input, want string }{
		"under a quota":         {input: underQuota("pods: 1", daily, longImport), want: "waits for quota behind CronJob import"},
		"on a node":             {input: sharedCluster(oneCPU, daily, longImport), want: "waits for a node behind CronJob import"},
		"it would fail alone":   {input: sharedCluster(oneCPU, tooSlow, longImport)},
		"it would not fit ever": {input: sharedCluster(oneCPU, daily.with(func(c *tenant) { c.cpu = 2 }), longImport)},
	} {
		t.Run(name, func(t *testing.T) {
			clitest.InDirectory(t, c.input)
			report := reportOnLoss("in.yaml")
			assert.Contains(t, report, c.want)
			assert.Equal(t, c.want != "", cronCommand.MatchString(report), report)
			assert.Equal(t, c.want != "", strings.Contains(report, "CronJob import"), report)
		})
	}
}

func TestAReportNamesTheCauseAndTheCommandOnce(t *testing.T) {
	clitest.InDirectory(t, underQuota("pods: 1", briefPoll, longImport.with(func(c *tenant) { c.runTime, c.job = "14h", "" })))
	report := reportOnLoss("in.yaml")
	assert.Equal(t, 1, strings.Count(report, "to other CronJobs"), report)
	assert.Equal(t, 1, strings.Count(report, "jobsim cron"), report)
}

func TestALossThatCronCannotShowGetsNoCommand(t *testing.T) {
	clitest.InDirectory(t, underQuota("pods: 1", briefPoll, longImport))
	report := reportOnLoss("in.yaml --set backoffLimit=3")
	assert.Contains(t, report, "Runs are lost to other CronJobs.")
	assert.NotContains(t, report, "See it:")
}

func TestGivingWayToAnotherCronJobIsSeriousAndCanBeAccepted(t *testing.T) {
	for accept, want := range map[string]int{"": 1, "skipsRuns": 0} {
		clitest.InDirectory(t, underQuota("pods: 1", briefPoll.with(func(c *tenant) { c.accept = accept }), longImport))
		status, stdout, _ := clitest.Invoke("whatif", "in.yaml", "--only", "restart", "--fail-on", "serious")
		assert.Equal(t, want, status, stdout)
		assert.Empty(t, quickVerdicts(t, "in.yaml"))
	}
}

func TestADiffForCronJobsThatLoseRunsEndsInAPass(t *testing.T) {
	poll := tenant{name: "w", schedule: "*/15 * * * *", runTime: "20s", cpu: 1, cron: forbids}
	report := tenant{name: "report", schedule: "30 * * * *", runTime: "20m", cpu: 1, cron: forbids}
	for field, input := range map[string]string{
		"activeDeadlineSeconds":      sharedCluster("nodes: [{name: a, cpu: 1}]", poll, report),
		"successfulJobsHistoryLimit": underQuota("count/jobs.batch: 10", fiveHourly("ttlSecondsAfterFinished: 86400, ")...),
	} {
		t.Run(field, func(t *testing.T) {
			clitest.InDirectory(t, input)
			status, diff, stderr := clitest.Invoke("whatif", "in.yaml", "--fail-on", "critical", "-o", "diff")
			require.Zero(t, status, stderr)
			require.Contains(t, diff, field)
			applyDiff(t, diff)
			assert.Empty(t, quickVerdicts(t, "in.yaml"))
		})
	}
}
