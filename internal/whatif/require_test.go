package whatif

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/sim/explore"
)

func TestRequire(t *testing.T) {
	type broken = map[string]string
	for _, c := range []struct {
		name     string
		report   *Report
		nodeGone bool
		broken   broken
		untested []string
	}{
		{name: "no failure", report: reportWith(), untested: []string{"completes", "ends", "once"}},
		{name: "no harm", report: reportWith(caseOf("oom@1s"))},
		{
			name:   "the first harmful case",
			report: reportWith(caseOf("oom@1s"), failing("oom@2s", "X"), failing("oom@3s", "X")),
			broken: broken{"completes": "oom@2s"},
		},
		{name: "unfinished work", report: reportWith(caseOf("drain@1s", explore.WorkUnfinished)), broken: broken{"completes": "drain@1s"}},
		{name: "repeated work", report: reportWith(caseOf("drain@1s", explore.WorkRepeated)), broken: broken{"once": "drain@1s"}},
		{name: "a lasting failure", report: reportWith(caseOf("hang@0s", explore.NeverEnds)), broken: broken{"ends": "hang@0s"}, untested: []string{"completes"}},
		{
			name:   "two failures",
			report: reportWith(caseOf("oom@1s+oom@2s", explore.Unknown), caseOf("oom@3s")),
			broken: broken{"ends": "oom@1s+oom@2s"},
		},
		{name: "an extra failure", report: reportWith(asExtra(caseOf("dependency@0s", explore.NeverEnds)), caseOf("oom@1s"))},
		{name: "a lost node", report: reportWith(caseOf("node-gone@1s", explore.NeverEnds)), untested: []string{"completes", "ends", "once"}},
		{
			name:   "a lost node that was asked for",
			report: reportWith(caseOf("node-gone@1s", explore.NeverEnds)), nodeGone: true,
			broken: broken{"completes": "node-gone@1s", "ends": "node-gone@1s"},
		},
		{name: "the undisturbed run fails", report: reportWith(failing("none", "X")), broken: broken{"completes": "none", "ends": "none", "once": "none"}},
		{name: "the undisturbed run repeats work", report: reportWith(caseOf("none", explore.WorkRepeated), caseOf("oom@1s", explore.WorkRepeated)), broken: broken{"once": "none"}},
		{name: "a work queue", report: reportOf(undescribed(pay.WithParallelism(2)), caseOf("oom@1s")), untested: []string{"once"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			for _, requirement := range Requirements {
				c.report.Require(requirement, c.nodeGone)
			}
			assert.Equal(t, c.broken, c.report.Broken)
			assert.Equal(t, c.untested, c.report.Untested)
		})
	}
}

func TestWhichFailuresAJobMustCompleteAfter(t *testing.T) {
	transient := []string{
		"fail", "oom", "pull", "no-room", "drain", "evict", "preempt", "delete", "lose-node", "suspend", "restart", "cron-down",
		"dependency", "slow-sidecar",
	}
	lasting := []string{"fail-always", "hang", "bad-image", "node-gone", "no-room-ever", "no-exit", "hang-all", "bad-image-all"}
	var got []string
	for _, name := range slices.Concat(transient, lasting) {
		r := reportWith(failing(name+"@1s", "X"))
		r.Require("completes", false)
		if len(r.Broken) > 0 {
			got = append(got, name)
		}
	}
	assert.Equal(t, transient, got)
}
