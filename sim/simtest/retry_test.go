package simtest

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/search/casetest"
)

func TestMutexAfterFailedCall(t *testing.T) {
	const skipped, stopped = "Skipped 1 case in which a failed call got stuck", "error@step1 cannot be completed: a goroutine waits for a mutex"
	for _, c := range []struct {
		name, want string
		onError    func(ctx context.Context, unlock func())
	}{
		{"a sleep", skipped, func(_ context.Context, unlock func()) { time.Sleep(time.Minute); unlock() }},
		{"a select", skipped, func(ctx context.Context, unlock func()) { _ = sleep(ctx, time.Minute); unlock() }},
		{"no unlock", stopped, func(context.Context, func()) {}},
		{"no unlock after a select", stopped, func(ctx context.Context, _ func()) { _ = sleep(ctx, time.Minute) }},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			main := func(ctx context.Context) error {
				var mu sync.Mutex
				go time.Sleep(time.Minute) // has nothing to do with the mutex
				go func() {
					mu.Lock()
					if oneCall(ctx) != nil {
						c.onError(ctx, mu.Unlock)
						return
					}
					mu.Unlock()
				}()
				time.Sleep(time.Second)
				mu.Lock()
				defer mu.Unlock()
				return nil
			}
			var open atomic.Int32
			r := record(t, trying(0, "error", "restart"), func(t testing.TB) Program {
				open.Add(1)
				t.Cleanup(func() { open.Add(-1) })
				return unchecked(main)(t)
			})
			assert.Contains(t, r.Messages(), c.want)
			assert.Zero(t, open.Load(), "a cleanup is missing")
		})
	}
}

func TestMutexHeldByParentOfFailedCall(t *testing.T) {
	t.Parallel()
	r := record(t, trying(0, "error", "restart"), unchecked(func(ctx context.Context) error {
		var mu sync.Mutex
		mu.Lock()
		defer mu.Unlock()
		result := make(chan error)
		go func() { result <- oneCall(ctx) }()
		if <-result != nil {
			go mu.Lock()
			time.Sleep(time.Second)
		}
		return nil
	}))
	assert.Contains(t, r.Messages(), "Skipped 1 case in which a failed call got stuck.")
}

func TestMutexLeftLockedByMain(t *testing.T) {
	t.Parallel()
	r := record(t, trying(0, "error"), unchecked(func(ctx context.Context) error {
		var mu sync.Mutex
		for range 2 {
			mu.Lock()
			if oneCall(ctx) == nil {
				mu.Unlock()
			}
		}
		return nil
	}))
	assert.Contains(t, r.Messages(), "error@step1 cannot be completed")
}

func TestKillDuringOnceWithRetries(t *testing.T) {
	t.Parallel()
	r := record(t, trying(0, "oom"), unchecked(func(ctx context.Context) error {
		logIn := sync.OnceFunc(func() {
			for try := 0; try < 3 && oneCall(ctx) != nil; try++ {
				time.Sleep(time.Second)
			}
		})
		go logIn()
		logIn()
		return nil
	}))
	assert.Contains(t, r.Messages(), "none failed. Skipped 1 case in which a failed call got stuck.")
}

func TestMayWaitForTimer(t *testing.T) {
	const receives = "goroutine 7 [chan receive (durable), synctest bubble 2]:\n"
	assert.False(t, mayWaitForTimer(receives, failsEarly))
	assert.False(t, mayWaitForTimer(receives, losesReply))
	assert.True(t, mayWaitForTimer(receives+"sync.(*Once).doSlow()", failsEarly))
	assert.True(t, mayWaitForTimer(receives, casetest.Unavailable))
	assert.False(t, mayWaitForTimer("goroutine 7 [sync.Mutex.Lock, synctest bubble 2]:", casetest.Unavailable))
}
