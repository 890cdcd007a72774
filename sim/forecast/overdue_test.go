package forecast_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim/forecast"
)

func TestPodThatOutlastsItsContainers(t *testing.T) {
	exited := testPod{phase: "Running", containers: hasExited("main", 0, 10, 0)}
	failed := testPod{phase: "Running", containers: hasExited("main", 0, 10, 1)}
	withProxy := func(status string) testJob {
		return testJob{podSpec: fields(withSidecar, "terminationGracePeriodSeconds: 3600"), pods: pods(exited.withInit(status))}
	}
	for name, c := range map[string]struct {
		job       testJob
		now       int
		isOverdue bool
	}{
		"seconds ago":                    {testJob{pods: pods(exited)}, 15, false},
		"five minutes ago":               {testJob{pods: pods(exited)}, 310, false},
		"longer ago":                     {testJob{pods: pods(exited)}, 311, true},
		"failed":                         {testJob{pods: pods(failed)}, 311, true},
		"another container runs":         {testJob{second: secondContainer, pods: pods(exited.withContainer(isRunning("second", 0)))}, 4000, false},
		"sidecar in its grace period":    {withProxy(isRunning("proxy", 0)), 3910, false},
		"sidecar after its grace period": {withProxy(isRunning("proxy", 0)), 3911, true},
		"sidecar has just exited":        {withProxy(hasExited("proxy", 0, 600, 0)), 610, false},
		"sidecar has exited long ago":    {withProxy(hasExited("proxy", 0, 600, 0)), 901, true},
	} {
		t.Run(name, func(t *testing.T) {
			input := c.job.yaml() + event("Pod/j-1", "FailedKillPod", "the network is busy", 12)
			f, err := forecast.Read(forecast.Options{Now: at(c.now)}, strings.NewReader(input))
			require.NoError(t, err)
			j := f.Jobs[0]
			assert.Equal(t, c.isOverdue, j.Overdue)
			if c.isOverdue {
				assert.Contains(t, strings.Join(j.Explanation, "\n"), "Its last event is FailedKillPod: the network is busy.")
				assert.Equal(t, "kubectl describe pod/j-1 -n default", j.NextStep)
			}
		})
	}
}

func TestNextStepIfNothingIsCreated(t *testing.T) {
	const controllerLog = "kubectl logs -l component=kube-controller-manager --tail=100 -n kube-system"
	for name, c := range map[string]struct {
		events       string
		live         *forecast.Live
		job, cronJob string
	}{
		"export without events": {"", nil, "kubectl describe job/j -n default", "kubectl describe cronjob/c -n default"},
		"export with events":    {event("Job/j", "Resumed", "Job resumed", 0), nil, controllerLog, controllerLog},
		"live cluster":          {"", &forecast.Live{}, controllerLog, controllerLog},
	} {
		t.Run(name, func(t *testing.T) {
			input := testJob{}.yaml() + testCronJob{}.yaml() + c.events
			f, err := forecast.Read(forecast.Options{Now: at(120), Live: c.live}, strings.NewReader(input))
			require.NoError(t, err)
			assert.Equal(t, c.job, f.Jobs[0].NextStep)
			assert.Equal(t, c.cronJob, f.CronJobs[0].NextStep)
		})
	}
}

func TestAdviceToExportEventsNeedsAnExportWithoutAny(t *testing.T) {
	const advice = "The input has no events to say why. You can export them with"
	textOf := func(input string) string { return read(t, forecast.Options{Now: at(600)}, input).String() }
	assert.Contains(t, textOf(testJob{}.yaml()), advice)

	text := textOf(testJob{}.yaml() + event("Pod/web-0", "Started", "Started container web", 5))
	assert.Contains(t, text, "The input has events, but none about this Job or its pods.")
	assert.NotContains(t, text, "export them")
}
