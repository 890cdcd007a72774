package kube

import (
	"reflect"
	"slices"
	"sync"
	"time"
	"unsafe"

	"k8s.io/client-go/util/workqueue"
	"k8s.io/utils/clock"
)

// manualQueue is a client-go work queue that hands out a key only when the test asks, which it does after all other
// goroutines have blocked. A key queued several times at one instant is therefore synced once, and the caches already
// show the controller's earlier writes. The test also picks the key. That is valid because a real controller has
// several workers and may process keys in any order, but the test covers only one of those orders.
type manualQueue[K comparable] struct {
	workqueue.TypedInterface[K]
	added   func()
	keys    *keys[K]
	delays  *delays[K]
	proceed chan struct{}
	stopped chan struct{}
	once    sync.Once
}

// Add implements workqueue.TypedInterface.
func (g *manualQueue[K]) Add(key K) {
	g.TypedInterface.Add(key)
	g.added()
}

// Done implements workqueue.TypedInterface.
func (g *manualQueue[K]) Done(key K) {
	g.TypedInterface.Done(key)
	g.added() // Done requeues the key if it was added while being processed
}

// Get implements workqueue.TypedInterface. A stopped controller gets no more keys, as if it had exited.
func (g *manualQueue[K]) Get() (key K, shutdown bool) {
	select {
	case <-g.proceed:
		return g.TypedInterface.Get()
	case <-g.stopped:
		return key, true
	}
}

// ShutDown implements workqueue.TypedInterface.
func (g *manualQueue[K]) ShutDown() {
	g.once.Do(func() { close(g.stopped) })
	g.TypedInterface.ShutDown()
}

// waiting returns the queued keys in the order in which they were added.
func (g *manualQueue[K]) waiting() []K {
	if g == nil {
		return nil
	}
	return g.keys.list()
}

// next hands key to the controller. It returns false if the controller has stopped.
func (g *manualQueue[K]) next(key K) bool {
	g.keys.choose(key)
	g.delays.begun(key)
	select {
	case g.proceed <- struct{}{}:
		return true
	default:
		return false
	}
}

// serve hands the oldest key to the controller. It returns false if the queue is empty or the controller has
// stopped.
func (g *manualQueue[K]) serve() bool {
	waiting := g.waiting()
	return len(waiting) > 0 && g.next(waiting[0])
}

// keys is the storage of a work queue. The choose method selects the key that Pop returns next.
type keys[K comparable] struct {
	mu   sync.Mutex
	here []K
}

// Touch implements workqueue.Queue.
func (*keys[K]) Touch(K) {}

// Push implements workqueue.Queue.
func (k *keys[K]) Push(key K) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.here = append(k.here, key)
}

// Len implements workqueue.Queue.
func (k *keys[K]) Len() int { return len(k.list()) }

// Pop implements workqueue.Queue.
func (k *keys[K]) Pop() K {
	k.mu.Lock()
	defer k.mu.Unlock()
	key := k.here[0]
	k.here = k.here[1:]
	return key
}

func (k *keys[K]) list() []K {
	k.mu.Lock()
	defer k.mu.Unlock()
	return slices.Clone(k.here)
}

// choose moves key to the front of the queue.
func (k *keys[K]) choose(key K) {
	k.mu.Lock()
	defer k.mu.Unlock()
	i := slices.Index(k.here, key)
	others := slices.Delete(k.here, i, i+1)
	k.here = slices.Insert(others, 0, key)
}

// delays wraps client-go's delaying work queue. It tracks when each key's AddAfter delay expires, so that the test can
// decide the outcome if AddAfter is called again at exactly that time.
type delays[K comparable] struct {
	workqueue.TypedDelayingInterface[K]
	// isBefore decides a race between an AddAfter call for key and the expiry of the key's earlier delay. If it returns
	// true, the call comes first, so the queue keeps the earlier delay and drops the new one. The argument end is when
	// the new delay would expire. If isBefore is nil, the expiry comes first.
	isBefore func(key K, end time.Time) bool

	mu    sync.Mutex
	ready map[K]time.Time // when each key's delay expires or expired
}

// AddAfter implements workqueue.TypedDelayingInterface. If a key has two pending delays, client-go keeps only the
// delay that expires first. If the earlier delay expires at this very instant and the key has not been processed
// since, q.isBefore decides whether that delay is still pending. If it is, the call has no effect.
func (q *delays[K]) AddAfter(key K, d time.Duration) {
	if d > 0 && q.isJoined(key, time.Now(), d) {
		return
	}
	q.TypedDelayingInterface.AddAfter(key, d)
}

// isJoined reports whether AddAfter should drop the new delay d for key. That is so if an earlier delay expires right
// now and the callback q.isBefore says that it is still pending. If not, isJoined records when key will next be ready.
func (q *delays[K]) isJoined(key K, now time.Time, d time.Duration) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	ready := q.ready[key]
	at := now.Add(d)
	if ready.Equal(now) && q.isBefore != nil && q.isBefore(key, at) {
		return true
	}
	if !ready.After(now) || at.Before(ready) {
		q.ready[key] = at
	}
	return false
}

// begun is called when the controller starts to process key. It forgets a delay of key that expires at this instant,
// so that an AddAfter call during the sync starts a new delay.
func (q *delays[K]) begun(key K) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.ready[key].Equal(time.Now()) {
		delete(q.ready, key)
	}
}

// replaceQueue replaces the work queue in the named unexported field of a Kubernetes controller with a manualQueue, so
// that the test decides when the controller processes each key. It panics if the field does not exist, so that a
// change in Kubernetes is noticed. K is the queue's key type or, if that type is unexported, a type with the same
// fields.
func replaceQueue[K comparable](controller any, field string, limiter workqueue.TypedRateLimiter[K], a *taskQueue) *manualQueue[K] {
	g, limited := newManualQueue(limiter, a)
	queue := unexported(reflect.ValueOf(controller).Elem().FieldByName(field))
	queue.MethodByName("ShutDown").Call(nil)
	sameKeys(queue.Type(), reflect.TypeFor[K]())
	// The cast is safe because the two queue types differ only in the name of the key type.
	*(*workqueue.TypedRateLimitingInterface[K])(queue.Addr().UnsafePointer()) = limited
	return g
}

// newManualQueue returns a work queue in two forms: the manualQueue through which the test releases keys, and the
// rate-limiting queue on top of it that the controller uses.
func newManualQueue[K comparable](limiter workqueue.TypedRateLimiter[K], a *taskQueue) (*manualQueue[K], workqueue.TypedRateLimitingInterface[K]) {
	k := &keys[K]{}
	g := &manualQueue[K]{
		TypedInterface: workqueue.NewTypedWithConfig(workqueue.TypedQueueConfig[K]{Queue: k}),
		added:          a.alert, keys: k, proceed: make(chan struct{}), stopped: make(chan struct{}),
	}
	g.delays = &delays[K]{
		TypedDelayingInterface: workqueue.NewTypedDelayingQueueWithConfig(workqueue.TypedDelayingQueueConfig[K]{Queue: g, Clock: noHeartbeat{}}),
		ready:                  map[K]time.Time{},
	}
	return g, workqueue.NewTypedRateLimitingQueueWithConfig(limiter, workqueue.TypedRateLimitingQueueConfig[K]{DelayingQueue: g.delays})
}

// sameKeys panics unless the key type of a work queue has the same kind and fields as the type in the second argument.
// The first argument is the queue's type. The check guards the unsafe cast in replaceQueue.
func sameKeys(queue, ours reflect.Type) {
	get, ok := queue.MethodByName("Get")
	if !ok {
		panic("conformance: " + queue.String() + " is no work queue")
	}
	theirs := get.Type.Out(0)
	same := theirs.Kind() == ours.Kind()
	if same && ours.Kind() == reflect.Struct {
		same = theirs.NumField() == ours.NumField()
		for i := 0; same && i < ours.NumField(); i++ {
			same = theirs.Field(i).Name == ours.Field(i).Name && theirs.Field(i).Type.Kind() == ours.Field(i).Type.Kind()
		}
	}
	if !same {
		panic("conformance: the keys of " + queue.String() + " are not like " + ours.String())
	}
}

// unexported returns a reflect.Value through which an unexported struct field can be read and set.
func unexported(field reflect.Value) reflect.Value {
	return reflect.NewAt(field.Type(), unsafe.Pointer(field.UnsafeAddr())).Elem()
}

// noHeartbeat is a clock that disables the work queue's ten-second poll of delayed keys (upstream:
// delayingType.heartbeat). The poll guards against clock jumps. In virtual time it never finds a key, because each key
// has its own timer, yet it takes a third of the work in a run that simulates days.
type noHeartbeat struct{ clock.RealClock }

// NewTicker implements clock.WithTicker. It returns a stopped ticker.
func (c noHeartbeat) NewTicker(d time.Duration) clock.Ticker {
	ticker := c.RealClock.NewTicker(d)
	ticker.Stop()
	return ticker
}
