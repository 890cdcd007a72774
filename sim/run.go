package sim

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"
)

// RunFor runs the cluster for d of virtual time. Tasks that are due exactly at the end of that
// period also run.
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

// RunUntil runs the cluster until the condition function returns true. It calls the function once
// at the start and again after each scheduled task. The function must not run the cluster.
//
// If no scheduled tasks are left and the condition is still false, RunUntil returns an
// [*IdleError]. Unlike [Cluster.Run], it keeps going through endless retries, such as pulls of a
// missing image, because the condition might depend on the time or on the number of retries.
// Reaching a limit such as [Config.MaxTime] normally returns a [*BoundError]. If only endless
// retries are left at that point, RunUntil returns an *IdleError instead.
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

// Run runs the cluster until every Job has finished and every pod has terminated (see
// [Cluster.Settled]), and every function passed to [Cluster.At] has been called. It does not wait
// for a finished Job's ttlSecondsAfterFinished to expire, unless the value is 0.
//
// If something would wait forever, Run returns an [*IdleError]. It does so as soon as no scheduled
// tasks are left, or only retries whose result cannot change, such as pulls of a missing image. The
// remaining retries are not simulated, so a [Cluster.Watch] callback does not see them.
//
// A CronJob that keeps scheduling Jobs never finishes. If the cluster has one, and no function
// passed to At is still pending, Run returns an [*EndlessError].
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

// Settled reports whether every Job has finished, every pod has terminated, and no cascading
// deletion is in progress. A settled cluster may still delete objects later: Jobs whose TTL
// expires, pods whose node was removed, and pods in excess of [Config.TerminatedPodGCThreshold].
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

// JobFinished returns a condition for [Cluster.RunUntil] that is true when the named Job is
// Complete or Failed.
func JobFinished(namespace, name string) func(*Cluster) bool {
	return func(c *Cluster) bool {
		r := c.orZero().jobs.find(namespace, name)
		return r != nil && r.get().Status.Finished()
	}
}

// JobGoesOn reports whether an unfinished Job can still make progress by itself. It returns true if
// something is scheduled for the Job: a container start or exit, a deadline, or a retry that might
// have a different result. It returns false for a stuck Job, even though an outside change could
// still unblock it, such as an edit or another pod freeing capacity.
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

// At schedules f to be called at virtual time t, measured from the start of the cluster. If t has
// already passed, f is scheduled for the current time. f may change the cluster but must not run
// it. If f returns an error, the run stops and returns that error, wrapped.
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
