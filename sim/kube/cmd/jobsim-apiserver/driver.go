package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"time"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
)

const (
	// maxTime is the most virtual time that a simulation may reach. At maxSpeed, that takes 17 real hours.
	maxTime  = 200 * 365 * 24 * time.Hour
	maxSpeed = 100_000
	never    = time.Duration(math.MaxInt64)

	// lockTime is the real time for which the driver runs the simulation before it unlocks the cluster to let requests
	// in.
	lockTime = time.Millisecond
	// sliceTime is how long, in real time, a goroutine runs the simulation before it releases the driver's lock.
	sliceTime = 20 * time.Millisecond
	// maxDelay is the longest real time that a request waits for the simulation to catch up with the driver's clock.
	maxDelay = 200 * time.Millisecond
	// maxLag is how far, in real time, the simulation may fall behind the driver's clock before that clock is set back.
	maxLag = time.Second
)

// A driver advances a cluster's virtual time. Unlike a [sim.Live], it unlocks the cluster between
// tasks, so requests are served even if the cluster cannot keep up. It is safe for concurrent use.
type driver struct {
	cluster *kube.Cluster
	stderr  io.Writer
	wake    chan struct{} // tells follow that the next task or the speed may have changed
	turn    chan struct{} // a lock that is held while running the cluster; it also guards the fields below

	// These fields define the driver's clock, which is the virtual time that the cluster should have reached: base +
	// speed*time.Since(since).
	speed float64
	base  time.Duration
	since time.Time

	now, next time.Duration // the cluster's time, and the time of its next task
	warned    bool          // whether the warning that the simulation cannot keep up has been printed
	stepError error         // the first error from a step of the Cluster document that advance has not returned yet
	scheduler schedulerWait
	failure   error // the error that has stopped the simulation
}

// A goal returns the virtual time to which the driver should advance the cluster. The goal is reached if that time is
// not in the future. The driver calls a goal only after all tasks at the current virtual time have run.
type goal func(*sim.Cluster) time.Duration

func newDriver(speed float64, stderr io.Writer) *driver {
	return &driver{stderr: stderr, wake: make(chan struct{}, 1), turn: make(chan struct{}, 1), speed: speed, since: time.Now()}
}

// withLock calls f with the driver's lock held. It returns without calling f if ctx is done before the lock is free.
func (d *driver) withLock(ctx context.Context, f func()) {
	select {
	case d.turn <- struct{}{}:
		defer func() { <-d.turn }()
		f()
	case <-ctx.Done():
	}
}

// changed wakes the goroutine that runs follow. Call it after anything that may have changed the cluster or the
// driver's clock.
func (d *driver) changed() {
	select {
	case d.wake <- struct{}{}:
	default:
	}
}

// clock returns the virtual time that the cluster should have.
func (d *driver) clock() time.Duration {
	return d.base + time.Duration(min(float64(time.Since(d.since))*d.speed, float64(maxTime-d.base+time.Second)))
}

// run runs the cluster until g is reached or the real-time deadline passes. It reports whether g was reached.
//
// It runs many tasks in one call of Do. RunUntil would lock the cluster twice per task, which doubles the cost.
// Bypassing RunUntil is safe because no other caller, clock or synctest bubble advances this cluster.
func (d *driver) run(deadline time.Time, g goal) (reached bool) {
	for late := false; !reached && !late && d.failure == nil; late = time.Now().After(deadline) {
		err := d.cluster.Do(func(c *sim.Cluster) (err error) {
			for began := time.Now(); !reached && err == nil && time.Since(began) < lockTime; {
				reached, err = step(c, g)
			}
			d.now, d.next = c.Elapsed(), nextTask(c)
			return err
		})
		if err != nil {
			d.failure = fmt.Errorf("the simulation has stopped: %w", err)
		}
		if err != nil && d.speed == 0 { // otherwise the program exits with the error
			fmt.Fprintln(d.stderr, "Warning:", d.failure)
		}
	}
	return reached
}

// step runs the simulation's next task, or advances to the time that g returns if that is earlier.
func step(c *sim.Cluster, g goal) (reached bool, err error) {
	if now, next := c.Elapsed(), nextTask(c); next > now {
		switch end := g(c); {
		case end <= now:
			return true, nil
		case end < next:
			return false, c.RunFor(end - now)
		}
	}
	return false, c.Step()
}

func nextTask(c *sim.Cluster) time.Duration {
	if next, ok := c.Next(); ok {
		return next
	}
	return never
}

// catchUp runs the simulation until it reaches the driver's clock or real time reaches deadline. If the simulation is
// then still more than maxLag behind, catchUp sets the clock back to the simulation's time.
func (d *driver) catchUp(deadline time.Time) {
	end := d.clock()
	reached := d.run(deadline, func(*sim.Cluster) time.Duration { return end })
	if reached || d.failure != nil || float64(end-d.now) <= float64(maxLag)*d.speed {
		return
	}
	d.base, d.since = d.now, time.Now()
	if !d.warned {
		d.warned = true
		fmt.Fprintf(d.stderr, "Warning: the simulation cannot keep up with speed %v, so virtual time falls behind\n", d.speed)
	}
}

// settle runs the simulation for up to maxDelay to catch up with the driver's clock, so that a request sees the effects
// of earlier requests.
func (d *driver) settle(ctx context.Context) {
	deadline := time.Now().Add(maxDelay)
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	d.withLock(ctx, func() { d.catchUp(deadline) })
}

// follow runs each task of the simulation when the driver's clock reaches it, until ctx is done. If the simulation
// fails at a nonzero speed, follow returns the error so that the program exits. Otherwise clients would wait forever.
func (d *driver) follow(ctx context.Context) (err error) {
	for err == nil && ctx.Err() == nil {
		sleep := never
		d.withLock(ctx, func() {
			d.catchUp(time.Now().Add(sliceTime))
			switch {
			case d.failure != nil && d.speed == 0:
			case d.failure != nil:
				sleep, err = 0, d.failure
			case d.next == d.now:
				sleep = 0
			case d.speed > 0:
				sleep = time.Duration(min(float64(d.next-d.clock())/d.speed, float64(time.Hour)))
			}
		})
		select {
		case <-time.After(sleep):
		case <-d.wake:
		case <-ctx.Done():
		}
	}
	return err
}

// advance runs the simulation as fast as possible until it reaches g, and moves the driver's clock forward to match. It
// stops early if ctx is done, if the simulation fails, or if a step scheduled by the --cluster file fails.
func (d *driver) advance(ctx context.Context, g goal) (err error) {
	for reached := false; !reached && err == nil; {
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		waits := false
		d.withLock(ctx, func() {
			reached = d.run(time.Now().Add(sliceTime), func(c *sim.Cluster) time.Duration {
				waits = d.awaitsScheduler(c)
				if waits || d.stepError != nil {
					return 0
				}
				return g(c)
			})
			if d.now > d.clock() {
				d.base, d.since = d.now, time.Now()
			}
			err, d.stepError = errors.Join(d.stepError, d.failure), nil
		})
		if waits {
			reached = false
			time.Sleep(pollTime)
		}
	}
	return err
}

// setSpeed changes the speed from the cluster's current time on.
func (d *driver) setSpeed(ctx context.Context, speed float64) {
	d.withLock(ctx, func() { d.speed, d.base, d.since = speed, d.now, time.Now() })
}

// tolerate wraps step, an action scheduled by the --cluster file, so that a failure is reported but does not stop the
// server. For example, a step fails if it acts on a Job that no client has created yet.
func (d *driver) tolerate(step sim.Step) sim.Step {
	return sim.Step{At: step.At, Chance: step.Chance, Do: func(c *sim.Cluster) error {
		if err := step.Do(c); err != nil {
			err = fmt.Errorf("the step at %s has failed: %w", step.At, err)
			fmt.Fprintln(d.stderr, "Warning:", err)
			d.stepError = cmp.Or(d.stepError, err)
		}
		return nil
	}}
}
