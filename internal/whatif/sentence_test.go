package whatif

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/sim/explore"
)

func TestSentencesOfAFailure(t *testing.T) {
	skipping := func(runs int, others ...explore.Consequence) *Case {
		c := caseOf("drain@1s", append(others, explore.RunsSkipped)...)
		c.SkippedRuns = runs
		return c
	}
	overlapping := failing("drain@1s", "X")
	overlapping.Consequences = append(overlapping.Consequences, explore.PodsOverlap)
	ofLaterRun := skipping(1)
	ofLaterRun.scheduledTime = time.Unix(3600, 0)
	for want, cases := range map[string][]*Case{
		"The Job completes on time.":  {caseOf("drain@1s")},
		"The Job completes 1m later.": {late(caseOf("drain@1s"), time.Second), late(caseOf("drain@2s"), time.Minute)},
		"The Job fails with X, and pods overlap. In other cases, the Job does its work twice or logs are lost.": {
			overlapping, caseOf("drain@2s", explore.LogsLost), caseOf("drain@3s", explore.WorkRepeated),
		},
		"The Job completes on time, and pods overlap. In other cases, the Job completes 1m later.": {
			caseOf("drain@1s", explore.PodsOverlap), late(caseOf("drain@2s"), time.Minute),
		},
		"The Job never ends and blocks all later runs.":                            {caseOf("drain@1s", explore.NeverEnds, explore.RunsBlocked)},
		"The Job has not ended after 0s, and Jobs pile up.":                        {caseOf("drain@1s", explore.Unknown, explore.JobsPileUp)},
		"The Job does its work twice, pods overlap, and 2 runs are skipped.":       {skipping(2, explore.WorkRepeated, explore.PodsOverlap)},
		"The Job completes only for a later scheduled time, and 1 run is skipped.": {ofLaterRun},
	} {
		r := reportWith(cases...)
		assert.Equal(t, want, r.Sentences(r.Failure("drain")))
	}
	r := reportWith()
	assert.Equal(t, "This was not tried: it cannot happen here.", r.Sentences(r.summarizeFailure(explore.Disruption{Name: "drain"})))
}

func TestUndisturbedSentencesNameLaterRuns(t *testing.T) {
	for _, c := range []struct {
		schedule    string
		want        string
		wantHealthy bool
	}{
		{"*/10 * * * *", "The Job completes after 8m1s.", true},
		{"*/5 * * * *", "The Job completes after 8m1s. Later runs are late or skipped: about 3 of 8 are lost.", false},
		{"0,5 * * * *", "The Job completes after 8m1s. The next run can be due before that, and then starts late.", false},
	} {
		forbidding := cronjob.New("pay", c.schedule, pay)
		forbidding.Spec.ConcurrencyPolicy = cronjob.ForbidConcurrent
		text, isHealthy := explored(t, taking(forbidding, 8*time.Minute), "restart").UndisturbedSentences()
		assert.Equal(t, c.want, text)
		assert.Equal(t, c.wantHealthy, isHealthy, c.schedule)
	}
}
