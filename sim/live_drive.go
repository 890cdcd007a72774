package sim

import (
	"time"

	"github.com/jobsim/jobsim/sim/internal/loop"
)

// An alarm is a timer of a Live's clock.
type alarm struct {
	at    time.Time     // on the clock
	fired chan struct{} // closed when the timer fires, or nil if the clock has no timers
}

// drive runs tasks as they become due, until the Live stops.
func (l *Live) drive() {
	for l.await(l.arm()) {
	}
}

// arm returns the earliest alarm, which fires no later than the next task is due. It returns nil if there is
// no task or the Live has stopped.
//
// A Clock cannot cancel a timer. So that timers do not pile up, arm sets a new alarm only if all others are too late.
func (l *Live) arm() *alarm {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.err != nil {
		return nil
	}
	select {
	case <-l.moved: // discard the signal, because the next task is read below
	default:
	}
	if l.awaited = l.next(); l.awaited == loop.Never {
		return nil
	}
	due := l.began.Add(l.awaited - l.base)
	if len(l.alarms) == 0 || due.Before(l.alarms[len(l.alarms)-1].at) {
		l.alarms = append(l.alarms, l.newAlarm(due))
	}
	return l.alarms[len(l.alarms)-1]
}

// newAlarm sets a timer for the given time on the clock, unless that time has come.
func (l *Live) newAlarm(at time.Time) *alarm {
	a := &alarm{at: at, fired: make(chan struct{})}
	d := at.Sub(l.clock.Now())
	if d <= 0 {
		close(a.fired)
		return a
	}
	timer := l.clock.After(d)
	if timer == nil {
		return &alarm{at: at}
	}
	// Every timer needs a receiver at all times. The mock clock of benbjohnson/clock may send to
	// the channel twice, and blocks if the first value has not been received.
	go func() {
		select {
		case <-timer:
			close(a.fired)
		case <-l.stop:
		}
	}()
	return a
}

// await waits for the earliest alarm, which may be nil, and then runs the tasks that are due. It returns early
// if the time of the next task changes. It returns false if the Live has stopped.
//
// If a timer is set while a mock clock jumps, the clock may fire it late or never. So await also polls
// the clock. The pauses grow and finally end, because endless polls would keep synctest from reporting a
// deadlock.
func (l *Live) await(earliest *alarm) bool {
	const firstPause, lastPause = 20 * time.Millisecond, 365 * 24 * time.Hour
	_, isReal := l.clock.(RealClock)
	var fired <-chan struct{}
	if earliest != nil {
		fired = earliest.fired
	}
	for pause := firstPause; earliest == nil || l.clock.Now().Before(earliest.at); pause *= 2 {
		var poll <-chan time.Time
		if fired != nil && !isReal && pause < lastPause {
			poll = time.After(pause)
		}
		select {
		case <-poll:
		case <-fired:
			l.serve()
			return true
		case <-l.moved:
			return true
		case <-l.stop:
			return false
		}
	}
	l.serve()
	return true
}

// serve removes the earliest alarm, and advances the cluster to the clock's current time.
func (l *Live) serve() {
	l.alarms = l.alarms[:len(l.alarms)-1]
	l.mu.Lock()
	defer l.leave()
	l.catchUp()
}
