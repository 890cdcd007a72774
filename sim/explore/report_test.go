package explore_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestReportString(t *testing.T) {
	none := explore.Result{Case: "none"}
	passed := explore.Result{Case: "pull@0s", Outcomes: []explore.Outcome{{Consequences: []explore.Consequence{explore.Fails}}}}
	failed := explore.Result{Case: "oom@1s", Description: "It is killed.", Err: errors.New("lost")}
	cut := explore.Result{Case: "hang@0s", Outcomes: []explore.Outcome{{}, {Consequences: []explore.Consequence{explore.Unknown}}}}
	ids := []explore.ID{{Kind: "Job", Namespace: "a", Name: "b"}, {Kind: "CronJob", Namespace: "c", Name: "d"}}
	results := func(list ...explore.Result) []explore.Result { return list }
	for _, c := range []struct {
		name   string
		report *explore.Report
		want   string
	}{
		{"nil", nil, "No case was run."},
		{"only skipped cases", &explore.Report{Skipped: results(none)}, "No case was run."},
		{"one case passes", &explore.Report{Results: results(none)}, "Ran only case none, which passes."},
		{"one case fails", &explore.Report{Results: results(failed), Smallest: &failed}, "Case oom@1s fails. It is killed."},
		{"a sample", &explore.Report{Results: results(none, passed)}, "Ran a sample of 2 cases: none failed."},
		{"all cases", &explore.Report{Results: results(none, passed), Exhaustive: true}, "Ran all 2 cases: none failed."},
		{
			"some cases fail",
			&explore.Report{Results: results(none, failed, passed, failed, passed), Exhaustive: true, Smallest: &failed},
			"Ran all 5 cases: 2 failed. The smallest is oom@1s. It is killed.",
		},
		{
			"gaps in the coverage",
			&explore.Report{Results: results(none, passed), Undisrupted: ids, Untried: []string{"drain"}},
			"Ran a sample of 2 cases: none failed.\nNo case disrupted Job a/b and CronJob c/d.\nNo case tried drain.",
		},
		{
			"gaps beside a skipped case",
			&explore.Report{Results: results(none, passed), Exhaustive: true, Skipped: results(failed), Undisrupted: ids[:1], Untried: []string{"oom"}},
			"Ran 2 of 3 cases: none failed.\nApart from the skipped cases, none disrupted Job a/b.\n" +
				"Apart from the skipped cases, none tried oom.\nThe test skipped 1 case, such as oom@1s.",
		},
		{
			"a sample with skipped cases",
			&explore.Report{Results: results(none, passed), Skipped: results(failed, cut)},
			"Ran a sample of 2 cases: none failed.\nThe test skipped 2 cases, such as oom@1s.",
		},
		{
			"the first case stopped early",
			&explore.Report{Results: results(cut, passed, cut)},
			"Ran a sample of 3 cases: none failed.\n2 cases, such as hang@0s, stopped while a Job could still end.",
		},
		{
			"a random scenario",
			&explore.Report{Results: results(none), Seed: new(uint64(7))},
			"Ran only case none, which passes.\nThe scenario is random, and the cases used only seed 7. Another seed may give other results.",
		},
	} {
		t.Run(c.name, func(t *testing.T) { assert.Equal(t, c.want, c.report.String()) })
	}
}

func TestReportListsUntriedDisruptions(t *testing.T) {
	pay := job.New("pay", "x")
	cron := cronjob.New("pay", "*/5 * * * *", pay)
	ofJobs := strings.Fields("fail oom pull no-room drain evict preempt delete lose-node suspend restart")
	ofCronJobs := append(slices.Clone(ofJobs), "cron-down")
	for _, c := range []struct {
		name        string
		object      jobsim.Object
		kind        string
		disruptions []explore.Disruption
		want        []string
	}{
		{"a Job does not need cron-down", pay, "Job", nil, ofJobs},
		{"a CronJob needs cron-down", cron, "CronJob", nil, ofCronJobs},
		{"cron-down was asked for", pay, "Job", explore.Named(ofCronJobs[1:]...), ofCronJobs[1:]},
	} {
		t.Run(c.name, func(t *testing.T) {
			noJob := func(*job.Job) bool { return false }
			r := mustExplore(t, explore.Search{Disruptions: c.disruptions, Jobs: noJob, Run: finishes(sim.Config{}, c.object)})
			assert.Equal(t, []string{"none"}, names(r))
			assert.Equal(t, c.want, r.Untried)
			assert.Equal(t, []explore.ID{{Kind: c.kind, Namespace: "default", Name: "pay"}}, r.Undisrupted)
		})
	}
}

func TestARefusedDisruptionIsUntried(t *testing.T) {
	r := mustExplore(t, explore.Search{Disruptions: append(harmless("a"), refusedBefore("b", time.Hour)), Run: visits(1, nil)})
	assert.Equal(t, []string{"b"}, r.Untried)
}

func TestSkippedCases(t *testing.T) {
	for _, c := range []struct {
		name, skip                string
		err                       error
		results, skipped, untried []string
	}{
		{"a skipped case covers nothing", "a@m1", nil, []string{"none"}, []string{"a@m1"}, []string{"a"}},
		{"an error overrides the skip", "a@m1", errors.New("lost"), []string{"none", "a@m1"}, nil, nil},
		{"skipping the undisturbed run ends the search", "none", nil, nil, []string{"none"}, nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := mustExplore(t, explore.Search{Disruptions: harmless("a"), Run: visits(1, func(trial *explore.Trial) error {
				if trial.Case() != c.skip {
					return nil
				}
				trial.Skip()
				return c.err
			})})
			assert.Equal(t, c.results, names(r))
			assert.Equal(t, c.skipped, caseNames(r.Skipped))
			assert.Equal(t, c.untried, r.Untried)
		})
	}
}

func TestReportHasASeedIfAnyCaseUsedChance(t *testing.T) {
	for _, c := range []struct {
		name, randomCase string
		want             *uint64
	}{
		{"no case", "", nil},
		{"the first case", "none", new(uint64(7))},
		{"a later case", "pull@0s", new(uint64(7))},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := mustExplore(t, explore.Search{Disruptions: explore.Named("pull"), Run: func(trial *explore.Trial) error {
				cfg := sim.Config{Seed: 7}
				if trial.Case() == c.randomCase {
					cfg.Workload = workload.MustParseRun("succeed after 1m..2m")
				}
				return finishes(cfg, job.New("pay", "x"))(trial)
			}})
			assert.Equal(t, c.want, r.Seed)
		})
	}
}
