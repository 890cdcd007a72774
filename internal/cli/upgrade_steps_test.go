package cli_test

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/load"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/workload"
)

// An edit replaces one string in a file of a release.
type edit struct{ file, old, new string }

func (e edit) apply(t *testing.T) {
	if e.file != "" {
		replaceIn(t, e.file, e.old, e.new)
	}
}

// Each file NAME.txt holds a command line, and what c902e2d4 printed for it.
func TestStepsFromC902e2d4(t *testing.T) {
	const (
		end      = `Job [ab] (?:completed|failed) after \w+`
		deadline = `activeDeadlineSeconds: \d+|No fields`
	)
	for name, row := range map[string]struct {
		// figure finds the part of the output that has changed, and today is its value without the step.
		figure, today string
		// The step is an edit, further flags, or both. It gives the released figure, unless after is set.
		edit         edit
		flags, after string
	}{
		"central": {figure: end, today: "Job a completed after 10m1s", flags: "--workload central/0.workload.yaml"},
		"response": {
			figure: `Job b completed after \w+`,
			today:  "Job b completed after 6s",
			edit:   edit{"response/b.workload.yaml", "onTerm", "do: 20% fail after 1m else succeed after 10m, onTerm"},
		},
		"lent": {
			figure: deadline,
			today:  "No fields",
			flags:  "--workload" + rulesOnStdin(`{job: "b", container: "main", run: "20% fail after 1m else succeed after 10m"}`),
		},
		"whole-choose": {
			figure: deadline,
			today:  "No fields",
			edit:   edit{"whole.yaml", "50m", "5m"},
			flags:  "--workload" + rulesOnStdin(`{container: "dump", run: "succeed after 45m"}`),
			after:  "activeDeadlineSeconds: 18600",
		},
		"whole-diagnose": {figure: `(?:completes|fails) at \S+`, today: "fails at 01:00:01", edit: edit{"whole.json", `"50m"`, `"5m"`}},
		"rare":           {figure: deadline, today: "No fields", edit: edit{"rare.yaml", "else succeed}", "else succeed after 1m}"}},
		"twins": {
			figure: `seed\S* Complete 1/1 \w+`,
			today:  "seed Complete 1/1 2m1s, seed-29453770 Complete 1/1 2m1s",
			edit:   edit{"twins.yaml", "rules:\n", "rules:\n- {job: seed-*, run: succeed after 9m}\n"},
		},
		"queue": {
			figure: `Complete 1/1 \d+m`,
			today:  "Complete 1/1 10m, Complete 1/1 10m",
			edit: edit{
				"queue.yaml", "- {run: {workQueue: {items: 10,",
				"- {job: a, run: {workQueue: {items: 5, item: succeed after 1m}}}\n- {job: b, run: {workQueue: {items: 5,",
			},
		},
		"zero":    {figure: end, today: "Job a failed after 41s", edit: edit{"zero.yaml", "exit 0' TERM; ./work", "exit 143' TERM; ./work & wait $!"}},
		"sidecar": {figure: end, today: "Job a completed after 1m31s", edit: edit{"sidecar.yaml", "./proxy", "./proxy & wait $!"}},
		"gate":    {figure: `no critical weakness|\(falseSuccess`, today: "(falseSuccess", edit: edit{"gate.yaml", "exit 0", "exit 143"}},
		"early":   {figure: end, today: "Job a failed after 41s", edit: edit{"early.yaml", "sleep 60;", "sleep 60 & wait;"}},
		"sleeps": {
			figure: `Latest end: \w+ \(\w+`,
			today:  "Latest end: 1m31s (safe",
			edit:   edit{"sleeps.yaml", "after 10m}", "after 10m, onTerm: {exitCode: 75}}"},
		},

		// For these rows, the step is to expect today's result.
		"stop":     {figure: `Latest end: \w+`, today: "Latest end: 30m1s"},
		"deleted":  {figure: `"status": "Deleted"`, today: `"status": "Deleted"`},
		"echo":     {figure: `[\d.]+% of 1000`, today: "89.8% of 1000", flags: "--set backoffLimit=3", after: "97.3% of 1000"},
		"entry":    {figure: `container "mian"`},
		"learn":    {figure: `job: \S+`, today: "job: backup"},
		"deadline": {figure: `low on memory \w+`, today: "low on memory fails"},
		"crash":    {figure: `waited .* before`, today: "waited 0s, 10s, 20s, 40s, 1m20s and 2m40s, then 5m before"},
		"node":     {figure: `With backoffLimit: \d`, today: "With backoffLimit: 1"},
	} {
		t.Run(name, func(t *testing.T) {
			inCopyOf(t, "c902e2d4")
			line, released, _ := strings.Cut(strings.TrimPrefix(clitest.ReadText(t, name+".txt"), "$ jobsim "), "\n")
			figureIn := func(output string) string {
				return strings.Join(regexp.MustCompile(row.figure).FindAllString(strings.Join(strings.Fields(output), " "), -1), ", ")
			}
			figureOf := func(line string) string {
				_, stdout, stderr := typeLine(t, line)
				return figureIn(stderr + stdout)
			}
			assert.NotEqual(t, row.today, figureIn(released))
			assert.Equal(t, row.today, figureOf(line))
			if row.edit.file == "" && row.flags == "" {
				return
			}
			row.edit.apply(t)
			if row.after == "" {
				row.after = figureIn(released)
			}
			assert.Equal(t, row.after, figureOf(line+" "+row.flags))
		})
	}
}

func TestStepsForTheStoriesOfC902e2d4(t *testing.T) {
	for _, step := range []edit{
		{"later.story", "run\n", "do job/b succeed after 10m\nrun\n"},
		{"twins.story", "do cronjob/seed", "do job/seed-[0-9]*"},
		{"check.story", "do cronjob/backup", "do job/backup-*"},
		{"by-hand.story", "create job", "do job/by-hand succeed after 2m\ncreate job"},
	} {
		t.Run(step.file, func(t *testing.T) {
			inCopyOf(t, "c902e2d4")
			checkAnswers(t, []wantedAnswer{{line: "play " + step.file, status: 1, want: "duration"}})
			step.apply(t)
			checkAnswers(t, []wantedAnswer{{line: "play " + step.file}})
		})
	}
}

func TestStepsForWorkloadsOfC902e2d4(t *testing.T) {
	inCopyOf(t, "c902e2d4")
	saveOutput(t, "learned.yaml", "learn pods.json")
	const check = "run backup-check.yaml --workload learned.yaml"
	checkAnswers(t, []wantedAnswer{
		{line: "lint entry.yaml", want: `no entry for container "main": there are "dump", "mian"`},
		{line: check, want: "completed after 6s"},
	})
	replaceIn(t, "learned.yaml", "job: backup", "job: backup-*")
	checkAnswers(t, []wantedAnswer{{line: check, want: "completed after 9m1s"}})
}

func TestStepsForGoCodeOfC902e2d4(t *testing.T) {
	inCopyOf(t, "c902e2d4")
	in, err := load.Files("annotated")
	require.NoError(t, err)
	b := in.Objects[1].(*job.Job)
	_, err = sim.RunJob(b, in.Workload)
	assert.ErrorContains(t, err, "no rule matches")
	assert.Equal(t, 50*time.Minute+time.Second, simtest.RunJob(t, b, in.Config(sim.Config{}).Workload).Duration)

	rule := workload.ScriptRule{}
	assert.Empty(t, cmp.Diff(rule, in.Workload.Rules[0], cmpopts.IgnoreUnexported(rule), cmpopts.IgnoreFields(rule, "Run")))

	type fields sim.Slot
	slot := simtest.Slots(t, simtest.Load(t, "backup.yaml"), time.Hour)[0]
	assert.Regexp(t, `^\{\{2026-01-01 00:10:00 \+0000 UTC Run `, fmt.Sprint(fields(slot)))
}

// inCopyOf changes to a copy of the files of a release.
func inCopyOf(t *testing.T, release string) {
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS("testdata/released/"+release)))
	t.Chdir(dir)
}
