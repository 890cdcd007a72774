package simtest

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/search/casetest"
)

func TestPausesAddNoCase(t *testing.T) {
	report := func(pause time.Duration) string {
		return record(t, trying(0, "oom", "drain"), unchecked(func(ctx context.Context) error {
			began := time.Now()
			for range 2 {
				Step(ctx, "write")
				assert.True(t, casetest.ProgramCaseOf(ctx).Pause(pause))
			}
			assert.Equal(t, 2*pause, time.Since(began))
			return nil
		})).Messages()
	}
	assert.Equal(t, report(0), report(time.Microsecond))
}
