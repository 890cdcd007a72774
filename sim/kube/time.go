package kube

import (
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing/synctest"
	"time"

	"github.com/jobsim/jobsim/sim"
)

// inBubble reports whether the goroutine is in a bubble of testing/synctest.
func inBubble() (in bool) {
	defer func() {
		if p := recover(); p != nil {
			in = !strings.Contains(fmt.Sprint(p), "not in a bubble")
		}
	}()
	synctest.Wait()
	return true
}

// Run advances virtual time until every Job has finished and every pod has
// terminated, like [sim.Cluster.Run].
//
// If the Cluster was created inside a testing/synctest bubble, Run sleeps until
// each scheduled task of the simulation is due. After each task it calls
// synctest.Wait, so that the other goroutines can react. An operator therefore
// sees each change at the virtual time of that change, and the code under test
// may sleep.
//
// If the Jobs are unfinished and the cluster is idle or only repeats the same
// retries, Run waits up to one day of bubble time for a goroutine to change
// something. If nothing changes, it returns a [*sim.IdleError].
//
// Run does not wait for an operator that sleeps between Jobs or after the last
// one, so use RunFor or RunUntil in that case. It waits for the first Job, for
// up to one day, only if [Cluster.RESTConfig] or [Cluster.Handler] has been
// called.
//
// A client that polls without sleeping keeps a bubble busy, so that time cannot
// advance. After 1,000 requests in a row that change nothing, or 1,000 writes to
// one object, the cluster does the work that is due at the current time. After
// 30,000, the run and all later calls return an error that names the busiest
// request. The same applies during [Cluster.Follow].
//
// Outside a bubble, Run waits for watching clients only if the cluster comes
// from simenv.Attach, which describes the wait. Otherwise their reactions take
// effect at an unpredictable later virtual time, so use a bubble or
// [Cluster.Follow] if an operator runs concurrently with the test.
func (k *Cluster) Run() error {
	if err := k.runToEnd(); err != nil {
		return err
	}
	if !k.bubble || !k.connected.Load() {
		return nil
	}
	// A controller-runtime Manager sleeps until its caches have synced, so wait for the first Job.
	used := false
	deadline := time.Since(k.began) + idleTimeout
	err := k.run(func(c *sim.Cluster) (bool, error) {
		used = k.simRevision != emptyRevision
		return used || c.Elapsed() >= deadline, nil
	})
	if _, idle := errors.AsType[*sim.IdleError](err); idle {
		return nil
	}
	if err != nil || !used {
		return err
	}
	return k.runToEnd()
}

// runToEnd runs the cluster until its Jobs have finished or cannot finish.
func (k *Cluster) runToEnd() error {
	// In a bubble, a goroutine gets idleTimeout to end the repeats. repeatsSince is when they began, or -1.
	repeatsSince := time.Duration(-1)
	return k.run(func(c *sim.Cluster) (bool, error) {
		done, err := c.Done()
		idle, isIdle := errors.AsType[*sim.IdleError](err)
		onlyRepeats := isIdle && idle.Repeats
		if !k.bubble || !onlyRepeats {
			repeatsSince = -1
			return done, err
		}
		if repeatsSince < 0 {
			repeatsSince = c.Elapsed()
		}
		if c.Elapsed()-repeatsSince < idleTimeout {
			return false, nil
		}
		return done, err
	})
}

// RunUntil advances virtual time until the condition function returns true,
// like [sim.Cluster.RunUntil]. See [Cluster.Run] for its behavior in a synctest
// bubble.
func (k *Cluster) RunUntil(condition func(*sim.Cluster) bool) error {
	if condition == nil {
		return fmt.Errorf("kube: RunUntil: the condition is nil")
	}
	met := false // stays true even if a client's reaction makes the condition false again
	return k.run(func(c *sim.Cluster) (bool, error) {
		met = met || condition(c)
		return met, nil
	})
}

// RunFor advances virtual time by d. See [Cluster.Run] for its behavior in a
// synctest bubble.
func (k *Cluster) RunFor(d time.Duration) error {
	if d < 0 {
		return fmt.Errorf("kube: RunFor: Invalid value: %s: must be greater than or equal to 0", d)
	}
	var end time.Duration
	err := k.Do(func(c *sim.Cluster) error {
		end = c.Elapsed() + d
		// Schedule an empty task at the end time, so that virtual time advances that far even if the cluster is idle.
		c.At(end, func(*sim.Cluster) error { return nil })
		return nil
	})
	if err != nil {
		return err
	}
	return k.run(func(c *sim.Cluster) (bool, error) {
		at, ok := c.Next()
		return c.Elapsed() >= end && (!ok || at > end), nil
	})
}

// idleTimeout is how long Run waits in a synctest bubble for another goroutine to change an idle cluster. The wait is
// needed because an operator may be sleeping, or an external Job controller may be waiting for its own timers.
const idleTimeout = 24 * time.Hour

// run advances the simulation one step at a time, until the function done returns true or an error.
func (k *Cluster) run(done func(*sim.Cluster) (bool, error)) error {
	if !k.running.CompareAndSwap(false, true) {
		return errRunning
	}
	defer k.running.Store(false)
	k.pace.waited = 0
	k.pace.at = -1
	for {
		k.wait()
		now, next, due, finished, err := k.checkProgress(done)
		_, idle := errors.AsType[*sim.IdleError](err)
		hasWorkNow := !finished && due && next <= now
		instantIsOver := idle || (err == nil && !hasWorkNow)
		if instantIsOver && k.awaitClients(now) {
			continue
		}
		if finished || err != nil {
			return err
		}
		if !due {
			next = now + idleTimeout
		}
		if !k.sleepUntil(next) {
			continue
		}
		if err := k.step(due); err != nil {
			return err
		}
	}
}

var errRunning = errors.New("kube: the cluster is already running: wait until that run returns before you start another run or follow a clock")

// step runs the simulation's next scheduled action, or returns a [sim.IdleError] if there is none. wasDue is true if an
// action was scheduled when the caller went to sleep. If a client's request has since run or postponed that action,
// step does nothing in a synctest bubble, because the cluster's time must never get ahead of the bubble's time.
func (k *Cluster) step(wasDue bool) error {
	if err := k.enter(); err != nil {
		return err
	}
	defer k.mu.Unlock()
	if k.activeFollower() != nil {
		return errFollowed
	}
	at, due := k.sim.Next()
	if k.bubble {
		postponed := due && at > time.Since(k.began)
		alreadyRun := !due && wasDue
		if postponed || alreadyRun {
			return nil
		}
	}
	defer k.mu.Calls()()
	return k.sim.Step()
}

var errFollowed = errors.New("kube: cannot run the cluster while it follows a clock: advance that clock, or stop following it")

// wait blocks until all other goroutines in the synctest bubble are idle. It returns early if the
// run is aborted because a client polls without sleeping.
func (k *Cluster) wait() {
	if !k.bubble || k.fatalErr.Load() != nil {
		return
	}
	idle := make(chan struct{})
	go func() {
		synctest.Wait()
		close(idle)
	}()
	select {
	case <-idle:
	case <-k.aborted:
	}
}

// checkProgress evaluates a run's stop condition, isFinished, with the cluster locked. It also returns the current
// virtual time and, if hasNext is true, the time of the next scheduled step. It fails while [Cluster.Follow] drives the
// cluster.
func (k *Cluster) checkProgress(isFinished func(*sim.Cluster) (bool, error)) (now, next time.Duration, hasNext, finished bool, err error) {
	if k.activeFollower() != nil {
		return 0, 0, false, false, errFollowed
	}
	err = k.Do(func(c *sim.Cluster) error {
		finished, err = isFinished(c)
		now = c.Elapsed()
		next, hasNext = c.Next()
		return err
	})
	return now, next, hasNext, finished, err
}

// sleepUntil sleeps until the synctest bubble reaches the given virtual time. It returns false if it wakes early,
// because a client changed the cluster or the run was aborted. Outside a bubble, it returns true at once.
func (k *Cluster) sleepUntil(at time.Duration) bool {
	d := at - time.Since(k.began)
	if !k.bubble || d <= 0 {
		return true
	}
	select {
	case <-time.After(d):
		return true
	case <-k.wake:
		return false
	case <-k.aborted:
		return false
	}
}

// catchUp advances the simulation to the synctest bubble's current time, before a client's request is served. If
// several steps are scheduled for exactly that time, it runs only the first. The others run after the request.
func (k *Cluster) catchUp() error {
	if !k.bubble || k.sim.Elapsed() >= time.Since(k.began) {
		return nil
	}
	defer k.mu.Calls()()
	for now := time.Since(k.began); k.sim.Elapsed() < now; {
		if next, due := k.sim.Next(); !due || next > now {
			return k.sim.RunFor(now - k.sim.Elapsed())
		}
		if err := k.sim.Step(); err != nil {
			return err
		}
	}
	return nil
}

// Follow makes the cluster advance with the given clock until the returned stop
// function is called. With [sim.RealClock] the cluster runs in real time, so a
// test can poll for a condition. See [sim.Follow].
//
// Do not call Follow during a run or while the cluster follows another clock.
// If you do, every later call to the cluster or its clients returns an error.
func (k *Cluster) Follow(clock sim.Clock) (stop func()) {
	if err := k.enter(); err != nil {
		k.fatalErr.Store(&err)
		return func() {}
	}
	defer k.mu.Unlock()
	if k.running.Load() || k.activeFollower() != nil {
		k.fatalErr.Store(&errFollow)
		return func() {}
	}
	live := &follower{Live: sim.Follow(k.sim, clock)}
	k.live.Store(live)
	return func() {
		live.stopped.Store(true)
		live.Stop()
	}
}

// A follower runs the simulation in the background for [Cluster.Follow], and records whether the user has stopped it. A
// follower that fails stays active until the user stops it, so that later calls return its error.
type follower struct {
	*sim.Live
	stopped atomic.Bool
}

// activeFollower returns the background run that [Cluster.Follow] started, or nil if there is none. A run counts as
// active until the user has stopped it and it has also ended.
func (k *Cluster) activeFollower() *follower {
	live := k.live.Load()
	if live == nil || !live.stopped.Load() {
		return live
	}
	select {
	case <-live.Done():
		return nil
	default: // a run that is stopped from inside Cluster.Do ends only after Do returns
		return live
	}
}

var errFollow = errors.New("kube: Follow was called during a run, or while another clock drove the cluster")
