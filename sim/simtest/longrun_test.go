package simtest

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/casetest"
)

func TestSlowCaseBesideAServerIsNamed(t *testing.T) {
	printed := captureStderr(t)
	hastenWatchdog(t)
	ExploreProgram(t, oneCase(payJob(), "none"), withServer(func(ctx context.Context) error {
		time.Sleep(time.Hour)
		Step(ctx, "fetch")
		for printed() == "" {
			casetest.ProgramCaseOf(ctx).Progress()
		}
		return nil
	}))
	assert.Regexp(t, `case none, the program in pod pay-00001 is still running at 1h .*activeDeadlineSeconds`, printed())
}
