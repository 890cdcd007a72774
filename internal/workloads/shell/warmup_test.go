package shell_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/workloads/shell"
)

func TestOnlyAShortSleepBeforeTheWaitLetsATrapAnswerAtOnce(t *testing.T) {
	for sleep, want := range map[string]string{"5": "3 after 0s", "30": "3 after 0s", "31": "ignores", "120": "ignores"} {
		c := script("busybox", "sh", "trap 'exit 3' TERM; sleep "+sleep+"; sleep 600 & wait")
		assert.Equal(t, want, describe(shell.RespondAtAnyTime(c)), sleep)
	}
}
