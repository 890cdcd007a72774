package kube

import (
	"container/heap"
	"sync"
	"time"
)

// agenda is a queue of tasks ordered by due time. Tasks due at the same instant run in the order in which
// they were added, unless they are postponed.
type agenda struct {
	mu    sync.Mutex
	tasks taskHeap
	count int
	wake  chan struct{} // signaled when a task is added
}

type task struct {
	at    time.Time
	order int
	// follows marks an immediate consequence of another task. A controller with pending work may run first.
	follows bool
	// isAhead makes the task run before tasks that were added earlier for the same instant.
	isAhead bool
	// of is the pod worker that this kubelet task belongs to. If it is nil, the task is never postponed.
	of *worker
	// changes is true if the task changes the state of one of the pod's containers.
	changes bool
	do      func()
}

func newAgenda() *agenda { return &agenda{wake: make(chan struct{}, 1)} }

// after schedules a task to run after d. It is safe for concurrent use.
func (a *agenda) after(d time.Duration, do func()) { a.put(d, task{follows: d <= 0, do: do}) }

// change schedules do to run after d, marked as a change to a container in the pod of the given worker.
func (a *agenda) change(d time.Duration, of *worker, do func()) {
	a.put(d, task{of: of, changes: true, do: do})
}

// requeue schedules do, another kubelet sync of the given worker's pod, to run after d.
func (a *agenda) requeue(d time.Duration, of *worker, do func()) { a.put(d, task{of: of, do: do}) }

// then schedules do for the current instant and makes the controllers wait for it. An example is the kubelet's
// reaction to a new pod. of is the worker of the pod that do concerns, or nil if there is none.
func (a *agenda) then(of *worker, do func()) { a.put(0, task{of: of, do: do}) }

// ahead schedules a task for the current instant, before all other tasks. A controller with pending work
// still runs first.
func (a *agenda) ahead(do func()) { a.put(0, task{follows: true, isAhead: true, do: do}) }

func (a *agenda) put(d time.Duration, t task) {
	a.mu.Lock()
	a.count++
	t.at, t.order = time.Now().Add(max(0, d)), a.count
	if t.isAhead {
		t.order = -a.count
	}
	heap.Push(&a.tasks, t)
	a.mu.Unlock()
	a.alert()
}

// alert wakes the goroutine that is blocked in a.wait, to tell it that there is new work.
func (a *agenda) alert() {
	select {
	case a.wake <- struct{}{}:
	default:
	}
}

// due removes and returns the next task that is due, if there is one.
func (a *agenda) due() (do func(), ok bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if !a.isDue() {
		return nil, false
	}
	return heap.Pop(&a.tasks).(task).do, true
}

// postpone moves a worker's due tasks to the end of the current instant if waits returns true for the worker.
func (a *agenda) postpone(waits func(*worker) bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	var due []task
	for a.isDue() {
		due = append(due, heap.Pop(&a.tasks).(task))
	}
	for _, t := range due {
		if t.of != nil && waits(t.of) {
			a.count++
			t.order = a.count
		}
		heap.Push(&a.tasks, t)
	}
}

// isDue reports whether a task is due now. The caller must hold a.mu.
func (a *agenda) isDue() bool { return len(a.tasks) > 0 && !a.tasks[0].at.After(time.Now()) }

// changesNext reports whether the next task is due now and changes a container of the worker's pod.
func (a *agenda) changesNext(of *worker) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.isDue() && a.tasks[0].changes && a.tasks[0].of == of
}

// hasDue is like isDue, but takes the lock itself.
func (a *agenda) hasDue() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.isDue()
}

// goesFirst reports whether a task is due that must run before any controller does.
func (a *agenda) goesFirst() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	now := time.Now()
	for _, t := range a.tasks {
		if !t.follows && !t.at.After(now) {
			return true
		}
	}
	return false
}

// wait sleeps until the next task is due, a task is added, or the clock reaches end. It reports whether end
// is still in the future.
func (a *agenda) wait(end time.Time) bool {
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

// taskHeap orders tasks by (time, order).
type taskHeap []task

func (h taskHeap) Len() int { return len(h) }
func (h taskHeap) Less(i, j int) bool {
	if h[i].at.Equal(h[j].at) {
		return h[i].order < h[j].order
	}
	return h[i].at.Before(h[j].at)
}
func (h taskHeap) Swap(i, j int) { h[i], h[j] = h[j], h[i] }
func (h *taskHeap) Push(x any)   { *h = append(*h, x.(task)) }
func (h *taskHeap) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}
