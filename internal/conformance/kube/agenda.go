package kube

import (
	"container/heap"
	"sync"
	"time"
)

// agenda is what is to be done at which time. What is due at one moment is
// done in the order in which it was put in, unless it is postponed.
type agenda struct {
	mu    sync.Mutex
	tasks taskHeap
	count int
	wake  chan struct{} // notified when a task is put in
}

type task struct {
	at    time.Time
	order int
	// follows: it follows at once from another, and a controller that has something to
	// do may go before it.
	follows bool
	// isAhead: it comes before those that were put in earlier.
	isAhead bool
	// of is the worker whose pod a kubelet looks at; nil: it is no such look, and is never postponed.
	of *worker
	// changes: it is a change of one of that pod's containers.
	changes bool
	do      func()
}

func newAgenda() *agenda { return &agenda{wake: make(chan struct{}, 1)} }

// after puts in a task for d from now. It may be called by any goroutine.
func (a *agenda) after(d time.Duration, do func()) { a.put(d, task{follows: d <= 0, do: do}) }

// change puts in a change of a container for d from now.
func (a *agenda) change(d time.Duration, of *worker, do func()) {
	a.put(d, task{of: of, changes: true, do: do})
}

// requeue puts in another look of a kubelet at a pod for d from now.
func (a *agenda) requeue(d time.Duration, of *worker, do func()) { a.put(d, task{of: of, do: do}) }

// then puts in a task for this moment that controllers wait for, such as what a
// kubelet does when it sees a pod. The worker is that pod's; nil: it is not about a single one.
func (a *agenda) then(of *worker, do func()) { a.put(0, task{of: of, do: do}) }

// ahead puts in a task for this moment that comes before all others, but not before a
// controller that has something to do.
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

// alert ends a wait: there is something to be done.
func (a *agenda) alert() {
	select {
	case a.wake <- struct{}{}:
	default:
	}
}

// due takes out a task whose time has come.
func (a *agenda) due() (do func(), ok bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if !a.isDue() {
		return nil, false
	}
	return heap.Pop(&a.tasks).(task).do, true
}

// postpone puts the looks at some pods that are due behind all else that is due.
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

// isDue reports whether something is to be done at this moment.
func (a *agenda) isDue() bool { return len(a.tasks) > 0 && !a.tasks[0].at.After(time.Now()) }

// changesNext reports whether the next thing to be done is a change of another container
// of the worker, at this moment.
func (a *agenda) changesNext(of *worker) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.isDue() && a.tasks[0].changes && a.tasks[0].of == of
}

// hasDue is isDue for others.
func (a *agenda) hasDue() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.isDue()
}

// goesFirst reports whether something is to be done at this moment that controllers
// wait for.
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

// wait sleeps until the next task is due, another is put in, or the end has
// come; it reports whether that is still ahead.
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
