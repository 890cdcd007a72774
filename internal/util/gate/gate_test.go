package gate_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/util/gate"
)

// Calls marks the start of a user callback that runs with the lock held. During the callback, Enter returns false on
// the same goroutine instead of deadlocking. On any other goroutine, Enter waits for the lock.
func TestMutex(t *testing.T) {
	var m gate.Mutex
	assert.True(t, m.Enter())
	done := m.Calls()
	assert.False(t, m.Enter())
	entered := make(chan bool)
	go func() { entered <- m.Enter() }()
	done()
	m.Unlock()
	assert.True(t, <-entered)
	m.Unlock()
}

func TestNestedCalls(t *testing.T) {
	var m gate.Mutex
	m.Lock()
	defer m.Unlock()
	defer m.Calls()()
	assert.Zero(t, testing.AllocsPerRun(10, func() { m.Calls()() }), "a nested call reads no stack trace")
	assert.False(t, m.Enter(), "the outer call is still in force")
}
