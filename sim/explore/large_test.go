package explore

import (
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/util/hidden"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// finishJob runs a Job of one pod in the trial. It calls prepare before the first step.
func finishJob(trial *Trial, prepare func(*sim.Cluster)) error {
	c, err := sim.New(trial.Config(sim.Config{Workload: workload.Outcome{After: time.Minute}}))
	if err != nil {
		return err
	}
	if err := c.Create(job.New("pay", "pay:1")); err != nil {
		return err
	}
	prepare(c)
	_, err = trial.Finish()
	return err
}

func TestOnlyALargeCaseExcludesOthers(t *testing.T) {
	for revisions, wantFree := range map[int]bool{0: true, largeRevisions: false} {
		var turn sync.Mutex
		var isFree bool
		search := Search{Case: undisturbed, Run: func(trial *Trial) error {
			return finishJob(trial, func(c *sim.Cluster) {
				trial.revisions = revisions
				c.At(time.Second, func(*sim.Cluster) error {
					if isFree = turn.TryLock(); isFree {
						turn.Unlock()
					}
					return nil
				})
			})
		}}
		hidden.Set(&search, tuning{LargeCase: &turn})
		_, err := search.Explore(t.Context())
		require.NoError(t, err)
		assert.Equal(t, wantFree, isFree, "after %d revisions", revisions)
		assert.True(t, turn.TryLock(), "the case has kept its turn")
	}
}

func TestASearchKeepsLittleOfItsCases(t *testing.T) {
	var trials []*Trial
	search := Search{Disruptions: Named("drain"), Depth: 2, Budget: 30, Workers: 1, Run: func(trial *Trial) error {
		trials = append(trials, trial)
		return finishJob(trial, func(*sim.Cluster) {})
	}}
	report, err := search.Explore(t.Context())
	require.NoError(t, err)
	assert.Len(t, report.Results[len(report.Results)-1].Disruptions, 2)
	assert.Nil(t, trials[0].jobs[0].pods[0].commandDefinesTerm, "the baseline's pod is over")
	for _, trial := range trials[1:] {
		assert.Empty(t, trial.jobs, trial.Case())
	}
}
