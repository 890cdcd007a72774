package simtest

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
)

func TestStallIsAmongDisruptions(t *testing.T) {
	const stall = "stall: a node is lost for 10m, and the program stalls for 9m"
	describe := func(list []explore.Disruption) []string {
		var lines []string
		for _, d := range list {
			lines = append(lines, d.Name+": "+d.Text)
		}
		return lines
	}
	own := explore.Disruption{Name: "stall", Text: "the test's own", Do: func(*sim.Cluster, explore.Target) error { return nil }}
	for _, c := range []struct {
		name   string
		chosen []explore.Disruption
		want   []string
	}{
		{"by default", nil, append(describe(explore.Transient()), stall)},
		{"by name", explore.Named("oom", "stall"), []string{"oom: a container is OOM-killed", stall}},
		{"not chosen", explore.Named("unknown"), []string{"unknown: "}},
		{"another disruption of that name", []explore.Disruption{own}, []string{"stall: the test's own"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			before := describe(c.chosen)
			assert.Equal(t, c.want, describe(new(programSearch).withStall(c.chosen)))
			assert.Equal(t, before, describe(c.chosen), "the caller's list is unchanged")
		})
	}
}

func TestSearchGoesOnOnlyAfterMutexInStall(t *testing.T) {
	for _, c := range []struct {
		name    string
		cases   int
		stalled bool
		cause   stuckCause
		want    bool
	}{
		{"a mutex in a stall", 2, true, waitsForMutex, true},
		{"a replay of that case", 1, true, waitsForMutex, false},
		{"a mutex without a stall", 2, false, waitsForMutex, false},
		{"real I/O in a stall", 2, true, stoppedClock, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			x := &programSearch{casesRun: c.cases}
			assert.Equal(t, c.want, x.shouldSkipStuckStall(&caseRun{hadStall: c.stalled}, &stuckError{cause: c.cause}))
		})
	}
}

func TestAfterBlockedStall(t *testing.T) {
	x := &programSearch{stuckStallCase: "stall@step1", casesWithLeakedGoroutines: []string{"oom@1s", "oom@2s"}}
	_, isRefused := errors.AsType[*sim.APIError](x.stall(nil, explore.Target{}))
	assert.True(t, isRefused, "no further stall happens")

	report := &explore.Report{
		Results:    []explore.Result{{Case: "none"}, {Case: "oom@1s"}, {Case: "oom@2s"}},
		Skipped:    []explore.Result{{Case: "stall@step1"}, {Case: "oom@exit"}},
		Exhaustive: true,
	}
	assert.Equal(t, "Ran a sample of 3 cases: none failed.\n"+
		"The test skipped 1 case, such as oom@exit.\n"+
		"No further stall was tried after case stall@step1, whose goroutines are left blocked. "+
		"One of them waited for a mutex during the stall, which stops virtual time. To cover stalls, use a channel as the lock.\n"+
		"In 2 cases, such as oom@1s, a process that was stopped left a goroutine blocked. That affects no result.", x.summary(report))
}
