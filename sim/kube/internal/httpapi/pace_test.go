package httpapi

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
)

// On a loaded machine, the sleeps can add up to more than the caller's limit although no client does anything.
func TestSilenceThatIsCutShortStillCounts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for limit, want := range map[time.Duration]bool{QuietPeriod / 2: false, 2 * QuietPeriod: true} {
			s := New(nil)
			s.traffic.watches.Add(1) // a new watch requires three periods
			ctx, cancel := context.WithTimeout(t.Context(), limit)
			_, silent := s.AwaitSilence(ctx, Traffic{}, QuietPeriod)
			cancel()
			assert.Equal(t, want, silent, limit)
		}
	})
}
