package forecast_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/forecast"
)

// This file tests a pull that fails, or a Secret that is gone, before a restart. The container's status then mostly shows CrashLoopBackOff.

func TestFailedPullBeforeARestart(t *testing.T) {
	base := job.New("j", "app:1").WithRestartPolicy(pod.RestartOnFailure)
	for role, j := range map[string]*job.Job{
		"regular container": base.WithContainer("etl", "example.com/etl"),
		"init container":    base.WithInitContainer("etl", "example.com/etl"),
		"sidecar":           base.WithSidecar("etl", "example.com/etl"),
	} {
		t.Run(role, func(t *testing.T) {
			c := runUntil(t, j, map[string]string{"etl": "exit 3 after 40s, imageCannotBePulled", "j": "hang"}, time.Minute)
			for c.Elapsed() < 7*time.Minute {
				f := forecastOfCluster(t, c)
				assert.Contains(t, f.String(), "waiting for image example.com/etl, which could not be pulled", c.Elapsed())
				assert.Regexp(t, "It needs the image again, because .* etl exited with code 3", f.String())
				assert.Equal(t, []string{"ImagePull", string(sim.JobRunning)}, []string{causeIn(f).Kind, string(f.Jobs[0].Status)}, f)
				require.NoError(t, c.RunFor(37*time.Second))
			}
		})
	}
}

func TestCrashIsNotBlamedOnAPull(t *testing.T) {
	crashing := testPod{phase: "Running", containers: isCrashLooping("main", 1, 50, 60)}.withContainer(isRunning("second", 70))
	input := testJob{onFailure: true, second: secondContainer, pods: pods(crashing)}.yaml()
	pullFailed := func(container string, seconds int) string {
		return event("Pod/j-1/"+container, "Failed", `Failed to pull image "app": not found`, seconds)
	}
	for name, test := range map[string]struct{ events, want string }{
		"no events":                 {"", "Exited"},
		"it has run since the pull": {pullFailed("main", 20), "Exited"},
		"another container's pull":  {pullFailed("second", 62), "Exited"},
		"its own pull":              {pullFailed("main", 62), "ImagePull"},
	} {
		f := read(t, forecast.Options{Now: at(75)}, input+test.events)
		assert.Equal(t, test.want, causeIn(f).Kind, name)
		assert.Equal(t, test.want == "Exited", strings.Contains(f.String(), "CrashLoopBackOff"), name)
	}
}

func TestLostSecretBeforeARestart(t *testing.T) {
	crashing := testPod{phase: "Running", containers: isCrashLooping("main", 1, 50, 60)}.withContainer(isRunning("second", 70))
	input := testJob{onFailure: true, second: secondContainer, pods: pods(crashing)}.yaml()
	for name, test := range map[string]struct {
		events      string
		cannotStart bool
	}{
		"its Secret":          {event("Pod/j-1/main", "Failed", noSecret, 62), true},
		"its key":             {event("Pod/j-1/main", "Failed", "Error: couldn't find key a in ConfigMap default/b", 62), true},
		"after a failed pull": {event("Pod/j-1/main", "Failed", `Failed to pull image "app": not found`, 62) + event("Pod/j-1/main", "Failed", noSecret, 70), true},
		"it has run since":    {event("Pod/j-1/main", "Failed", noSecret, 20), false},
		"another container's": {event("Pod/j-1/second", "Failed", noSecret, 62), false},
	} {
		f := read(t, forecast.Options{Now: at(75)}, input+test.events)
		assert.Equal(t, test.cannotStart, strings.Contains(f.String(), "CreateContainerConfigError"), "%s: %s", name, f)
		assert.Equal(t, test.cannotStart, strings.Contains(f.String(), "the Job never ends"), "%s: %s", name, f)
	}
}

func TestFailedPullAfterARunWithoutAnEnd(t *testing.T) {
	status := "{name: main, restartCount: 1, state: {waiting: {reason: ErrImagePull}}, lastState: {running: {startedAt: " + stamp(5) + "}}}"
	input := testJob{onFailure: true, pods: pods(testPod{phase: "Running", containers: status})}.yaml()
	text := read(t, forecast.Options{Now: at(75)}, input).String()
	assert.Contains(t, text, "could not be pulled")
	assert.NotContains(t, text, "exited")
}
