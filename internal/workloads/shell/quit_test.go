package shell

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/pod"
)

func TestTrapThatMaySucceed(t *testing.T) {
	for script, want := range map[string]string{
		`trap 'exit 0' TERM; work & wait $!`:                       "line 1",
		`trap "echo bye; exit" INT SIGTERM; dump; upload`:          "line 1",
		"stop() { kill $!; exit 0; }\ntrap stop 15; work & wait":   "line 2",
		`trap 'kill $!' TERM; work & wait $!; echo done`:           "line 1",
		`trap 'exit 0' TERM; day=$$(date); work & wait`:            "line 1",
		`trap 'exit 143' TERM; work & wait $!`:                     "",
		`stop() { exit 1; }; ok() { exit 0; }; trap stop TERM; ok`: "",
		`trap 'kill $!' TERM; work & wait $!`:                      "",
		`trap 'kill $!' TERM; work & wait $!; exit $?`:             "",
		`trap 'rm -f lock' EXIT TERM; work`:                        "",
		`trap 'exit 0' INT; work`:                                  "",
		`trap '' TERM; work & wait; echo done`:                     "",
		`trap - TERM; work & wait; echo done`:                      "",
		`trap`:                                                     "",
	} {
		assert.Equal(t, want, TrapThatMaySucceed(&pod.Container{Command: []string{"sh", "-c", script}}), script)
	}
}
