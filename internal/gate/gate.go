// Package gate provides a lock that is held while user callbacks run. If a callback tries to take
// the lock, it is refused instead of deadlocking.
package gate

import (
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
)

// Mutex is a [sync.Mutex] that tracks which goroutine is running a user callback.
type Mutex struct {
	sync.Mutex
	inside atomic.Pointer[string] // the goroutine that is running a user callback, or nil
}

// Enter locks m and returns true. If it is called from a callback that runs under m, it returns
// false without locking.
func (m *Mutex) Enter() bool {
	if m.TryLock() {
		return true
	}
	if by := m.inside.Load(); by != nil && *by == goroutine() {
		return false
	}
	m.Lock()
	return true
}

// Calls records that the calling goroutine may run user callbacks until done is called.
func (m *Mutex) Calls() (done func()) {
	id := goroutine()
	before := m.inside.Swap(&id)
	return func() { m.inside.Store(before) }
}

// goroutine returns the ID of the calling goroutine, such as "goroutine 18".
func goroutine() string {
	var text [32]byte
	id, _, _ := strings.Cut(string(text[:runtime.Stack(text[:], false)]), " [")
	return id
}
