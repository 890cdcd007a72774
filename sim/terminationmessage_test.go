package sim_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestTerminationMessageFallsBackToLogs(t *testing.T) {
	const fallback = "FallbackToLogsOnError"
	log := []string{"no such bucket"}
	for _, tc := range []struct {
		policy  string
		outcome workload.Outcome
		want    string
	}{
		{fallback, workload.Outcome{ExitCode: 1, Log: log}, "no such bucket\n"},
		{fallback, workload.Outcome{ExitCode: 1, Log: slices.Repeat([]string{"a"}, 100)}, strings.Repeat("a\n", 80)},
		{fallback, workload.Outcome{ExitCode: 1, Log: []string{"b" + strings.Repeat("a", 2047)}}, strings.Repeat("a", 2047) + "\n"},
		{fallback, workload.Outcome{ExitCode: 1, Log: log, Message: "own"}, "own"},
		{fallback, workload.Outcome{Log: log}, ""},
		{"File", workload.Outcome{ExitCode: 1, Log: log}, ""},
	} {
		c := onEast(t, tc.outcome, func(p *pod.Pod) {
			p.Spec.Containers[0].Extra = &pod.ExtraContainer{TerminationMessagePolicy: tc.policy}
		})
		assert.Equal(t, tc.want, c.Pod("default", "a").Status.ContainerStatuses[0].State.Terminated.Message)
	}
}
