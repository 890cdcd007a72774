package sim

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/jobsim/jobsim/internal/gate"
	"github.com/jobsim/jobsim/internal/nils"
)

// Clock is what [Follow] has to know of a clock. Those of benbjohnson/clock,
// k8s.io/utils/clock and jonboulle/clockwork are Clocks as they are;
// [RealClock] is the machine's.
type Clock interface {
	// Now returns what the clock shows.
	Now() time.Time
	// After returns a channel that receives once d has passed on the clock.
	After(d time.Duration) <-chan time.Time
}

// RealClock is the Clock of package time. In a bubble of testing/synctest its
// time is virtual: a cluster that follows it then stands in for a real one in
// the test of code that sleeps.
type RealClock struct{}

// Now returns time.Now.
func (RealClock) Now() time.Time { return time.Now() }

// After returns time.After.
func (RealClock) After(d time.Duration) <-chan time.Time { return time.After(d) }

// Live lets a clock drive a cluster: what is due happens when the clock
// reaches it. With [RealClock] that is real time, inside somebody's program, or
// the time of a testing/synctest bubble; with a mock it is a test's own time.
//
// Virtual time runs along with the clock from the moment of [Follow]. If the
// clock jumps, or comes late, everything still happens in order, each thing at
// its own virtual time, so a Live has the same revisions as a Cluster that
// runs by itself.
//
// A Live is safe for concurrent use. It is the only part of the package that
// is; once a cluster is driven by a clock, touch it in [Live.Do] only. A Live
// has a goroutine of its own until [Live.Stop].
type Live struct {
	clock Clock
	began time.Time     // what the clock showed when virtual time was base
	base  time.Duration // virtual time at Follow
	stop  chan struct{} // closed by Stop
	moved chan struct{} // receives when the next thing is due at another moment

	mu      gate.Mutex    // functions of the user's, such as that of Do, or of an At, are called under it
	serving bool          // the cluster runs because the clock has moved
	cluster *Cluster      // nil once the drive has ended: it is its owner's again
	err     error         // with which the drive has ended
	stopped bool          // by a function that was called under mu: the drive ends when mu is free
	awaited time.Duration // the virtual time that drive waits for; never: none
	changed chan struct{} // closed, and replaced, whenever something has happened
}

// ErrStopped is what a Live returns once it was stopped.
var ErrStopped = errors.New("sim: the clock no longer drives the cluster: it was stopped")

// Follow starts to drive the cluster by the clock. If either is unusable, Do and Wait return the
// error.
//
// The cluster advances with the clock but keeps its own date, which begins at [Config.Start]. To
// give both the same date, set a mock clock to c.Now() before you call Follow, or set Config.Start
// to clock.Now().
func Follow(c *Cluster, clock Clock) *Live {
	l := &Live{
		clock: clock, awaited: never,
		stop: make(chan struct{}), moved: make(chan struct{}, 1), changed: make(chan struct{}),
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if err := claim(c, clock); err != nil {
		l.end(err)
		return l
	}
	l.cluster, c.live = c, l
	l.base = c.Elapsed()
	l.began = clock.Now()
	l.catchUp()
	go l.drive()
	return l
}

// claim takes a cluster for one Live, if it may follow the clock.
func claim(c *Cluster, clock Clock) error {
	switch {
	case c == nil:
		return errors.New("sim: Follow: the cluster is nil")
	case nils.Is(clock):
		return errors.New("sim: Follow: the clock is nil")
	case !c.followed.TryLock():
		return errFollowed
	}
	err := c.mayRun()
	if err != nil {
		c.followed.Unlock()
	}
	return err
}

var errFollowed = errors.New("sim: a clock drives the cluster: use Live.Do and Live.Wait, or Live.Stop first")

var errZeroLive = errors.New("sim: the zero Live is of no use: make one with Follow")

// Do calls f with the cluster at the present moment of the clock: everything
// that is due by then has happened. f may look and may change things; a run is
// refused, and f must not keep the cluster. The error is that of f, or
// the one with which the drive has ended, before f or by what f has caused.
// It is not wrapped, unless there are both.
func (l *Live) Do(f func(*Cluster) error) error {
	switch {
	case l == nil || l.stop == nil:
		return errZeroLive
	case f == nil:
		return errors.New("sim: Live.Do: the function is nil")
	}
	if err := l.enter(); err != nil {
		return err
	}
	defer l.leave()
	if err := l.present(); err != nil {
		return err
	}
	err := l.call(f)
	l.catchUp()
	l.wakeAll() // f may have changed what no task follows from
	if err != nil && l.err != nil {
		return errors.Join(err, l.err)
	}
	return cmp.Or(err, l.err)
}

// call calls a function of the user's, in which a run is refused.
func (l *Live) call(f func(*Cluster) error) (err error) {
	defer l.mu.Calls()()
	l.cluster.withoutRuns(func() { err = f(l.cluster) })
	return err
}

// enter locks the Live, but for a function that it calls, or that the cluster calls.
func (l *Live) enter() error {
	if !l.mu.Enter() {
		return errors.New("sim: Live: a function that Do, Wait or the cluster calls must use the cluster that it is given")
	}
	return nil
}

// leave unlocks the Live. It ends the drive if a function has asked for that which was called since
// the Live was locked.
func (l *Live) leave() {
	if l.stopped && l.err == nil {
		l.end(ErrStopped)
	}
	l.mu.Unlock()
}

// Wait blocks until the condition holds. It looks whenever something has happened. In
// the condition a run is refused, as in [Live.Do]. Wait returns the error of the
// context when that is done, the error with which the drive has ended, [ErrStopped]
// included, and an [*IdleError] when nothing is left to happen. Retries that come to nothing, such as
// the pull of an image that is never there, keep it waiting. It does not ask the
// condition once the drive has ended.
func (l *Live) Wait(ctx context.Context, condition func(*Cluster) bool) error {
	switch {
	case l == nil || l.stop == nil:
		return errZeroLive
	case ctx == nil:
		return errors.New("sim: Live.Wait: the context is nil")
	case condition == nil:
		return errors.New("sim: Live.Wait: the condition is nil")
	}
	for {
		if err := l.enter(); err != nil {
			return err
		}
		changed, err := l.look(condition)
		if changed == nil {
			return err
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// look returns what to wait for until something has happened; nil: the wait is
// over, with that error. It unlocks the Live.
func (l *Live) look(condition func(*Cluster) bool) (changed <-chan struct{}, err error) {
	defer l.leave()
	if err := l.present(); err != nil {
		return nil, err
	}
	holds := false
	_ = l.call(func(c *Cluster) error { holds = condition(c); return nil })
	if holds {
		return nil, nil
	}
	if _, more := l.cluster.Next(); !more {
		return nil, l.cluster.idle(false)
	}
	return l.changed, nil
}

// Done returns a channel that is closed when the drive has ended, by Stop or by an error,
// which Do returns from then on; nil for the zero Live, which drives nothing.
func (l *Live) Done() <-chan struct{} {
	if l == nil {
		return nil
	}
	return l.stop
}

// Stop ends the drive: time stands still from then on. It may be called more
// than once. A function that Do, Wait or the cluster calls may call it, too: the drive then
// ends after all that is due by what the clock shows, and Do still returns the error of its function.
func (l *Live) Stop() {
	if l == nil || l.stop == nil {
		return
	}
	locked := l.mu.Enter() // false: whoever has locked the Live calls this function, and will leave
	l.stopped = true
	if locked {
		l.leave()
	}
}

// end ends the drive with an error, and lets go of the cluster.
func (l *Live) end(err error) {
	if l.err = err; l.cluster != nil {
		l.cluster.live = nil
		l.cluster.followed.Unlock()
		l.cluster = nil
	}
	close(l.stop)
	l.wakeAll()
}

// wakeAll lets all that wait look again.
func (l *Live) wakeAll() {
	close(l.changed)
	l.changed = make(chan struct{})
}

// present serves all that is due by now. The error is the one with which the drive has ended, or
// ends when the Live is unlocked.
func (l *Live) present() error {
	if l.catchUp(); l.stopped && l.err == nil {
		return ErrStopped
	}
	return l.err
}

// catchUp serves all that is due by now.
func (l *Live) catchUp() {
	if l.err != nil {
		return
	}
	steps := l.cluster.steps
	if d := l.base + l.clock.Now().Sub(l.began) - l.cluster.Elapsed(); d >= 0 {
		if l.runFor(d); l.err != nil {
			return
		}
	}
	if l.cluster.steps != steps {
		l.wakeAll()
	}
	if l.next() == l.awaited {
		return
	}
	select {
	case l.moved <- struct{}{}:
	default:
	}
}

// runFor runs the cluster, and ends the drive if that fails or does not return.
func (l *Live) runFor(d time.Duration) {
	err := errNotReturned
	l.serving = true
	defer func() {
		if l.serving = false; err != nil {
			l.end(cmp.Or(l.cluster.broken, err))
		}
	}()
	defer l.mu.Calls()()
	err = l.cluster.RunFor(d)
}

var errNotReturned = errors.New("sim: Live: a function of At has not returned: it has panicked, or ended its goroutine, as t.FailNow does")

// next is when the next thing is due, in virtual time; never: nothing is.
func (l *Live) next() time.Duration {
	if at, ok := l.cluster.queue.peek(l.cluster.now); ok {
		return at
	}
	return never
}

// arm returns a channel that receives when the clock has come to the next thing; nil: there
// is none, or the drive has ended.
func (l *Live) arm() <-chan time.Time {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.err != nil {
		return nil
	}
	select {
	case <-l.moved: // it is looked at right now
	default:
	}
	if l.awaited = l.next(); l.awaited == never {
		return nil
	}
	now := l.clock.Now()
	d := l.began.Add(l.awaited - l.base).Sub(now)
	if d > 0 {
		return l.clock.After(d)
	}
	due := make(chan time.Time, 1)
	due <- now
	return due
}

// drive serves what is due whenever the clock has come to it.
func (l *Live) drive() {
	for {
		alarm := l.arm()
		select {
		case <-alarm:
			l.serve()
		case <-l.moved:
			go l.drain(alarm)
		case <-l.stop:
			return
		}
	}
}

// serve is catchUp for the goroutine of the Live.
func (l *Live) serve() {
	l.mu.Lock()
	defer l.leave()
	l.catchUp()
}

// drain receives from a channel that is waited for no longer. The mock of
// benbjohnson/clock may send to it twice, and blocks if the first is still there.
func (l *Live) drain(alarm <-chan time.Time) {
	select {
	case <-alarm:
	case <-l.stop:
	}
}
