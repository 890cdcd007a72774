package whatif

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/workload"
)

// onSpotNodes is a Job that does not count disruptions as failures.
var onSpotNodes = edited(pay, func(j *job.Job) {
	j.Spec.PodFailurePolicy = &job.PodFailurePolicy{Rules: []job.PodFailurePolicyRule{{
		Action:          "Ignore",
		OnPodConditions: []job.PodFailurePolicyOnPodCondition{{Type: pod.DisruptionTarget, Status: "True"}},
	}}}
})

// following returns the input for a Job whose containers follow a one-line workload.
func following(t *testing.T, j *job.Job, line string) Input {
	t.Helper()
	work, err := workload.ParseRun(line)
	require.NoError(t, err)
	return doing(j, work)
}

func TestADelayIsMeasuredWithTheSameAnswerToSIGTERM(t *testing.T) {
	for name, c := range map[string]struct {
		line, failure, want string
	}{
		"a restart between preemptions": {"preempted after 1m x2, succeed after 2m", "restart", "completes on time"},
		"no room between preemptions":   {"preempted after 1m x2, succeed after 2m", "no-room", "completes 5m later"},
		"a restart between failures":    {"fail after 1m x2, succeed after 2m", "restart", "completes on time"},
		"no room between failures":      {"fail after 1m x2, succeed after 2m", "no-room", "completes 5m later"},
		// At worst, the pod is deleted after 1m29s, and is killed a second before its end. The back-off adds 10s.
		"a deletion": {"succeed after 2m", "delete", "completes 2m9s later"},
	} {
		t.Run(name, func(t *testing.T) {
			in := following(t, onSpotNodes, c.line)
			r := explored(t, in, c.failure)
			f := r.Failure(c.failure)
			assert.Equal(t, c.want, f.Summary)
			for _, found := range r.Cases[1:] {
				clusters := 0
				replay, err := in.Explore(t.Context(), explore.Search{Case: found.Case}, func(*sim.Cluster) { clusters++ })
				require.NoError(t, err)
				assert.Equal(t, found.Summary, replay.Cases[0].Summary, found.Case)
				assert.Equal(t, 1, clusters, "only the case itself is watched")
			}
		})
	}
}

// If the run that ignores SIGTERM fails, its end is no measure for a case that completes.
func TestADelayIsNotMeasuredAgainstAFailedRun(t *testing.T) {
	in := following(t, onSpotNodes.WithActiveDeadlineSeconds(200), "preempted after 1m, succeed after 2m")
	summaryOf := func(name string) string {
		r, err := in.Explore(t.Context(), explore.Search{Case: name}, nil)
		require.NoError(t, err)
		return r.Cases[0].Summary
	}
	require.Contains(t, summaryOf("ignore-sigterm"), "DeadlineExceeded")
	// A suspension restarts the deadline. The Job ends after 7m2s, and undisturbed after 3m11s.
	assert.Equal(t, "completes 3m51s later", summaryOf("suspend@1s+ignore-sigterm"))
}

// randomLine returns a one-line workload whose attempts end in different ways before one succeeds.
func randomLine(r *rand.Rand) string {
	var steps []string
	for range 1 + r.IntN(2) {
		end := pick(r, "preempted", "evicted", "drained", "deleted", "fail", "50% preempted after 20s else fail")
		steps = append(steps, fmt.Sprintf("%s after %ds", end, 1+r.IntN(90)))
	}
	return strings.Join(append(steps, pick(r, "succeed", "succeed after 30s", "succeed after 100s")), ", ")
}

func TestAFailureThatChangesNothingHasNoDelay(t *testing.T) {
	unchanged := map[bool]int{} // by whether containers ignore SIGTERM
	for seed := range slow.Sample(8, 60) {
		random := rand.New(rand.NewPCG(seed, 4))
		line := randomLine(random)
		in := following(t, pick(random, pay, onSpotNodes, pay.WithRestartPolicy(pod.RestartOnFailure)), line)
		runsOf := func(name string) []sim.ContainerRun {
			var cluster *sim.Cluster
			_, err := in.Explore(t.Context(), explore.Search{Case: name}, func(c *sim.Cluster) { cluster = c })
			require.NoError(t, err)
			return cluster.Result("", "pay").Runs
		}
		without := map[bool][]sim.ContainerRun{false: runsOf("none"), true: runsOf("ignore-sigterm")}
		for _, c := range explored(t, in, "restart", "pull").Cases[1:] {
			ignores := strings.Contains(c.Case, "ignore-sigterm")
			if assert.ObjectsAreEqual(without[ignores], runsOf(c.Case)) {
				unchanged[ignores]++
				assert.Zero(t, c.DelaySeconds, "seed %d, %q, case %s", seed, line, c.Case)
			}
		}
	}
	assert.Positive(t, unchanged[false])
	assert.Positive(t, unchanged[true])
}
