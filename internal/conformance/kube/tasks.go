package kube

import (
	"cmp"
	"slices"
	"sync"
	"time"
)

// taskQueue holds the functions that the test will run at given times of the fake clock, such as a user's action or a
// container's exit. Tasks due at the same instant run in the order in which they were added, unless they are
// postponed.
type taskQueue struct {
	mu    sync.Mutex
	tasks []task // sorted by compareTasks
	count int
	wake  chan struct{} // signaled when a task is added
}

// task is a function in a taskQueue. order breaks ties between tasks that are due at the same time; lower runs first.
type task struct {
	at    time.Time
	order int
	// follows is true if the task was scheduled without delay in response to another task, such as garbage collection
	// after a deletion. Such a task waits until the controllers have processed their queued keys.
	follows bool
	// isAhead makes this scheduled function run before the others that are already scheduled for the same time.
	isAhead bool
	// of is the pod that this task acts on, or nil if this is not a kubelet task. Only kubelet tasks can be postponed.
	of *worker
	// changes is true if the task changes the state of one of the pod's containers.
	changes bool
	do      func()
}

func compareTasks(a, b task) int { return cmp.Or(a.at.Compare(b.at), cmp.Compare(a.order, b.order)) }

func newTaskQueue() *taskQueue { return &taskQueue{wake: make(chan struct{}, 1)} }

// after schedules do() to run after the delay d. It is safe for concurrent use.
func (a *taskQueue) after(d time.Duration, do func()) { a.put(d, task{follows: d <= 0, do: do}) }

// change schedules do() to run after d. The function must change the state of a container in the given pod, for example
// by making it exit. Consecutive changes to one pod at the same time share a kubelet sync (see changesNext).
func (a *taskQueue) change(d time.Duration, of *worker, do func()) {
	a.put(d, task{of: of, changes: true, do: do})
}

// requeue schedules a kubelet sync of the given pod after the delay d. Calling do() performs the sync.
func (a *taskQueue) requeue(d time.Duration, of *worker, do func()) { a.put(d, task{of: of, do: do}) }

// then schedules do() for the current time. By default, it runs before any controller starts a sync. An example is the
// kubelet's reaction to a new pod. The *worker argument is the pod concerned, or nil if there is none.
func (a *taskQueue) then(of *worker, do func()) { a.put(0, task{of: of, do: do}) }

// ahead schedules do() for the current time, before all other scheduled functions. A controller that has keys in its
// work queue still runs first.
func (a *taskQueue) ahead(do func()) { a.put(0, task{follows: true, isAhead: true, do: do}) }

// put schedules t after the delay d. Tasks of the same time run in the order of scheduling, except that a task with
// isAhead goes before all that are already there.
func (a *taskQueue) put(d time.Duration, t task) {
	a.mu.Lock()
	a.count++
	t.at = time.Now().Add(max(0, d))
	t.order = a.count
	if t.isAhead {
		t.order = -a.count
	}
	i, _ := slices.BinarySearchFunc(a.tasks, t, compareTasks)
	a.tasks = slices.Insert(a.tasks, i, t)
	a.mu.Unlock()
	a.alert()
}

// alert wakes the goroutine that is blocked in a.wait, to tell it that there is new work.
func (a *taskQueue) alert() {
	select {
	case a.wake <- struct{}{}:
	default:
	}
}

// due removes and returns the next task that is due, if there is one.
func (a *taskQueue) due() (do func(), ok bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if !a.isDue() {
		return nil, false
	}
	do = a.tasks[0].do
	a.tasks = a.tasks[1:]
	return do, true
}

// postpone moves kubelet tasks that are due now after all other due tasks, if waits returns true for the task's pod.
func (a *taskQueue) postpone(waits func(*worker) bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for i, t := range a.tasks {
		if !t.at.After(time.Now()) && t.of != nil && waits(t.of) {
			a.count++
			a.tasks[i].order = a.count
		}
	}
	slices.SortFunc(a.tasks, compareTasks)
}

// isDue reports whether a task is due now. The caller must hold a.mu.
func (a *taskQueue) isDue() bool { return len(a.tasks) > 0 && !a.tasks[0].at.After(time.Now()) }

// changesNext reports whether the next scheduled task is due now and changes a container's state in the given pod.
func (a *taskQueue) changesNext(of *worker) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.isDue() && a.tasks[0].changes && a.tasks[0].of == of
}

// hasDue reports whether a scheduled task is due now. Unlike isDue, it locks a.mu.
func (a *taskQueue) hasDue() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.isDue()
}

// goesFirst reports whether a task is due now that must run before any controller starts a sync.
func (a *taskQueue) goesFirst() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	now := time.Now()
	return slices.ContainsFunc(a.tasks, func(t task) bool { return !t.follows && !t.at.After(now) })
}

// wait sleeps until the next task is due, a.alert signals new work, or the clock reaches the time end. It reports
// whether that time is still in the future.
func (a *taskQueue) wait(end time.Time) bool {
	a.mu.Lock()
	next := end
	if len(a.tasks) > 0 && a.tasks[0].at.Before(end) {
		next = a.tasks[0].at
	}
	a.mu.Unlock()
	timer := time.NewTimer(time.Until(next))
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-a.wake:
	}
	return time.Now().Before(end)
}
