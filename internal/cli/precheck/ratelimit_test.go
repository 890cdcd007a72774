package precheck

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestRateLimitNote(t *testing.T) {
	const podsIn100s, podsIn300s = 1015, 3015
	for name, c := range map[string]struct {
		pods     int64
		took     time.Duration
		deadline *int64
		want     bool
	}{
		"adds a minute":       {podsIn100s, 40 * time.Second, nil, false},
		"adds over a minute":  {podsIn100s, 39 * time.Second, nil, true},
		"adds half":           {podsIn300s, 200 * time.Second, nil, false},
		"adds over half":      {podsIn300s, 199 * time.Second, nil, true},
		"meets the deadline":  {podsIn100s, 90 * time.Second, new(int64(100)), false},
		"misses the deadline": {podsIn100s, 90 * time.Second, new(int64(99)), true},
		"misses it anyway":    {podsIn100s, 90 * time.Second, new(int64(90)), false},
	} {
		assert.Equal(t, c.want, RateLimitNote(c.pods, c.took, c.deadline) != "", name)
	}
}
