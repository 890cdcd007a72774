package whatif

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/sim/explore"
)

func effectOf(harm explore.Consequence, failures ...string) Effect {
	return Effect{Consequence: harm, Failures: failures}
}

func TestEffectsOnOneFailure(t *testing.T) {
	oom := func(consequences ...explore.Consequence) *Case { return caseOf("oom@1s", consequences...) }
	for _, c := range []struct {
		name           string
		before, after  *Case
		fixes, worsens harms
	}{
		{"no change", oom(explore.Fails), oom(explore.Fails), nil, nil},
		{"a failed Job completes", oom(explore.Fails), oom(), harms{explore.Fails}, nil},
		{"a failed Job never ends", oom(explore.Fails), oom(explore.NeverEnds), nil, harms{explore.NeverEnds}},
		{"a failed Job only seems to complete", oom(explore.Fails), oom(explore.WorkUnfinished), nil, harms{explore.WorkUnfinished}},
		{"a deleted Job completes", oom(explore.Deleted), oom(), harms{explore.Deleted}, nil},
		{"a deleted Job fails", oom(explore.Deleted), oom(explore.Fails), nil, nil},
		{"a false success becomes a failure", oom(explore.WorkUnfinished), oom(explore.Fails), nil, harms{explore.Fails}},
		{"a stuck Job fails", withWork(oom(explore.NeverEnds), 1), oom(explore.Fails), harms{explore.NeverEnds}, harms{LessWork}},
		{"a Job without an end in sight fails", withWork(oom(explore.Unknown), 1), oom(explore.Fails), harms{explore.Unknown}, harms{LessWork}},
		{"a Job that never started fails", withWork(oom(explore.NeverStarts), 1), oom(explore.Fails), harms{explore.NeverStarts}, harms{LessWork}},
		{
			"a Job that blocked later runs fails", withWork(oom(explore.NeverEnds, explore.RunsBlocked), 1), oom(explore.Fails),
			harms{explore.NeverEnds, explore.RunsBlocked}, harms{LessWork},
		},
		{
			"Jobs that piled up fail", withWork(oom(explore.NeverEnds, explore.JobsPileUp), 1), oom(explore.Fails),
			harms{explore.NeverEnds, explore.JobsPileUp}, harms{LessWork},
		},
		{"a stuck Job is deleted", oom(explore.NeverEnds), oom(explore.Deleted), nil, harms{explore.Deleted}},
		{"a completed Job fails", oom(), oom(explore.Fails), nil, harms{explore.Fails}},
		{"a failed Job keeps its logs", oom(explore.Fails, explore.LogsLost), oom(explore.Fails), harms{explore.LogsLost}, nil},
		{"a completed Job needs no logs", oom(explore.Fails, explore.LogsLost), oom(), harms{explore.Fails}, nil},
		{"work is still repeated", oom(explore.WorkRepeated), oom(explore.WorkRepeated), nil, nil},
		{"work is done once", withWork(oom(explore.WorkRepeated), 1), withWork(oom(), 1), harms{explore.WorkRepeated}, nil},
		{"repeated work gives way to a failure", oom(explore.WorkRepeated), oom(explore.Fails), nil, harms{explore.Fails}},
		{"repeated work gives way to less work", withWork(oom(explore.Fails, explore.WorkRepeated), 1), oom(explore.Fails), nil, harms{LessWork}},
		{"a stuck Job no longer repeats work", oom(explore.NeverEnds, explore.WorkRepeated), oom(explore.NeverEnds), nil, nil},
		{
			"blocked runs are only skipped",
			oom(explore.NeverEnds, explore.RunsBlocked), oom(explore.Fails, explore.LogsLost, explore.RunsSkipped),
			harms{explore.NeverEnds, explore.RunsBlocked}, harms{explore.LogsLost},
		},
		{"runs are newly skipped", oom(), oom(explore.RunsSkipped), nil, harms{explore.RunsSkipped}},
		{"a minute later", late(oom(), time.Minute), late(oom(), 2*time.Minute), nil, nil},
		{"over a minute later", late(oom(), time.Minute), late(oom(), 2*time.Minute+time.Second), nil, harms{Later}},
		{"late instead of failed", oom(explore.Fails), late(oom(), time.Hour), harms{explore.Fails}, nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			var want, got Proposal
			for _, harm := range c.fixes {
				want.Fixes = append(want.Fixes, effectOf(harm, "oom"))
			}
			for _, harm := range c.worsens {
				want.Worsens = append(want.Worsens, effectOf(harm, "oom"))
			}
			got.setEffects(reportWith(c.before), reportWith(c.after), nil)
			assert.Equal(t, want, got)
		})
	}
}

func TestEffectsOnSeveralCases(t *testing.T) {
	fails := func(name string) *Case { return failing(name, "X") }
	for _, c := range []struct {
		name                                 string
		before, after, beforeLong, afterLong []*Case
		want                                 Proposal
	}{
		{
			name:   "failures are grouped by harm",
			before: []*Case{fails("oom@1s"), caseOf("hang@0s", explore.NeverEnds), fails("drain@1s")},
			after:  []*Case{caseOf("oom@1s"), fails("hang@0s"), caseOf("drain@1s")},
			want:   Proposal{Fixes: []Effect{effectOf(explore.NeverEnds, "hang"), effectOf(explore.Fails, "oom", "drain")}},
		},
		{
			name:   "the undisturbed run did not complete",
			before: []*Case{caseOf("none", explore.Fails, explore.LogsLost)},
			want:   Proposal{Fixes: []Effect{effectOf(explore.Fails, "none")}},
		},
		{name: "a failure is no longer tried", before: []*Case{fails("oom@1s")}},
		{
			name:   "combinations are not compared",
			before: []*Case{fails("oom@1s+oom@2s")},
			after:  []*Case{caseOf("oom@1s+oom@2s", explore.WorkRepeated)},
		},
		{
			name:   "one case does less work",
			before: []*Case{fails("oom@1s"), withWork(fails("oom@2s"), 1), fails("drain@1s")},
			after:  []*Case{fails("oom@1s"), fails("oom@2s"), fails("drain@1s")},
			want:   Proposal{Worsens: []Effect{effectOf(LessWork, "oom")}},
		},
		{
			name:   "a new case does less work",
			before: []*Case{withWork(fails("oom@1s"), 1)},
			after:  []*Case{fails("oom@2s")},
			want:   Proposal{Worsens: []Effect{effectOf(LessWork, "oom")}},
		},
		{
			name:   "a long run still fails",
			before: []*Case{fails("oom@1s"), fails("drain@1s")}, beforeLong: []*Case{fails("oom@1s"), fails("drain@1s")},
			after: []*Case{caseOf("oom@1s"), caseOf("drain@1s")}, afterLong: []*Case{fails("oom@1s"), caseOf("drain@1s")},
			want: Proposal{Fixes: []Effect{effectOf(explore.Fails, "drain")}, FixesShortRuns: []Effect{effectOf(explore.Fails, "oom")}},
		},
		{
			name:   "only a long run gets worse",
			before: []*Case{caseOf("oom@1s")}, beforeLong: []*Case{caseOf("oom@1s")},
			after: []*Case{caseOf("oom@1s")}, afterLong: []*Case{fails("oom@1s")},
			want: Proposal{Worsens: []Effect{effectOf(explore.Fails, "oom")}},
		},
		{
			name:   "failures that a long run has only before or after",
			before: []*Case{caseOf("oom@1s"), caseOf("drain@1s")}, beforeLong: []*Case{withWork(caseOf("drain@1s"), 1)},
			after: []*Case{caseOf("oom@1s"), caseOf("drain@1s")}, afterLong: []*Case{fails("oom@1s")},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			before := reportWith(c.before...)
			var afterLong *Report
			if c.afterLong != nil {
				before.withLongRunTime = reportWith(c.beforeLong...)
				afterLong = reportWith(c.afterLong...)
			}
			var got Proposal
			got.setEffects(before, reportWith(c.after...), afterLong)
			assert.Equal(t, c.want, got)
		})
	}
}

func TestWhichHarmAProposalMustRemove(t *testing.T) {
	var p Proposal
	var failures []string
	for _, harm := range bySeverity { // each failure is named after the harm that is gone from it
		p.Fixes = append(p.Fixes, effectOf(harm, string(harm)))
		failures = append(failures, string(harm))
	}
	for kind, want := range map[Kind]string{
		BlocksLaterRuns:  "[neverEnds unknown]",
		PilesUp:          "[neverEnds unknown]",
		NoDeadline:       "[neverEnds unknown]",
		RunsOverlap:      "[podsOverlap]",
		SkipsRuns:        "[runsSkipped]",
		LosesLogs:        "[logsLost]",
		EarlyReplacement: "[workRepeated]",
		FewRetries:       "[fails deleted]",
		Replaced:         "[fails deleted]",
	} {
		t.Run(string(kind), func(t *testing.T) {
			always, shortOnly := p.Helps(Weakness{Kind: kind, Failures: failures})
			assert.Equal(t, want, fmt.Sprint(always))
			assert.Empty(t, shortOnly)
		})
	}
}

func TestHelps(t *testing.T) {
	p := Proposal{
		Fixes:          []Effect{effectOf(explore.Fails, "oom", "none")},
		FixesShortRuns: []Effect{effectOf(explore.Fails, "drain"), effectOf(explore.Deleted, "oom")},
	}
	always, shortOnly := p.Helps(Weakness{Kind: FewRetries, Failures: []string{"oom", "drain", "evict"}})
	assert.Equal(t, []string{"oom"}, always)
	assert.Equal(t, []string{"drain"}, shortOnly)

	always, _ = p.Helps(Weakness{Kind: NeverCompletes})
	assert.Equal(t, []string{"none"}, always)
}
