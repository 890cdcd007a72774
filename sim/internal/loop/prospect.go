package loop

// A Prospect predicts the effect of a pending task.
//
// Some things are retried forever: pulling a missing image, restarting a crashing container,
// creating a pod in a full quota. If only such retries are pending, the run can stop.
type Prospect uint8

// These are the possible prospects of a task.
const (
	// Unknown means that the task may change something.
	Unknown Prospect = iota
	// NoEffect means that the task is out of date, or that a run need not wait for it.
	NoEffect
	// Repeat means that the task will have the same result as before, after the same delay.
	Repeat
)

// A Predictable is a [Task] that can predict its effect. Other tasks have the prospect [Unknown].
type Predictable interface {
	Prospect(e *Entry) Prospect
}

// Prospect returns the prospect of a task that was scheduled with a delay.
func (e *Entry) Prospect() Prospect {
	if t, ok := e.Task.(Predictable); ok {
		return t.Prospect(e)
	}
	return Unknown
}

// OnlyRepeats reports whether some pending task is an endless retry and no task can change
// anything. Its amortized cost is constant per step, because it returns false without a scan for
// as many steps as the previous scan examined tasks.
func (l *Loop) OnlyRepeats() bool {
	if l.steps < l.nextIdleCheck || l.queue.next < len(l.queue.due) {
		return false
	}
	repeats := false
	for i := range l.queue.heap {
		prospect := l.queue.heap[i].Prospect()
		if prospect == Unknown {
			l.nextIdleCheck = l.steps + int64(i)
			return false
		}
		repeats = repeats || prospect == Repeat
	}
	return repeats
}
