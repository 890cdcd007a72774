package sim

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"
)

// RunFor lets d of virtual time pass and serves all that is due in it, the
// last moment included.
func (c *Cluster) RunFor(d time.Duration) error {
	c = c.orZero()
	if d < 0 {
		return fmt.Errorf("sim: RunFor: Invalid value: %s: must be greater than or equal to 0", d)
	}
	end := c.now + d
	if end < c.now {
		end = math.MaxInt64
	}
	if err := c.mayRun(); err != nil {
		return err
	}
	for {
		at, ok := c.queue.peek(c.now)
		if !ok || at > end {
			break
		}
		if err := c.step(at); err != nil {
			return err
		}
	}
	if err := c.checkTime(end); err != nil {
		return err
	}
	c.now = end
	return nil
}

// RunUntil lets time pass until the condition holds. It looks whenever
// something has happened, and at once. If nothing is left to happen and the
// condition still does not hold, it returns an [*IdleError]; also when a bound of the
// [Config] is reached and only retries are left that come to what they came to before: until
// then the condition might have been about their number, or the time. In the condition a run is
// refused.
func (c *Cluster) RunUntil(condition func(*Cluster) bool) error {
	if condition == nil {
		return errors.New("sim: RunUntil: the condition is nil")
	}
	if err := c.mayRun(); err != nil {
		return err
	}
	for !c.holds(condition) {
		err := c.runStep()
		if _, bound := errors.AsType[*BoundError](err); bound && c.onlyRepeats() {
			return c.idle(true)
		}
		if err != nil {
			return cmp.Or(c.broken, err)
		}
	}
	return nil
}

// Run lets time pass until the cluster is settled (see [Cluster.Settled]) and
// every function that was given to [Cluster.At] has been called. It does not wait
// for the ttlSecondsAfterFinished of a finished Job, unless they are 0.
//
// Where something waits for ever there is no such moment, and Run returns an
// [*IdleError]: as soon as nothing is left to happen, or only retries that will come to
// what they came to before, such as the pull of an image that is never there. A function
// of the caller's, such as that of [Cluster.Watch], must not count on more of them.
//
// Nor is there one with a CronJob that has always another slot: once no function is left
// that may change it, Run returns an [*EndlessError].
func (c *Cluster) Run() error {
	if err := c.mayRun(); err != nil {
		return err
	}
	for {
		if done, err := c.isOver(); done || err != nil {
			return err
		}
		if err := c.runStep(); err != nil {
			return err
		}
	}
}

// Settled reports whether every Job is finished, every pod has ended, and
// the garbage collector has nothing left to delete with an owner. What has ended may still be
// cleared away later: a Job by its time to live, and pods whose node was removed or that are more than
// Config.TerminatedPodGCThreshold.
func (c *Cluster) Settled() bool {
	c = c.orZero()
	return !slices.ContainsFunc(c.controllers, controller.busy) && !slices.ContainsFunc(c.watches, (*watch).pending)
}

// isOver reports whether a run to the end is over, or will never be.
func (c *Cluster) isOver() (bool, error) {
	if err := c.endless(); err != nil {
		return true, err
	}
	if c.planned == 0 && c.Settled() {
		return true, nil
	}
	if c.onlyRepeats() {
		return true, c.idle(true)
	}
	return c.broken != nil, c.broken
}

// endless is an error if a controller will keep the cluster going for ever.
func (c *Cluster) endless() error {
	if c.planned > 0 {
		return nil
	}
	for _, controller := range c.controllers {
		if names := controller.endless(); len(names) > 0 {
			return &EndlessError{At: c.now, CronJobs: names}
		}
	}
	return nil
}

// JobFinished is a condition for RunUntil: the Job is Complete or Failed.
func JobFinished(namespace, name string) func(*Cluster) bool {
	return func(c *Cluster) bool {
		r := c.orZero().jobs.find(namespace, name)
		return r != nil && r.get().Status.Finished()
	}
}

// JobGoesOn reports whether something is planned that may bring an unfinished Job further: that
// a run of its pods starts or ends, a retry that need not come to what the last one came to, or
// a deadline. Of a Job that hangs it is false, though what others do may still help it: a pod
// that makes room on a node, or an edit.
func (c *Cluster) JobGoesOn(namespace, name string) bool {
	c = c.orZero()
	r := c.jobs.find(namespace, name)
	if r == nil || r.get().Status.Finished() {
		return false
	}
	for _, pending := range [...][]entry{c.queue.due[c.queue.next:], c.queue.heap} {
		for i := range pending {
			if e := &pending[i]; c.bringsFurther(r, e) {
				return true
			}
		}
	}
	return false
}

// At arranges for f to be called when t has passed since the start, or at the
// present moment if that is later. f may change the cluster; it must not run
// it. An error from f ends the run that serves it, and is returned from there.
func (c *Cluster) At(t time.Duration, f func(*Cluster) error) {
	c = c.orZero()
	c.planned++
	c.queue.push(c.now, max(t, c.now), taskFunc(func(c *Cluster) {
		c.planned--
		err := errors.New("the function is nil")
		if f != nil {
			err = f(c)
		}
		if err != nil {
			c.fail(fmt.Errorf("at %s: %w", c.now, err))
		}
	}), 0)
}

// fail ends the run that is under way with an error, the first one if there
// are more.
func (c *Cluster) fail(err error) {
	if c.failure == nil {
		c.failure = err
	}
}

// mayRun is an error for a run within a run, which would turn the clock back
// when it returns, and for a cluster that cannot run.
func (c *Cluster) mayRun() error {
	switch {
	case c.isZero():
		return errZeroCluster
	case c.broken != nil:
		return c.broken
	case c.running:
		return errors.New("sim: a run is under way: neither a function that it calls nor another goroutine may run the cluster")
	case c.live != nil && !c.live.serving:
		return errFollowed
	case c.calling != "":
		return fmt.Errorf("sim: %s must not run the cluster", c.calling)
	}
	return nil
}

// runStep serves the next task, whenever it is due.
func (c *Cluster) runStep() error {
	if err := c.mayRun(); err != nil {
		return err
	}
	at, ok := c.Next()
	if !ok {
		return c.idle(false)
	}
	return c.step(at)
}

// step moves time to at and serves one task.
func (c *Cluster) step(at time.Duration) error {
	if err := c.checkTime(at); err != nil {
		return err
	}
	if c.steps >= c.cfg.MaxSteps {
		return c.bounded(StepBound, fmt.Sprintf("%d steps", c.cfg.MaxSteps))
	}
	if c.tooHeavy() {
		return c.byteBound()
	}
	c.ended.putAway(c)
	c.steps++
	c.now = at
	c.serve()
	err := c.failure
	c.failure = nil
	if err == nil && c.stalled != nil {
		return c.stallBound()
	}
	return err
}

// serve serves the task that is next.
func (c *Cluster) serve() {
	c.called, c.serving = "", true
	defer func() { c.serving = false }()
	defer c.catch()
	c.withoutRuns(func() {
		e := c.queue.pop(c.now)
		e.task.fire(c, e.token)
	})
}

// withoutRuns calls a function that must not run the cluster.
func (c *Cluster) withoutRuns(f func()) {
	defer func() { c.running = false }()
	c.running = true
	f()
}

// holds asks a condition of the user's.
func (c *Cluster) holds(condition func(*Cluster) bool) (holds bool) {
	c.withoutRuns(func() { holds = condition(c) })
	return holds
}

func (c *Cluster) checkTime(at time.Duration) error {
	if at <= c.cfg.MaxTime {
		return nil
	}
	return c.bounded(TimeBound, c.cfg.MaxTime.String()+" of virtual time")
}
