package cli_test

import (
	"os"
	"regexp"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/sim/simtest"
)

const borrowNote = "also matches a Job of another manifest"

// In each folder, the rule of Job a takes ten minutes, and is read first.
func TestAJobInAFolderFollowsItsOwnSources(t *testing.T) {
	plain, cronJob := draft{name: "b"}.String(), draft{name: "b", schedule: "0 */6 * * *"}.String()
	annotated := draft{name: "b", runTime: "50m"}.String()
	files := map[string]string{}
	for folder, b := range map[string][2]string{
		"own":       {plain, takes("30m")},
		"annotated": {annotated},
		"crons":     {cronJob, takes("30m")},
		"lent":      {plain},
		"named":     {annotated},
		"central":   {annotated},
		"misspelt":  {plain, workloadWith("{job: bb, run: fail}, {run: succeed after 30m}")},
		"some-pods": {draft{name: "b", spec: "completionMode: Indexed, completions: 3, parallelism: 3,"}.String(), workloadWith("{pod: b-1-*, run: succeed after 30m}")},
		"entries": {
			plain + draft{name: "c", pod: withDump}.String(),
			workloadWith("{run: {containers: {dump: succeed after 1m, main: succeed after 30m}}}"),
		},
	} {
		files[folder+"/a.yaml"], files[folder+"/a.workload.yaml"] = draft{name: "a"}.String(), takes("10m")
		files[folder+"/b.yaml"] = b[0]
		if b[1] != "" {
			files[folder+"/b.workload.yaml"] = b[1]
		}
	}
	files["named/a.workload.yaml"] = workloadWith("{job: b, run: succeed after 20m}, {run: succeed after 10m}")
	files["central/0.workload.yaml"] = takes("20m")
	files["pipe.yaml"] = draft{name: "a"}.String() + takes("10m") + annotated
	files["from.story"] = storyOf("apply -f crons; create job x --from=cronjob/b; run 31m; expect job/x status=Complete duration=30m1s")
	clitest.InRepository(t, files)
	checkAnswers(t, []wantedAnswer{
		{line: "run own --fail-on-warning", want: "Job b completed after 30m1s"},
		{line: "run annotated --fail-on-warning", want: "Job b completed after 50m1s"},
		{line: "cron crons --for 1d -o json", want: `"end": "2026-01-01T06:30:01`, lacks: borrowNote},
		{line: "choose crons --job b --want 0.9", want: "30m1s", lacks: "10m1s"},
		{line: "bounds some-pods --job b", want: "between 10m1s and 30m1s"},
		{line: "play from.story"},
		{line: "run own --do 'succeed after 2m'", want: "Job b completed after 2m1s"},
		{line: "run own --workload central/0.workload.yaml", want: "Job b completed after 20m1s"},

		// A Job without a source of its own still borrows, and the figures say so.
		{line: "run lent --strict --fail-on-warning", want: "Job b completed after 10m1s"},
		{line: "sweep lent --runs 5 --job a --fail-on-warning", want: borrowNote},
		{line: "choose lent --job b --want 0.9", want: borrowNote},
		{line: "choose lent --job a --want 0.9", lacks: borrowNote},
		{line: "bounds lent --job b", want: borrowNote},
		// These rules are not borrowed, so they come before the annotation.
		{line: "run named", want: "Job b completed after 20m1s"},
		{line: "run central", want: "Job a completed after 10m1s.*Job b completed after 20m1s"},
		{line: "run pipe.yaml", want: "Job b completed after 10m1s"},
		{line: "run entries --fail-on-warning", want: "Job c completed after 31m1s"},
		{line: "run misspelt", want: `not used: rule 2 \(job bb\)`},
	})
	require.NoError(t, os.Remove("crons/b.workload.yaml"))
	checkAnswers(t, []wantedAnswer{{line: "cron crons --for 1d", want: borrowNote}})
}

// inFolderOfCronJobs changes to a folder whose CronJobs have every kind of source. It returns their
// undisturbed run times.
func inFolderOfCronJobs(t *testing.T) map[string]time.Duration {
	const onNode = "nodeSelector: {kubernetes.io/hostname: nas},"
	files := map[string]string{
		"audit.workload.yaml":     workloadWith(`{run: "succeed after 10m"}`),
		"backup.workload.yaml":    workloadWith("{job: backup, container: dump, run: succeed after 45m}, {job: backup, run: succeed after 5m}"),
		"backup-db.workload.yaml": workloadWith("{job: backup-db, run: succeed after 2h}"),
		"export.workload.yaml":    workloadWith("{job: export, container: dump, run: succeed after 20m}"),
		"sync.workload.yaml":      takes("30m"),
	}
	for _, d := range []draft{
		{name: "audit"},
		{name: "backup", pod: withDump},
		{name: "backup-db", pod: onNode},
		{name: "export", runTime: "40m", pod: withDump},
		{name: "mail", runTime: "25m"},
		{name: "sync", spec: ignores75, main: shellCommand("trap 'exit 0' TERM; ./sync")},
	} {
		d.schedule = nightly
		files[d.name+".yaml"] = d.String()
	}
	clitest.InRepository(t, files)
	const m = time.Minute
	return map[string]time.Duration{"audit": 10 * m, "backup": 50 * m, "backup-db": 120 * m, "export": 60 * m, "mail": 25 * m, "sync": 30 * m}
}

func TestEachCronJobOfAFolderKeepsItsTime(t *testing.T) {
	times := inFolderOfCronJobs(t)
	for _, slot := range simtest.Slots(t, simtest.Load(t, "."), 5*time.Hour) {
		assert.Equal(t, times[slot.CronJob], slot.End.Sub(slot.Start).Truncate(time.Minute), slot.CronJob)
	}
	for name, want := range times {
		took := (want + time.Second).String()
		checkAnswers(t, []wantedAnswer{
			{line: "run . --once -o json", want: "Job " + name + `-\d+ completed after ` + took},
			{line: "bounds . --job " + name, want: "takes " + took},
		})
		for _, command := range []string{"bounds", "choose --want 0.9 --runs 100 --set failure=0.1"} {
			_, alone, aloneLog := typeLine(t, command+" "+name+".yaml")
			_, inFolder, log := typeLine(t, command+" . --job "+name)
			assert.Equal(t, alone, inFolder, command, name)
			warnings := regexp.MustCompile(`Warning: .*`)
			assert.Equal(t, warnings.FindAllString(aloneLog, -1), warnings.FindAllString(log, -1), command, name)
		}
	}
}

// The advice is followed as it is printed.
func TestABorrowedRuleGivesNoDeadline(t *testing.T) {
	const flaky = `{run: "20% fail after 1m, succeed after 10m"}`
	const withProxy = "initContainers: [{name: proxy, image: proxy, restartPolicy: Always}],"
	for name, test := range map[string]struct{ pod, own, wantRules string }{
		"a regular container": {wantRules: `{job: "b", container: "main", run: "succeed after 10m"}`},
		"an init container":   {pod: withDump, own: flaky, wantRules: `{job: "b", container: "dump", run: "succeed after 10m"}`},
		"a sidecar":           {pod: withProxy, own: flaky, wantRules: `{job: "b", container: "proxy", run: "hang"}`},
	} {
		t.Run(name, func(t *testing.T) {
			b := draft{name: "b", pod: test.pod}.String()
			if test.own != "" {
				b += workloadWith(test.own)
			}
			clitest.InRepository(t, map[string]string{
				"a.yaml": draft{name: "a", pod: test.pod}.String() + workloadWith("{container: dump, run: succeed after 3m}, {container: proxy, run: hang}, "+flaky),
				"b.yaml": b,
			})
			const choose, whatif = "choose . --want 0.98 --set failure=0.1 --job ", "whatif . --only hang --require ends -o diff --job "
			pasted := "{apiVersion: jobsim.dev/v1alpha1, kind: Workload, rules: [" + test.wantRules + "]}"
			advice := "into b.workload.yaml, with the real times: " + regexp.QuoteMeta(pasted)
			checkAnswers(t, []wantedAnswer{
				{line: choose + "a", want: aDeadline},
				{line: choose + "b", want: advice, lacks: aDeadline},
				{line: choose + "b -o json", lacks: "suggested"},
				{line: whatif + "b", status: 1, want: advice, lacks: `\+\+\+`},
			})
			require.NoError(t, os.WriteFile("b.workload.yaml", []byte(pasted), 0o600))
			checkAnswers(t, []wantedAnswer{
				{line: choose + "b", want: aDeadline, lacks: borrowNote},
				{line: whatif + "b", want: `\+\+\+.*` + aDeadline, lacks: borrowNote},
			})
		})
	}
}

// The time comes from the Job's own command, so the deadline rests on no guess.
func TestABorrowedResponseKeepsTheDeadline(t *testing.T) {
	clitest.InRepository(t, map[string]string{
		"a.yaml": draft{name: "a"}.String() + workloadWith("{run: {onTerm: {exitCode: 143}}}"),
		"b.yaml": draft{name: "b", main: `command: [sleep, "600"],`}.String(),
	})
	const choose = "choose --want 0.98 --set failure=0.1 "
	_, alone, _ := typeLine(t, choose+"b.yaml")
	require.Regexp(t, aDeadline, alone)
	checkAnswers(t, []wantedAnswer{
		{line: choose + ". --job b", want: borrowNote + ".*" + regexp.MustCompile(aDeadline).FindString(alone)},
		{line: "whatif . --only hang --require ends -o diff --job b", want: `\+\+\+.*` + aDeadline},
	})
}
