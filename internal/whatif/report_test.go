package whatif

import (
	"cmp"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
)

func TestEveryConsequenceHasWords(t *testing.T) {
	var words []string
	for _, harm := range bySeverity {
		words = append(words, Words(harm))
	}
	assert.Equal(t, []string{
		"never starts", "never ends", "no end in sight", "fails", "is deleted unfinished", "completes with its work unfinished",
		"does its work twice", "pods overlap", "logs lost", "blocks all later runs", "runs skipped", "Jobs pile up", "blocks the drain",
	}, words)
}

func TestSummaryOfACase(t *testing.T) {
	undisturbed := &Case{ended: 3 * time.Minute, took: 2 * time.Minute}
	undisturbed.summarizeAgainst(undisturbed)
	assert.Equal(t, "completes after 2m", undisturbed.Summary)

	for _, c := range []struct {
		name    string
		given   Case
		summary string
		delay   float64
	}{
		{"on time", Case{ended: 3 * time.Minute}, "completes on time", 0},
		{"early", Case{ended: time.Minute}, "completes on time", 0},
		{"less than half a second late", Case{ended: 180400 * time.Millisecond}, "completes on time", 0},
		{"more than half a second late", Case{ended: 180600 * time.Millisecond}, "completes 1s later", 1},
		{"late with overlap", Case{ended: 8 * time.Minute, Consequences: harms{explore.PodsOverlap}}, "completes 5m later; pods overlap", 300},
		{"repeated work", Case{ended: 4 * time.Minute, Consequences: harms{explore.WorkRepeated}}, "does its work twice", 60},
		{"failed", Case{ended: time.Hour, Reason: "DeadlineExceeded", Consequences: harms{explore.Fails, explore.LogsLost}}, "fails: DeadlineExceeded; logs lost", 0},
		{"stopped at a limit", Case{took: time.Hour, Consequences: harms{explore.Unknown}}, "has not ended after 1h", 0},
		{"a later run completes", Case{ended: time.Hour, scheduledTime: sim.DefaultStart, SkippedRuns: 2, Consequences: harms{explore.RunsSkipped}}, "2 runs skipped", 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			c.given.summarizeAgainst(undisturbed)
			assert.Equal(t, c.summary, c.given.Summary)
			assert.Equal(t, c.delay, c.given.DelaySeconds)
		})
	}
}

func TestCasesAreOrderedByHarm(t *testing.T) {
	mildestFirst := []*Case{
		{},
		{DelaySeconds: 100},
		{Consequences: harms{explore.RunsSkipped}, SkippedRuns: 1, DelaySeconds: 50},
		{Consequences: harms{explore.RunsSkipped}, SkippedRuns: 2},
		{Consequences: harms{explore.Fails}},
		{Consequences: harms{explore.Fails, explore.LogsLost}},
		{Consequences: harms{explore.Fails, explore.PodsOverlap}},
		{Consequences: harms{explore.NeverEnds}},
	}
	for i, a := range mildestFirst {
		for j, b := range mildestFirst {
			assert.Equal(t, cmp.Compare(i, j), cmp.Compare(compareHarm(a, b), 0), "cases %d and %d", i, j)
		}
	}
}

func TestWorkDoneInACase(t *testing.T) {
	success := func(pod, container string, index int) sim.ContainerRun {
		return sim.ContainerRun{Pod: pod, Container: container, Index: index, Exited: true}
	}
	type runs = []sim.ContainerRun
	three := pay.WithCompletions(3).WithInitContainer("init", "x")
	pair := three.WithContainer("other", "x")
	fails := harms{explore.Fails}
	for _, c := range []struct {
		name string
		in   Input
		harm harms
		runs runs
		want int
	}{
		{"a complete Job", undescribed(three), nil, nil, 3},
		{"a complete Job without completions", undescribed(pay), nil, nil, 1},
		{"unfinished work", undescribed(three), harms{explore.WorkUnfinished}, nil, 2},
		{"two pods", undescribed(three), fails, runs{success("a", "pay", -1), success("b", "pay", -1)}, 2},
		{"more pods than needed", undescribed(pay), fails, runs{success("a", "pay", -1), success("b", "pay", -1)}, 1},
		{"one index twice", undescribed(three), fails, runs{success("a", "pay", 0), success("b", "pay", 0)}, 1},
		{"two indexes", undescribed(three), fails, runs{success("a", "pay", 0), success("b", "pay", 1)}, 2},
		{"an init container", undescribed(three), fails, runs{success("a", "init", -1)}, 0},
		{"a running container", undescribed(three), fails, runs{{Pod: "a", Container: "pay"}}, 0},
		{"a success after a failure", undescribed(three), fails, runs{{Pod: "a", Container: "pay", Index: -1, Exited: true, ExitCode: 1}, success("b", "pay", -1)}, 1},
		{"a failure", undescribed(three), fails, runs{{Pod: "a", Container: "pay", Exited: true, ExitCode: 1}}, 0},
		{"one of two containers", undescribed(pair), fails, runs{success("a", "pay", -1), success("b", "other", -1)}, 0},
		{"both containers", undescribed(pair), fails, runs{success("a", "pay", -1), success("a", "other", -1)}, 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			result := explore.Result{Outcomes: []explore.Outcome{{Consequences: c.harm, Result: sim.Result{Runs: c.runs}}}}
			assert.Equal(t, c.want, newCase(result, c.in.Subject().spec).workDone)
		})
	}
}

func TestNeedsTimeLimit(t *testing.T) {
	twoNodes := func(in *Input) { in.Config.Nodes = []sim.Node{{Name: "a"}, {Name: "b"}} }
	oneNode := func(in *Input) { in.Config.Nodes = []sim.Node{{Name: "a"}} }
	for _, c := range []struct {
		name string
		in   Input
		harm explore.Consequence
		want bool
	}{
		{"a Job that is stuck", undescribed(pay), explore.NeverEnds, false},
		{"a Job that goes on", undescribed(pay), explore.Unknown, true},
		{"a CronJob", undescribed(hourly(pay)), explore.Fails, true},
		{"a Job beside a CronJob", with(undescribed(pay, hourly(pay)), oneNode), explore.Fails, true},
		{"a Job that runs alone on nodes with room", with(undescribed(pay, hourly(pay)), twoNodes), explore.Fails, false},
		{"a Job that runs without the CronJob", undescribed(pay, hourly(pay)), explore.Fails, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			assert.Equal(t, c.want, reportOf(c.in).NeedsTimeLimit(caseOf("hang@0s", c.harm)))
		})
	}
}
