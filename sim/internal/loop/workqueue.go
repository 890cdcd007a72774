package loop

import (
	"time"

	"github.com/jobsim/jobsim/backoff"
	"github.com/jobsim/jobsim/internal/k8s/field"
)

// A WorkQueue is a controller's queue of keys, modeled on client-go's delaying, rate-limited
// queue. A key that is added several times before its turn is processed once. If a key is added
// with several delays, the earliest counts. A WorkQueue must not be copied after first use.
type WorkQueue[K comparable] struct {
	// FailsAgain, if not nil, reports whether the work for a key that has failed is certain to
	// fail in the same way on the next try.
	FailsAgain func(K) bool
	// Futile, if not nil, reports whether the work for a key that is due after the given delay
	// only continues an endless cycle.
	Futile func(K, time.Duration) bool

	loop  *Loop
	work  func(K) error
	retry RetryFunc

	items map[K]*workItem[K]
	last  *workItem[K] // the item used last, which is usually the next one too
	spare *workItem[K] // an unused item, or nil
	// ready counts the keys that are queued for the current time. delayed counts the keys that will
	// be added later, except the keys passed to AddInBackground.
	ready, delayed int
}

// A RetryFunc returns the delay before the next try, given the number of consecutive failures.
type RetryFunc func(failures int) time.Duration

// Every returns a RetryFunc with the constant delay d.
func Every(d time.Duration) RetryFunc { return func(int) time.Duration { return d } }

// Immediately is a RetryFunc without a delay.
func Immediately(int) time.Duration { return 0 }

// DefaultRetry is the RetryFunc of controllers that do not configure one (upstream:
// workqueue.DefaultTypedControllerRateLimiter).
func DefaultRetry(failures int) time.Duration {
	return backoff.Exponential{Initial: 5 * time.Millisecond, Max: 1000 * time.Second}.After(failures)
}

// NewWorkQueue returns a queue that calls work for each key in its turn. If work returns an error,
// the key is added again after the delay that retry returns.
func NewWorkQueue[K comparable](l *Loop, retry RetryFunc, work func(K) error) WorkQueue[K] {
	return WorkQueue[K]{loop: l, work: work, retry: retry}
}

// workItem is the state of a key that is queued, delayed or failing. It is also the key's Task.
type workItem[K comparable] struct {
	queue  *WorkQueue[K]
	key    K
	queued bool
	// dropped is set once the queue has discarded this item. The key may get a new item later.
	dropped bool
	// wake is when the delayed key will be added to the queue, or Never.
	wake time.Duration
	// background is set if the simulation may end before the delayed key is added.
	// queuedInBackground is the same for a queued key, and also applies to the key's retries.
	background, queuedInBackground bool
	failures                       int // consecutive failures of the key
	tasks                          int // entries in the Loop, including outdated ones
	// farthest is the latest time for which a timer was scheduled. That timer is still pending, so
	// a request for the same time, such as a Job's deadline in each sync, needs no new timer.
	farthest time.Duration
}

// These tokens say what a workItem does when it fires.
const (
	tokenTurn = iota // process the key
	tokenWake        // add the key
)

// item returns the item of a key, and adds one if there is none. It reuses the spare item if it can.
func (q *WorkQueue[K]) item(key K) *workItem[K] {
	if q.last != nil && q.last.key == key {
		return q.last
	}
	it := q.items[key]
	if it == nil {
		it = q.spare
		q.spare = nil
		if it == nil {
			it = new(workItem[K])
		}
		*it = workItem[K]{queue: q, key: key, wake: Never}
		field.Put(&q.items, key, it)
	}
	q.last = it
	return it
}

// Busy reports whether the queue has work that a run must wait for.
func (q *WorkQueue[K]) Busy() bool { return q.ready > 0 || q.delayed > 0 }

// Add queues the key for the current time.
func (q *WorkQueue[K]) Add(key K) { q.enqueue(q.item(key), false) }

// AddAfter queues the key after the duration d.
func (q *WorkQueue[K]) AddAfter(key K, d time.Duration) { q.addAfter(key, d, false) }

// AddInBackground is like AddAfter, but a run need not wait for the key.
func (q *WorkQueue[K]) AddInBackground(key K, d time.Duration) { q.addAfter(key, d, true) }

// AddRateLimited counts a failure of the key and queues it after the retry delay.
func (q *WorkQueue[K]) AddRateLimited(key K) { q.retryLater(q.item(key), false) }

func (q *WorkQueue[K]) enqueue(it *workItem[K], background bool) {
	it.queuedInBackground = background && (it.queuedInBackground || !it.queued)
	if !it.queued {
		it.queued = true
		q.ready++
		q.schedule(it, q.loop.now, tokenTurn)
	}
}

func (q *WorkQueue[K]) addAfter(key K, d time.Duration, background bool) {
	if d <= 0 {
		q.enqueue(q.item(key), background)
		return
	}
	it, at := q.item(key), q.loop.now+d
	if at < q.loop.now {
		return // the time has overflowed
	}
	sooner := it.wake == Never || at < it.wake
	if it.wake != Never {
		at, background = min(at, it.wake), background && it.background
	}
	it.setWake(at, background)
	if sooner && at != it.farthest {
		it.farthest = max(it.farthest, at)
		q.schedule(it, at, tokenWake)
	}
}

func (q *WorkQueue[K]) retryLater(it *workItem[K], background bool) {
	it.failures++
	q.addAfter(it.key, q.retry(it.failures), background)
}

func (q *WorkQueue[K]) schedule(it *workItem[K], at time.Duration, token uint32) {
	it.tasks++
	q.loop.queue.push(q.loop.now, at, it, token)
}

func (it *workItem[K]) setWake(at time.Duration, background bool) {
	if it.wake != Never && !it.background {
		it.queue.delayed--
	}
	it.wake, it.background = at, background
	if at != Never && !background {
		it.queue.delayed++
	}
}

// Failures returns the number of consecutive failures of the key.
func (q *WorkQueue[K]) Failures(key K) int {
	if it := q.items[key]; it != nil {
		return it.failures
	}
	return 0
}

// Has reports whether the key is queued, delayed or failing.
func (q *WorkQueue[K]) Has(key K) bool { return q.items[key] != nil }

// IsDelayed reports whether the key will be added later.
func (q *WorkQueue[K]) IsDelayed(key K) bool {
	it := q.items[key]
	return it != nil && it.wake != Never
}

// Cancel forgets the key's delay and failures. A key that is already queued is still processed.
func (q *WorkQueue[K]) Cancel(key K) {
	it := q.item(key)
	it.setWake(Never, false)
	it.failures = 0
	q.dropIfIdle(it)
}

// Clear forgets all keys, including those that are already queued.
func (q *WorkQueue[K]) Clear() {
	for _, it := range q.items {
		it.setWake(Never, false)
		it.queued, it.dropped = false, true
	}
	q.items, q.last, q.ready = nil, nil, 0
}

func (q *WorkQueue[K]) dropIfIdle(it *workItem[K]) {
	if it.dropped || it.queued || it.wake != Never || it.failures > 0 {
		return
	}
	delete(q.items, it.key)
	it.dropped = true
	if q.last == it {
		q.last = nil
	}
}

// Owns reports whether the queue has scheduled the task.
func (q *WorkQueue[K]) Owns(t Task) bool {
	it, ok := t.(*workItem[K])
	return ok && it.queue == q
}

// WillProcess reports whether the entry leads to work on the key that may have a new result.
func (q *WorkQueue[K]) WillProcess(key K, e *Entry) bool {
	it, ok := e.Task.(*workItem[K])
	return ok && it.queue == q && it.key == key && (it.queued || it.Prospect(e) == Unknown)
}

// Fire processes or adds the item's key (upstream: processNextWorkItem).
func (it *workItem[K]) Fire(token uint32) {
	q := it.queue
	switch {
	case it.dropped: // the task is out of date
	case token == tokenTurn:
		it.queued = false
		q.ready--
		background := it.queuedInBackground // the work may queue the key again
		if err := q.work(it.key); err != nil {
			q.retryLater(it, background)
			break
		}
		it.failures = 0
		q.dropIfIdle(it)
	case it.wake == q.loop.now:
		background := it.background
		it.setWake(Never, false)
		q.enqueue(it, background)
	}
	it.tasks--
	if it.dropped && it.tasks == 0 {
		q.spare = it
	}
}

// Prospect implements Predictable.
func (it *workItem[K]) Prospect(e *Entry) Prospect {
	q := it.queue
	switch {
	case it.dropped, it.wake != e.At, it.background:
		return NoEffect
	case q.FailsAgain != nil && q.retry(it.failures) == q.retry(it.failures+1) && q.FailsAgain(it.key),
		q.Futile != nil && q.Futile(it.key, e.At-q.loop.now):
		return Repeat
	}
	return Unknown
}
