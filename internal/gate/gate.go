// Package gate has a lock under which functions of the user's are called. Such a function would wait
// for itself if it took the lock: here it is refused.
package gate

import (
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
)

// Mutex is a [sync.Mutex] that knows which goroutine calls a function of the user's.
type Mutex struct {
	sync.Mutex
	inside atomic.Pointer[string] // the goroutine that is running a user callback, or nil
}

// Enter locks the Mutex, and reports false, without the lock, to a function that is called under it.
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

// Calls notes that functions of the user's may be called from now on, until done is called.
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
