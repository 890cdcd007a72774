package demo

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestAGoroutineForEachJob(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := simtest.New(t, sim.Config{Workload: workload.MustParseRun("succeed after 1h")})
		live := sim.Follow(c, sim.RealClock{})
		defer live.Stop()
		ctx, cancel := context.WithTimeout(t.Context(), 24*time.Hour)
		defer cancel()

		start := time.Now()
		time.AfterFunc(10*time.Minute, func() { // a user cancels Job a
			assert.NoError(t, live.Do(func(c *sim.Cluster) error { return c.DeleteJob("default", "a", jobsim.PropagateBackground) }))
		})
		statuses := make([]job.ConditionType, 3)
		group, ctx := errgroup.WithContext(ctx)
		group.SetLimit(2) // the third Job waits for its turn
		for i, name := range []string{"a", "b", "c"} {
			group.Go(func() error {
				result, err := live.RunJob(ctx, job.New(name, "train:1"))
				statuses[i] = result.Status
				return err
			})
		}
		require.NoError(t, group.Wait())
		assert.Equal(t, []job.ConditionType{sim.JobDeleted, job.Complete, job.Complete}, statuses)
		assert.Equal(t, 70*time.Minute+time.Second, time.Since(start))
	})
}

// The goroutines submit their Jobs at one instant, in any order. The queue still picks the same Job each time.
func TestAQueueBreaksTiesByName(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		live := sim.Follow(simtest.New(t, sim.Config{}), sim.RealClock{})
		defer live.Stop()
		ctx, cancel := context.WithTimeout(t.Context(), 24*time.Hour)
		defer cancel()
		for name := range strings.SplitSeq("hgfadcbe", "") {
			time.AfterFunc(time.Hour, func() {
				assert.NoError(t, live.Do(func(c *sim.Cluster) error { return c.Create(job.New(name, "app:1").WithSuspend(true)) }))
			})
		}

		require.NoError(t, live.Wait(ctx, func(c *sim.Cluster) bool { return len(c.Jobs("default")) > 0 }))
		time.Sleep(time.Millisecond) // the other Jobs of this instant arrive
		require.NoError(t, live.Do(func(c *sim.Cluster) error {
			waiting := c.Jobs("default")
			assert.Len(t, waiting, 8)
			assert.Equal(t, "a", slices.MinFunc(waiting, func(a, b *job.Job) int { return strings.Compare(a.Name, b.Name) }).Name)
			return nil
		}))
	})
}
