package laws

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/dev/ordinary"
	"github.com/jobsim/jobsim/sim"
)

// isBystander reports whether c is an init container or a sidecar that no rule selects, and whose command does not fail.
func isBystander(c ordinary.Container) bool {
	return c.Kind != ordinary.Regular && c.Own == nil && c.Script != ordinary.FailingScript
}

// withAndWithoutBystanders returns the Job, and its twin without bystanders. Both lack the fields through which a bystander's few
// seconds, or a sidecar's exit code, change a verdict in a real cluster too.
func withAndWithoutBystanders(j ordinary.Job) (with, without ordinary.Job) {
	failOnTerm(&j)
	j.Deadline, j.PodDeadline, j.Parallelism = nil, nil, 1
	for _, rule := range j.Policy {
		if rule.OnExitCodes != nil {
			rule.OnExitCodes.ContainerName = new(ordinary.Main)
		}
	}
	without = j.Clone()
	without.Containers = slices.DeleteFunc(without.Containers, isBystander)
	return j, without
}

func TestAContainerThatTheWorkloadDoesNotSelectChangesNoVerdict(t *testing.T) {
	verdict := func(r sim.Result) string {
		if r.Status == sim.JobRunning {
			return string(r.Status)
		}
		return fmt.Sprint(r.Status, " ", r.Reason, " ", r.Succeeded)
	}
	for seed, j := range jobs(500) {
		if slices.ContainsFunc(j.Containers, isBystander) {
			with, without := withAndWithoutBystanders(j)
			require.Equal(t, verdict(runAlone(t, without, patience)), verdict(runAlone(t, with, patience)), "seed %d:\n%s", seed, with)
		}
	}
}

// oddsAndVerdict holds the parts of the commands' output that a few seconds do not change.
type oddsAndVerdict struct {
	Statuses []int
	Points   []struct{ Complete int } // sweep
	Reached  bool                     // choose
	Limit    int
	Pods     struct{ Most int } // bounds
	Jobs     []struct {         // whatif
		RunTime    struct{ Source string }
		Weaknesses []struct {
			Kind     string
			Critical bool
		}
	}
}

func TestAContainerThatTheWorkloadDoesNotSelectChangesNoCommandsAnswer(t *testing.T) {
	ask := func(j ordinary.Job) (got oddsAndVerdict) {
		for _, args := range [][]string{
			{"sweep", "--runs", "10", "--until", "6h"}, {"choose", "--want", "0.7", "--runs", "20", "--until", "6h"}, {"whatif", "--only", "hang"}, {"bounds"},
		} {
			if args[0] == "bounds" && j.RestartPolicy != "Never" { // it refuses a sidecar there
				continue
			}
			status, stdout, stderr := clitest.OnFile(t, j.String(), append(args, "-o", "json")...)
			got.Statuses = append(got.Statuses, status)
			if stdout != "" {
				require.NoError(t, json.Unmarshal([]byte(stdout), &got), stderr)
			}
		}
		return got
	}
	compared := 0
	for seed, j := range jobs(25) {
		j.Policy = nil // an endless Job would make the commands slow
		if slices.ContainsFunc(j.Containers, isBystander) {
			compared++
			with, without := withAndWithoutBystanders(j)
			require.Equal(t, ask(without), ask(with), "seed %d:\n%s", seed, with)
		}
	}
	assert.Greater(t, compared, 5)
}

func TestARuleForAnInitContainerWorksBeforeOrAfterAGeneralRule(t *testing.T) {
	isSelected := func(c ordinary.Container) bool { return c.Kind != ordinary.Regular && c.Own != nil }
	for seed, j := range jobs(300) {
		if slices.ContainsFunc(j.Containers, isSelected) {
			reordered := j
			reordered.IsGeneralFirst = !j.IsGeneralFirst
			require.Equal(t, figures(runAlone(t, j, time.Hour)), figures(runAlone(t, reordered, time.Hour)), "seed %d:\n%s", seed, j)
		}
	}
}
