package sim_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
)

// The condition checks and acts in one step, as under a sync.Cond.
func TestLiveRunsAJobThatTheConditionResumes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		live := sim.Follow(newCluster(t, tenMinuteRuns, suspendedJob()), sim.RealClock{})
		defer live.Stop()
		time.Sleep(time.Minute)
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Hour)
		defer cancel()
		start := time.Now()
		assert.NoError(t, live.Wait(ctx, func(c *sim.Cluster) bool {
			if *c.Job("default", "etl").Spec.Suspend {
				assert.NoError(t, resumeETL(c))
			}
			return etlFinished(c)
		}))
		assert.Equal(t, 10*time.Minute+time.Second, time.Since(start))
	})
}

func TestLiveRefusesNestedCallsInEveryCallOfACondition(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		live := sim.Follow(newCluster(t, tenMinuteRuns, job.New("etl", "app:1")), sim.RealClock{})
		defer live.Stop()
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		calls := 0
		err := live.Wait(ctx, func(*sim.Cluster) bool {
			calls++
			assert.ErrorIs(t, live.Do(createETL), sim.ErrInsideLive)
			assert.ErrorIs(t, live.Wait(ctx, etlFinished), sim.ErrInsideLive)
			return false
		})
		assert.ErrorIs(t, err, context.DeadlineExceeded)
		assert.GreaterOrEqual(t, calls, 3, "at once, after the Job's end, and at the deadline")
	})
}

func TestLiveSurvivesAPanicInACondition(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		live := sim.Follow(newCluster(t, tenMinuteRuns), sim.RealClock{})
		defer live.Stop()
		assert.PanicsWithValue(t, "bug", func() { _ = live.Wait(t.Context(), func(*sim.Cluster) bool { panic("bug") }) })
		require.NoError(t, live.Do(createETL))
		assert.NoError(t, live.Wait(t.Context(), etlFinished))
	})
}

func TestLiveStopEndsAWaitOnAnIdleCluster(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		live := sim.Follow(newCluster(t, tenMinuteRuns, suspendedJob()), sim.RealClock{})
		time.AfterFunc(time.Hour, live.Stop)
		assert.Equal(t, sim.ErrStopped, live.Wait(t.Context(), etlFinished))
	})
}
