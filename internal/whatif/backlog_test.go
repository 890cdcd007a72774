package whatif

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/sim"
)

func TestLaterRunsEndOnceAGrowingQueueIsOverADay(t *testing.T) {
	for _, c := range []struct {
		name, schedule string
		runTime        time.Duration
		fallsBehind    bool
	}{
		{"a growing queue", "0 * * * *", 3 * time.Hour, true},
		{"a queue that drains each night", "0 9-15 * * *", 3 * time.Hour, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			in := taking(cronjob.New("pay", c.schedule, pay), c.runTime)
			in.Config.Nodes = []sim.Node{{Name: "a", Pods: 1}}
			runs := in.Subject().laterRuns()
			assert.Equal(t, c.fallsBehind, runs.fallsBehind)
			assert.Equal(t, c.fallsBehind, len(runs.slots) < 24, len(runs.slots))
		})
	}
}

func TestRunsThatOverlapFreelyNeedNoSimulation(t *testing.T) {
	in := taking(hourly(pay), 3*time.Hour)
	in.HasWorkload = false // as if the command or an annotation gave the time
	s := in.Subject()
	assert.Zero(t, s.laterRuns())
	simulated := s.simulatedRuns()
	assert.NotEmpty(t, simulated.slots, "a diff needs them to count lost runs")
	assert.False(t, simulated.fallsBehind)
	assert.LessOrEqual(t, simulated.longest, explored(t, in, "hang").undisturbed().took)

	in.Config.Nodes = []sim.Node{{Name: "a", Pods: 1}}
	assert.True(t, in.Subject().laterRuns().fallsBehind)
}

func TestLaterRunsReportProgress(t *testing.T) {
	calls := 0
	search := searchOf("hang")
	search.Progress = func(int) { calls++ }
	r, err := taking(hourly(pay), 3*time.Hour).Explore(t.Context(), search, nil)
	require.NoError(t, err)
	calls = 0
	assert.Len(t, r.subject.simulatedRuns().slots, 7*24)
	assert.Equal(t, 1, calls)
}
