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

// gate is a client-go work queue that hands out a key only when the test allows it, after all other
// goroutines have blocked. A key queued several times at one instant is therefore synced once, and the caches
// already show the controller's earlier writes. The test also picks which key comes next, which is valid
// because a real controller has several workers. A real cluster may use other orders.
type gate[K comparable] struct {
	workqueue.TypedInterface[K]
	added   func()
	keys    *keys[K]
	delays  *delays[K]
	turn    chan struct{}
	stopped chan struct{}
	once    sync.Once
}

// Add implements workqueue.TypedInterface.
func (g *gate[K]) Add(key K) {
	g.TypedInterface.Add(key)
	g.added()
}

// Done implements workqueue.TypedInterface.
func (g *gate[K]) Done(key K) {
	g.TypedInterface.Done(key)
	g.added() // Done requeues the key if it was added while being processed
}

// Get implements workqueue.TypedInterface. A stopped controller gets no more keys, as if it had exited.
func (g *gate[K]) Get() (key K, shutdown bool) {
	select {
	case <-g.turn:
		return g.TypedInterface.Get()
	case <-g.stopped:
		return key, true
	}
}

// ShutDown implements workqueue.TypedInterface.
func (g *gate[K]) ShutDown() {
	g.once.Do(func() { close(g.stopped) })
	g.TypedInterface.ShutDown()
}

// waiting returns the queued keys in the order in which they were added.
func (g *gate[K]) waiting() []K {
	if g == nil {
		return nil
	}
	return g.keys.list()
}

// next hands key to the controller. It returns false if the controller has stopped.
func (g *gate[K]) next(key K) bool {
	g.keys.choose(key)
	g.delays.begun(key)
	select {
	case g.turn <- struct{}{}:
		return true
	default:
		return false
	}
}

// serve hands the oldest key to the controller. It returns false if the queue is empty or the controller has
// stopped.
func (g *gate[K]) serve() bool {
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
	k.here = slices.Insert(slices.Delete(k.here, i, i+1), 0, key)
}

// delays wraps client-go's delaying queue and tracks when each key's delay expires.
type delays[K comparable] struct {
	workqueue.TypedDelayingInterface[K]
	// isBefore breaks the tie if AddAfter is called at the instant when an earlier delay of key expires. It
	// reports whether the call came first; end is when the new delay would expire. If nil, the expiry is first.
	isBefore func(key K, end time.Time) bool

	mu    sync.Mutex
	ready map[K]time.Time // when each key's delay expires or expired
}

// AddAfter implements workqueue.TypedDelayingInterface. Of two pending delays, only the one that expires
// first counts. If the earlier delay expires at this instant and the key has not been processed since,
// isBefore decides whether that delay was still pending, in which case the call has no effect.
func (q *delays[K]) AddAfter(key K, d time.Duration) {
	if d > 0 && q.isJoined(key, time.Now(), d) {
		return
	}
	q.TypedDelayingInterface.AddAfter(key, d)
}

func (q *delays[K]) isJoined(key K, now time.Time, d time.Duration) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	ready, at := q.ready[key], now.Add(d)
	if ready.Equal(now) && q.isBefore != nil && q.isBefore(key, at) {
		return true
	}
	if !ready.After(now) || at.Before(ready) {
		q.ready[key] = at
	}
	return false
}

// begun records that key is being processed. If the key's delay ends at this instant, it is forgotten.
func (q *delays[K]) begun(key K) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.ready[key].Equal(time.Now()) {
		delete(q.ready, key)
	}
}

// gated replaces the work queue in the named field of controller with a queue that hands out keys only on request,
// and returns the gate that takes those requests. It panics if the field does not exist, so that a change in
// Kubernetes is noticed. K is the queue's key type or, if that type is unexported, a type with the same fields.
func gated[K comparable](controller any, field string, limiter workqueue.TypedRateLimiter[K], a *agenda) *gate[K] {
	g, limited := newGate(limiter, a)
	queue := unexported(reflect.ValueOf(controller).Elem().FieldByName(field))
	queue.MethodByName("ShutDown").Call(nil)
	sameKeys(queue.Type(), reflect.TypeFor[K]())
	// The cast is safe because the two queue types differ only in the name of the key type.
	*(*workqueue.TypedRateLimitingInterface[K])(queue.Addr().UnsafePointer()) = limited
	return g
}

// newGate returns a new gate and the rate-limiting work queue built on it.
func newGate[K comparable](limiter workqueue.TypedRateLimiter[K], a *agenda) (*gate[K], workqueue.TypedRateLimitingInterface[K]) {
	k := &keys[K]{}
	g := &gate[K]{
		TypedInterface: workqueue.NewTypedWithConfig(workqueue.TypedQueueConfig[K]{Queue: k}),
		added:          a.alert, keys: k, turn: make(chan struct{}), stopped: make(chan struct{}),
	}
	g.delays = &delays[K]{
		TypedDelayingInterface: workqueue.NewTypedDelayingQueueWithConfig(workqueue.TypedDelayingQueueConfig[K]{Queue: g, Clock: noHeartbeat{}}),
		ready:                  map[K]time.Time{},
	}
	return g, workqueue.NewTypedRateLimitingQueueWithConfig(limiter, workqueue.TypedRateLimitingQueueConfig[K]{DelayingQueue: g.delays})
}

// sameKeys panics unless the key type of queue has the same kind and fields as ours.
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

// unexported returns a usable reflect.Value for an unexported struct field.
func unexported(field reflect.Value) reflect.Value {
	return reflect.NewAt(field.Type(), unsafe.Pointer(field.UnsafeAddr())).Elem()
}

// noHeartbeat is a clock that disables the work queue's ten-second poll of delayed keys, which guards against
// clock jumps (upstream: delayingType.heartbeat). Over days of virtual time the poll took a third of the work
// and never found a key, because each key has its own timer.
type noHeartbeat struct{ clock.RealClock }

// NewTicker implements clock.WithTicker.
func (noHeartbeat) NewTicker(time.Duration) clock.Ticker { return noTicks{} }

// noTicks is a ticker that never ticks.
type noTicks struct{}

// C implements clock.Ticker.
func (noTicks) C() <-chan time.Time { return nil }

// Stop implements clock.Ticker.
func (noTicks) Stop() {}
