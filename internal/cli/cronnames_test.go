package cli_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

const (
	hourly  = "10 * * * *"
	noRetry = "backoffLimit: 0,"
)

func TestACronJobsNameSelectsOnlyItsOwnJobs(t *testing.T) {
	job := func(name string) string { return draft{name: name, spec: noRetry}.String() }
	cronJob := func(name string) string { return draft{name: name, schedule: hourly, spec: noRetry}.String() }
	failing := func(pattern string) string {
		return workloadWith("{job: '" + pattern + "', run: exit 3}, {run: succeed after 2m}")
	}
	stopping := func(pattern, code string) string {
		return "{job: '" + pattern + "', run: {do: succeed, onTerm: {exitCode: " + code + "}}}"
	}
	long := strings.Repeat("a", 52)
	clitest.InRepository(t, map[string]string{
		"suffix.yaml":                  job("migrate-prod") + cronJob("backup-prod") + failing("*-prod"),
		"numbers.yaml":                 job("build") + job("build-31415926") + job("build-7") + failing("build"),
		"siblings.yaml":                cronJob("backup") + cronJob("backup-prune") + failing("backup"),
		"long.yaml":                    cronJob(long) + failing(long),
		"misspelt.yaml":                cronJob("backup") + failing("bakup"),
		"elsewhere.yaml":               cronJob("backup") + workloadWith("{namespace: prod, job: backup, run: exit 3}, {run: succeed after 2m}"),
		"learn.yaml":                   cronJob("seed") + job("seed") + workloadWith("{job: seed-*, run: succeed after 9m}, {run: succeed after 2m}"),
		"bare.yaml":                    cronJob("seed") + job("seed"),
		"responses.yaml":               cronJob("seed") + job("seed") + workloadWith(stopping("seed-[0-9]*", "71")+", "+stopping("seed", "72")),
		"twins/seed.yaml":              job("seed"),
		"twins/seed.workload.yaml":     workloadWith("{job: seed, run: succeed after 2m}"),
		"twins/schedule.yaml":          cronJob("seed"),
		"twins/schedule.workload.yaml": workloadWith("{job: seed, run: succeed after 9m}"),
	})
	saveOutput(t, "pods.json", "run learn.yaml --until 3h -- get pods -o json")
	saveOutput(t, "learned.yaml", "learn pods.json")
	saveOutput(t, "export.json", "run siblings.yaml --do hang --until 11m -- get jobs,pods -o json")
	const table, twins = " --until 30m -- get jobs", `seed Complete 1/1 2m1s .* seed-\d+ Complete 1/1 9m1s`
	const onlyBackupFails = `backup-\d+ Failed .* backup-prune-\d+ Complete`
	checkAnswers(t, []wantedAnswer{
		{line: "run suffix.yaml" + table, status: 1, want: `backup-prod-\d+ Complete .* migrate-prod Failed`},
		{line: "run numbers.yaml" + table, status: 1, want: "build Failed .* build-31415926 Complete .* build-7 Complete"},
		{line: "run siblings.yaml" + table, status: 1, want: onlyBackupFails},
		{line: "run siblings.yaml --start 2009-11-10T23:00:00Z" + table, status: 1, want: onlyBackupFails},
		{line: "run long.yaml" + table, status: 1, want: "Failed"},
		{line: "run elsewhere.yaml" + table, want: "Complete"},
		{line: "run elsewhere.yaml -n prod" + table, status: 1, want: "Failed"},
		{line: "cron misspelt.yaml --for 1d", want: `rule 1 \(job bakup\) .* matches no Job`},
		{line: "run twins" + table, want: twins},
		{line: "run bare.yaml --workload learned.yaml" + table, want: twins},
		{line: "run responses.yaml --do 'evicted after 1m' --until 30m -- get pods -o json", status: 1, want: `"exitCode": 71`},
		{line: "run responses.yaml --do 'evicted after 1m' --until 5m -- get pods -o json", status: 1, want: `"exitCode": 72`},
		{
			line: "diagnose export.json --now 2026-01-01T00:11:00Z --all --workload" + rulesOnStdin("{job: backup, run: exit 3 after 5m}, {run: succeed after 9m}"),
			want: "fails at 00:15.*completes at 00:19",
		},
	})
}

func TestACronJobsNameEqualsThePatternForItsJobs(t *testing.T) {
	inputs := map[string]string{}
	for _, pattern := range []string{"backup", "backup-*", "back*"} {
		inputs[pattern] = draft{name: "backup", schedule: hourly, spec: "backoffLimit: 1, activeDeadlineSeconds: 900,"}.String() +
			workloadWith("{job: '"+pattern+"', run: 30% fail after 1m else succeed after 20m}, {job: other, run: hang}")
	}
	for _, command := range []string{
		"run --until 3h", "cron --for 2d", "cron --for 2d --engine full", "sweep --runs 50", "sweep --runs 50 --engine full",
		"whatif --only hang", "lint", "choose --want 0.9", "bounds",
	} {
		_, want, _ := clitest.OnFile(t, inputs["backup-*"], strings.Fields(command)...)
		assert.NotEmpty(t, want, command)
		for _, pattern := range []string{"backup", "back*"} {
			_, got, _ := clitest.OnFile(t, inputs[pattern], strings.Fields(command)...)
			assert.Equal(t, want, got, "%s with job: %s", command, pattern)
		}
	}
}

func TestAStoryWarnsOfACronJobByItsName(t *testing.T) {
	clitest.InRepository(t, map[string]string{"a.story": storyOf("cronjob backup '" + hourly + "'; run 3h")})
	checkAnswers(t, []wantedAnswer{{line: "play a.story", want: "of cronjob backup;", lacks: `backup-\*`}})
}
