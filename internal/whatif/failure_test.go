package whatif

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/sim/explore"
)

func TestAFailureSumsUpItsCases(t *testing.T) {
	for _, c := range []struct {
		name  string
		cases []*Case
		want  Failure
	}{
		{
			"the longest delay is the worst",
			[]*Case{withWork(late(caseOf("drain@1s"), time.Second), 3), withWork(late(caseOf("drain@2s"), time.Minute), 2)},
			Failure{Summary: "completes 1m later", Worst: "drain@2s", Consequences: harms{}, longestDelay: 60, leastWorkDone: 2},
		},
		{
			"other cases add their harm",
			[]*Case{caseOf("drain@1s", explore.PodsOverlap), failing("drain@2s", "X"), late(caseOf("drain@3s", explore.WorkRepeated), time.Minute)},
			Failure{
				Summary: "fails: X; or does its work twice; or pods overlap", Worst: "drain@2s",
				Consequences: harms{explore.Fails, explore.WorkRepeated, explore.PodsOverlap}, longestDelay: 60,
			},
		},
		{
			"a milder case is later",
			[]*Case{caseOf("drain@1s", explore.PodsOverlap), late(caseOf("drain@2s"), time.Minute)},
			Failure{Summary: "completes on time; pods overlap; or completes 1m later", Worst: "drain@1s", Consequences: harms{explore.PodsOverlap}, longestDelay: 60},
		},
		{
			"repeated work hides a delay",
			[]*Case{caseOf("drain@1s", explore.WorkRepeated), late(caseOf("drain@2s"), time.Minute)},
			Failure{Summary: "does its work twice", Worst: "drain@1s", Consequences: harms{explore.WorkRepeated}, longestDelay: 60},
		},
		{
			"cases with other failures do not count",
			[]*Case{caseOf("drain@1s"), failing("oom@1s", "X"), failing("drain@1s+oom@2s", "X")},
			Failure{Summary: "completes on time", Worst: "drain@1s", Consequences: harms{}},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			c.want.Name = "drain"
			c.want.Text = "a node is drained"
			assert.Equal(t, c.want, reportWith(c.cases...).Failure("drain"))
		})
	}
}

func TestHarmThatNeedsAnIgnoredSIGTERM(t *testing.T) {
	const plain, ignoring = "drain@1s", "drain@1s+ignore-sigterm"
	for _, c := range []struct {
		name  string
		cases []*Case
		want  bool
	}{
		{"a worse consequence", []*Case{caseOf(plain, explore.PodsOverlap), caseOf(ignoring, explore.WorkRepeated, explore.PodsOverlap)}, true},
		{"the same worst consequence", []*Case{caseOf(plain, explore.Fails), caseOf(ignoring, explore.Fails, explore.LogsLost)}, false},
		{"the same only consequence", []*Case{caseOf(plain, explore.PodsOverlap), late(caseOf(ignoring, explore.PodsOverlap), time.Minute)}, false},
		{"a longer delay", []*Case{caseOf(plain), late(caseOf(ignoring), time.Minute)}, true},
		{"the same delay", []*Case{caseOf(ignoring), caseOf(plain)}, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			assert.Equal(t, c.want, reportWith(c.cases...).Failure("drain").NeedsIgnoredSIGTERM)
		})
	}
}

func TestFailuresWithoutACase(t *testing.T) {
	const noMoment = ": not tried: it cannot happen here"
	for _, c := range []struct {
		name         string
		in           Input
		asked, extra []string
		want         []string
	}{
		{"no moment", undescribed(pay), []string{"oom"}, nil, []string{"oom" + noMoment}},
		{"only cron-down for a Job", undescribed(pay), []string{"cron-down"}, nil, []string{"cron-down: not tried: it needs a CronJob"}},
		{"also cron-down for a Job", undescribed(pay), []string{"cron-down", "oom"}, nil, []string{"oom" + noMoment}},
		{"cron-down for a CronJob", undescribed(hourly(pay)), []string{"cron-down", "oom"}, nil, []string{"cron-down" + noMoment, "oom" + noMoment}},
		{"extra failures", undescribed(pay), []string{"oom"}, []string{"no-exit", "dependency"}, []string{"oom" + noMoment, "dependency: completes on time"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			c.in.Extra = explore.Named(c.extra...)
			r := reportOf(c.in, caseOf("dependency@0s"))
			r.Failures = nil
			r.search = searchOf(c.asked...)
			r.summarizeFailures()
			var got []string
			for _, f := range r.Failures {
				got = append(got, f.Name+": "+f.Summary)
			}
			assert.Equal(t, c.want, got)
		})
	}
}

func TestCombinationsOfFailures(t *testing.T) {
	for _, c := range []struct {
		name  string
		cases []*Case
		want  Failure
	}{
		{"no harm", []*Case{caseOf("oom@1s+drain@2s")}, Failure{}},
		{"harm that the first does alone", []*Case{failing("oom@1s", "X"), failing("oom@1s+drain@2s", "X")}, Failure{}},
		{"harm that the second does alone", []*Case{failing("drain@1s", "X"), failing("oom@1s+drain@2s", "X")}, Failure{}},
		{
			"only the worst consequence must be new",
			[]*Case{caseOf("oom@1s", explore.PodsOverlap), caseOf("oom@1s+drain@2s", explore.NeverEnds, explore.PodsOverlap)},
			Failure{
				Name: "several", Text: "oom, then drain", Summary: "never ends; pods overlap",
				Worst: "oom@1s+drain@2s", Consequences: harms{explore.NeverEnds, explore.PodsOverlap},
			},
		},
		{
			"the first of mild combinations",
			[]*Case{caseOf("oom@1s+oom@2s", explore.WorkRepeated), caseOf("oom@1s+oom@3s", explore.WorkRepeated)},
			Failure{Name: "several", Text: "oom, then oom", Summary: "does its work twice", Worst: "oom@1s+oom@2s", Consequences: harms{explore.WorkRepeated}},
		},
		{
			"the first combination that does not complete",
			[]*Case{caseOf("oom@1s+oom@2s", explore.WorkRepeated), failing("oom@1s+oom@3s", "X"), caseOf("oom@1s+oom@4s", explore.NeverEnds)},
			Failure{Name: "several", Text: "oom, then oom", Summary: "fails: X", Worst: "oom@1s+oom@3s", Consequences: harms{explore.Fails}},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			assert.Equal(t, c.want, reportWith(c.cases...).Failure("several"))
		})
	}
}

func TestHowAJobEnds(t *testing.T) {
	ends := map[ending]harms{}
	for _, harm := range bySeverity {
		e := Failure{Consequences: harms{harm}}.worstEnding()
		ends[e] = append(ends[e], harm)
	}
	assert.Equal(t, map[ending]harms{
		unfinished: {explore.NeverStarts, explore.NeverEnds, explore.Unknown, explore.Deleted},
		failed:     {explore.Fails, explore.WorkUnfinished},
		completed: {
			explore.WorkRepeated, explore.PodsOverlap, explore.LogsLost, explore.RunsBlocked, explore.RunsSkipped,
			explore.JobsPileUp, explore.DrainBlocked,
		},
	}, ends)
}

func TestSurvived(t *testing.T) {
	untried := reportWith()
	untried.Failures = []Failure{{Name: "oom"}}
	cron := undescribed(hourly(pay))
	for _, c := range []struct {
		name              string
		short, long       *Report
		always, shortOnly []string
	}{
		{
			name:   "transient failures after which the Job completes",
			short:  reportWith(failing("oom@1s", "X"), caseOf("hang@0s"), caseOf("drain@1s", explore.WorkRepeated), caseOf("dependency@0s"), caseOf("slow-sidecar@0s")),
			always: []string{"drain", "dependency", "slow-sidecar"},
		},
		{name: "a failure that was not tried", short: untried},
		{name: "a run that starts late", short: reportOf(cron, caseOf("cron-down@0s")), always: []string{"cron-down"}},
		{name: "the run is skipped", short: reportOf(cron, caseOf("cron-down@0s", explore.RunsSkipped))},
		{name: "a later run is skipped", short: reportOf(cron, caseOf("pull@0s", explore.RunsSkipped)), always: []string{"pull"}},
		{
			name:   "a long run fails",
			short:  reportWith(caseOf("oom@1s"), caseOf("pull@0s")),
			long:   reportWith(failing("oom@1s", "X"), caseOf("pull@0s")),
			always: []string{"pull"}, shortOnly: []string{"oom"},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			c.short.withLongRunTime = c.long
			always, shortOnly := c.short.survived()
			assert.Equal(t, c.always, always)
			assert.Equal(t, c.shortOnly, shortOnly)
		})
	}
}

func TestWhatEachSurvivedFailureMeans(t *testing.T) {
	for _, c := range []struct {
		failures                 []string
		startsOver, sendsSIGTERM bool
	}{
		{[]string{"drain", "evict", "preempt", "delete", "lose-node", "suspend"}, true, true},
		{[]string{"fail", "oom"}, true, false},
		{[]string{"pull", "no-room", "restart", "dependency", "slow-sidecar"}, false, false},
	} {
		for _, name := range c.failures {
			r := reportOf(taking(pay, time.Hour), caseOf(name+"@1s"))
			assert.Equal(t, c.startsOver, strings.Contains(strings.Join(r.Remarks(), " "), "starts over"), name)
			r.subject.unfollowedTrap = "trap 'exit 0' TERM"
			survived, _ := r.survived()
			assert.Equal(t, c.sendsSIGTERM, len(survived) == 0, name)
		}
	}
}
