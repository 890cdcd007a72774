package story_test

import (
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/sim/story"
)

// In release 1.2, a pod that fails at once is replaced at once, so time never advances. A command
// that waits must then give up once, and with about as much work as run.
func TestWaitingInALoopCostsWhatRunningDoes(t *testing.T) {
	slow.Test(t)
	allocations := func(command string) uint64 {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		var s story.Session
		var answer story.Answer
		for _, line := range []string{"cluster release=1.2", "do fail", "job pi", "job idle parallelism=0", command} {
			var err error
			answer, err = s.Do(t.Context(), line)
			require.NoError(t, err, line)
		}
		runtime.ReadMemStats(&after)
		assert.Equal(t, 1, strings.Count(answer.Text, "time does not advance"), "%s: %s", command, answer.Text)
		return after.Mallocs - before.Mallocs
	}
	run := allocations("run 1m")
	for _, command := range []string{
		"wait --for=condition=complete job/pi job/idle",
		"wait --for=jsonpath={.status.succeeded}=1 job/pi",
		"wait --for=create pod -l job-name=idle",
		"logs -f job/idle",
	} {
		assert.Less(t, allocations(command), 4*run, command)
	}
}
