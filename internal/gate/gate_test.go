package gate_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/gate"
)

// While a user callback runs under the lock, Enter returns false on the callback's goroutine. On any other goroutine,
// it waits for the lock.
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
