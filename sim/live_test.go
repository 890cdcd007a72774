package sim_test

import (
	"errors"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kubectl"
)

// TestFollowInABubble: code under test sleeps, and the cluster keeps step with it.
func TestFollowInABubble(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, err := sim.New(sim.Config{})
		require.NoError(t, err)
		require.NoError(t, c.Create(pi()))
		live := sim.Follow(c, sim.RealClock{})
		defer live.Stop()
		time.Sleep(3 * time.Second)
		var out strings.Builder
		require.NoError(t, live.Do(func(c *sim.Cluster) error { return kubectl.Run(c, &out, "get", "jobs") }))
		assert.Equal(t, "NAME   STATUS    COMPLETIONS   DURATION   AGE\npi     Running   0/1           3s         3s\n", out.String())
		require.NoError(t, live.Wait(t.Context(), sim.JobFinished("default", "pi")))
	})
}

// TestLiveWaitRefusesRuns: the condition of a wait looks, it does not run.
func TestLiveWaitRefusesRuns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, err := sim.New(sim.Config{})
		require.NoError(t, err)
		require.NoError(t, c.Create(pi()))
		live := sim.Follow(c, sim.RealClock{})
		defer live.Stop()
		var refused error
		require.NoError(t, live.Wait(t.Context(), func(c *sim.Cluster) bool {
			refused = c.RunFor(time.Hour)
			return true
		}))
		require.ErrorContains(t, refused, "may run the cluster")
		require.NoError(t, live.Do(func(c *sim.Cluster) error {
			assert.Zero(t, c.Elapsed())
			return nil
		}))
	})
}

// Done says that the drive has ended, also by an error.
func TestLiveDone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, err := sim.New(sim.Config{Steps: []sim.Step{{At: time.Minute, Do: func(*sim.Cluster) error { return errors.New("no luck") }}}})
		require.NoError(t, err)
		live := sim.Follow(c, sim.RealClock{})
		began := time.Now()
		<-live.Done()
		assert.Equal(t, time.Minute, time.Since(began))
		assert.ErrorContains(t, live.Do(func(*sim.Cluster) error { return nil }), "no luck")
	})
}

// Once the drive has ended the cluster is its owner's: a wait does not look at it any more.
func TestLiveWaitLetsGo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, err := sim.New(sim.Config{})
		require.NoError(t, err)
		c.At(time.Hour, func(*sim.Cluster) error { return nil })
		live := sim.Follow(c, sim.RealClock{})
		ended, looks := make(chan error), 0
		go func() {
			ended <- live.Wait(t.Context(), func(*sim.Cluster) bool {
				looks++
				return false
			})
		}()
		synctest.Wait()
		live.Stop()
		require.NoError(t, c.Reset(sim.Config{}))
		require.ErrorIs(t, <-ended, sim.ErrStopped)
		assert.Equal(t, 1, looks)
	})
}

// A function that a Live calls may stop it, wherever it is called.
func TestLiveStopsWithin(t *testing.T) {
	for name, stop := range map[string]func(*testing.T, *sim.Live){
		"in Do": func(t *testing.T, live *sim.Live) {
			wrong := errors.New("wrong")
			assert.ErrorIs(t, live.Do(func(c *sim.Cluster) error {
				live.Stop()
				live.Stop()
				assert.NoError(t, c.Create(pi()), "the cluster can still be changed")
				return wrong
			}), wrong)
		},
		"in a condition that holds": func(t *testing.T, live *sim.Live) {
			assert.NoError(t, live.Wait(t.Context(), func(*sim.Cluster) bool { live.Stop(); return true }))
		},
		"in a condition that does not hold": func(t *testing.T, live *sim.Live) {
			assert.ErrorIs(t, live.Wait(t.Context(), func(*sim.Cluster) bool { live.Stop(); return false }), sim.ErrStopped)
		},
		"in a function scheduled with At": func(t *testing.T, live *sim.Live) {
			assert.NoError(t, live.Do(func(c *sim.Cluster) error {
				c.At(time.Minute, func(*sim.Cluster) error { live.Stop(); return nil })
				return nil
			}))
			<-live.Done()
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c, err := sim.New(sim.Config{})
				require.NoError(t, err)
				c.At(time.Hour, func(*sim.Cluster) error { return nil })
				live := sim.Follow(c, sim.RealClock{})
				stop(t, live)
				<-live.Done()
				assert.ErrorIs(t, live.Do(func(*sim.Cluster) error { return nil }), sim.ErrStopped)
				assert.NoError(t, c.RunFor(2*time.Hour), "it is its owner's again")
			})
		})
	}
}

// lateClock never says that a moment has come.
type lateClock struct{ sim.RealClock }

func (lateClock) After(time.Duration) <-chan time.Time { return nil }

// Where the clock has jumped past the moment of a Stop, the function of Do is not called any more.
func TestLiveStopsInAJump(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, err := sim.New(sim.Config{})
		require.NoError(t, err)
		var live *sim.Live
		late := false
		c.At(time.Minute, func(*sim.Cluster) error { live.Stop(); return nil })
		c.At(time.Hour, func(*sim.Cluster) error { late = true; return nil })
		live = sim.Follow(c, lateClock{})
		time.Sleep(2 * time.Hour)
		assert.ErrorIs(t, live.Do(func(*sim.Cluster) error { t.Error("called"); return nil }), sim.ErrStopped)
		assert.True(t, late, "it was due by what the clock shows")
		<-live.Done()
	})
}

// Of two goroutines that follow one cluster one is refused, and the race detector sees nothing.
func TestFollowTwiceAtOnce(t *testing.T) {
	for range 200 {
		c := newCluster(t, sim.Config{}, task("pi"))
		lives := make(chan *sim.Live)
		for range 2 {
			go func() { lives <- sim.Follow(c, sim.RealClock{}) }()
		}
		a, b := <-lives, <-lives
		nothing := func(*sim.Cluster) error { return nil }
		assert.NotEqual(t, a.Do(nothing) == nil, b.Do(nothing) == nil)
		a.Stop()
		b.Stop()
	}
}

// Do returns the error of its function unwrapped, so that callers can assert its type.
func TestLiveDoReturnsTheErrorItself(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, err := sim.New(sim.Config{})
		require.NoError(t, err)
		live := sim.Follow(c, sim.RealClock{})
		defer live.Stop()
		own, ending := errors.New("own"), errors.New("ending")
		assert.Same(t, own, live.Do(func(*sim.Cluster) error { return own }))

		err = live.Do(func(c *sim.Cluster) error {
			c.At(c.Elapsed(), func(*sim.Cluster) error { return ending })
			return own
		})
		assert.ErrorIs(t, err, own)
		assert.ErrorIs(t, err, ending)
	})
}

func TestLiveLeavesNoGoroutineAfterAWakeUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, err := sim.New(sim.Config{})
		require.NoError(t, err)
		live := sim.Follow(c, sim.RealClock{})
		defer live.Stop()
		synctest.Wait()
		before := runtime.NumGoroutine()
		for range 500 {
			require.NoError(t, live.Do(func(c *sim.Cluster) error {
				c.At(c.Elapsed()+time.Millisecond, func(*sim.Cluster) error { return nil })
				return nil
			}))
			time.Sleep(time.Second)
		}
		assert.Less(t, runtime.NumGoroutine(), before+100) // the count includes other tests' goroutines
	})
}

// The comment of Live.Do rules out a sleep inside Do, and recommends this instead.
func TestSleepBetweenCallsOfDo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, err := sim.New(sim.Config{})
		require.NoError(t, err)
		live := sim.Follow(c, sim.RealClock{})
		defer live.Stop()
		require.NoError(t, live.Do(func(c *sim.Cluster) error { return c.Create(job.New("work", "app:1")) }))
		time.Sleep(time.Minute)
		require.NoError(t, live.Do(func(c *sim.Cluster) error {
			assert.Equal(t, job.Complete, c.Result("", "work").Status)
			return nil
		}))
	})
}
