package oddscmd

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestFallbackIsNotedOnceIfTheSweepIsLong(t *testing.T) {
	var f fallbacks
	assert.Empty(t, f.note(1, 1000, time.Second), "no run has fallen back")
	f.add("spec.successPolicy")
	assert.Empty(t, f.note(1, 1000, time.Millisecond), "too early for an estimate")
	assert.Empty(t, f.note(10, 20, time.Second), "short")
	assert.Empty(t, f.note(1000, 100_000, time.Second), "nearly all runs are fast")
	assert.Contains(t, f.note(0, 20, time.Second), "because of spec.successPolicy")
	assert.Empty(t, f.note(1, 1000, time.Second), "already noted")
}
