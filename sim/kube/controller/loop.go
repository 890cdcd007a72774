package controller

import (
	"context"
	"errors"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/klog/v2"
)

// loop is a work queue and the function that syncs its keys. A key is never synced by two workers at once.
type loop struct {
	queue workqueue.TypedRateLimitingInterface[string]
	sync  func(ctx context.Context, key string) error
}

// newLoop returns a loop that retries failed syncs. retryAfter returns the delay for a given number
// of consecutive failures.
func (c Controller) newLoop(name string, retryAfter func(failedSyncs int) time.Duration, sync func(ctx context.Context, key string) error) *loop {
	limiter := &retries{after: retryAfter, failed: map[string]int{}}
	if c.NewQueue != nil {
		return &loop{c.NewQueue(name, limiter), sync}
	}
	return &loop{workqueue.NewTypedRateLimitingQueueWithConfig(limiter, workqueue.TypedRateLimitingQueueConfig[string]{Name: name}), sync}
}

// serve runs the given number of workers for each loop until ctx is done.
func serve(ctx context.Context, workers int, loops []*loop) {
	var all sync.WaitGroup
	for _, l := range loops {
		for range workers {
			all.Go(func() {
				for l.next(ctx) {
				}
			})
		}
	}
	<-ctx.Done()
	for _, l := range loops {
		l.queue.ShutDown()
	}
	all.Wait()
}

// next waits for a key and syncs it. If that fails, it queues the key for a retry. It returns false
// once the queue is shut down.
func (l *loop) next(ctx context.Context) bool {
	key, quit := l.queue.Get()
	if quit {
		return false
	}
	defer l.queue.Done(key)
	err := l.sync(ctx, key)
	switch {
	case err == nil:
		l.queue.Forget(key)
		return true
	case errors.Is(err, errStaleCache) || apierrors.IsConflict(err):
		klog.FromContext(ctx).V(2).Info("Will retry", "key", key, "reason", err)
	case ctx.Err() == nil:
		klog.FromContext(ctx).Error(err, "Sync failed, will retry", "key", key)
	}
	l.queue.AddRateLimited(key)
	return true
}

// retries is a work queue rate limiter whose delay depends on a key's number of consecutive failures.
type retries struct {
	after  func(failedSyncs int) time.Duration
	mu     sync.Mutex
	failed map[string]int
}

// When counts a failure and returns how long to wait.
func (r *retries) When(key string) time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.failed[key]++
	return r.after(r.failed[key])
}

// Forget resets the key's count of failures.
func (r *retries) Forget(key string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.failed, key)
}

// NumRequeues returns how many failures were counted.
func (r *retries) NumRequeues(key string) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.failed[key]
}
