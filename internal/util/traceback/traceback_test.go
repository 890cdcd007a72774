package traceback

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestClockBlockers(t *testing.T) {
	trace := func(id int, state, creator string) string {
		return fmt.Sprintf("goroutine %d [%s]:\nmain.work()\ncreated by %s\n\tmain.go:1", id, state, creator)
	}
	const member, outsider, otherBubble = "f in goroutine 2", "f in goroutine 3", "f in goroutine 4"
	const collecting, busyOutsider, ended = "f in goroutine 5", "f in goroutine 6", "f in goroutine 7"
	const synctest = "testing/synctest.testingSynctestTest in goroutine 2"
	others := []string{
		trace(2, "sleep (durable), synctest bubble 1", outsider),
		trace(3, "chan receive", ended),
		trace(4, "runnable, synctest bubble 12", outsider),
		trace(5, "GC assist wait", member),
		trace(6, "runnable", outsider),
	}
	for _, c := range []struct {
		state, creator string
		blocks         bool
	}{
		{"sync.Mutex.Lock, synctest bubble 1", member, true},
		{"IO wait, synctest bubble 1", member, true},
		{"sleep (durable), synctest bubble 1", member, false},
		{"runnable, synctest bubble 1", synctest, true}, // the test's own goroutine may hold a mutex too
		{"runnable, synctest bubble 12", ended, false},
		{"GC assist wait", member, true},
		{"GC assist marking", member, true},
		{"runnable", member, true},
		{"preempted", member, true},
		{"semacquire", member, true},
		{"stopping the world", member, true},
		{"flushing proc caches", member, true},
		{"runnable", collecting, true},
		{"runnable", ended, true},
		{"runnable", "time.goFunc", true},
		{"runnable", outsider, false},
		{"runnable", busyOutsider, false},
		{"GC assist wait", otherBubble, false},
		{"select", ended, false},
	} {
		stack := trace(9, c.state, c.creator)
		blockers := ClockBlockers(append(others, stack), "1")
		assert.Equal(t, c.blocks, slices.Contains(blockers, stack), stack)
	}
}
