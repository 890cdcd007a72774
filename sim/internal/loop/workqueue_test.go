package loop

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// runUntil fires all tasks that are due by the given time.
func runUntil(t *testing.T, l *Loop, end time.Duration) {
	for at, ok := l.Next(); ok && at <= end; at, ok = l.Next() {
		require.NoError(t, l.Step(new(Guard)))
	}
	l.AdvanceTo(end)
}

// A key that is added several times is processed once, and the earliest delay counts.
func TestWorkQueueCombinesAdds(t *testing.T) {
	var l Loop
	var turns []time.Duration
	q := NewWorkQueue(&l, Immediately, func(string) error {
		turns = append(turns, l.Elapsed())
		return nil
	})
	q.Add("x")
	q.Add("x")
	for _, seconds := range []time.Duration{0, 5, 3, 4} {
		q.AddAfter("x", seconds*time.Second)
	}
	runUntil(t, &l, time.Minute)
	assert.Equal(t, []time.Duration{0, 3 * time.Second}, turns)
	assert.Empty(t, q.items)
}

// Background work does not keep a run going, even if it fails.
func TestWorkQueueBackground(t *testing.T) {
	var l Loop
	tries := 0
	q := NewWorkQueue(&l, Every(time.Second), func(string) error {
		if tries++; tries < 4 {
			return errors.New("failed")
		}
		return nil
	})
	q.AddInBackground("x", time.Second)
	assert.False(t, q.Busy())
	runUntil(t, &l, 2*time.Second)
	assert.Equal(t, 2, tries)
	assert.False(t, q.Busy())
	q.AddAfter("x", time.Minute)
	assert.True(t, q.Busy(), "the key is no longer only in the background")
	runUntil(t, &l, 12*time.Second)
	assert.Equal(t, 4, tries)
	assert.Empty(t, q.items)
}
