package forecast_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/sim/forecast"
)

func TestPodThatWasDeletedBeforeItStarted(t *testing.T) {
	const counted, failsAgain = "If it was deleted before it started, that counted as a failure.", "assumed to fail again"
	gone := func(name, reason, message string) string {
		return podCreated("j", name, 0) + event("Pod/"+name+"/main", reason, message, 1)
	}
	blocked := gone("old", "Failed", noSecret)
	started := event("Pod/old/main", "Created", "", 5) + event("Pod/old/main", "Started", "", 5)
	deleted := event("Job/j", "SuccessfulDelete", "Deleted pod: old", 600)
	retried := func(j testJob) string {
		j.pods = pods(waitingPod(610, "ContainerCreating"))
		return j.yaml() + podCreated("j", "j-1", 610)
	}
	oneFailure := retried(testJob{failed: 1})

	for name, test := range map[string]struct {
		input                        string
		saysCounted, assumesFailures bool
	}{
		"no Secret":      {input: oneFailure + blocked, saysCounted: true},
		"no node":        {input: oneFailure + gone("old", "FailedScheduling", noCPU), saysCounted: true},
		"no retry":       {input: testJob{spec: "backoffLimit: 0", failed: 1, status: failedAt(600)}.yaml() + blocked, saysCounted: true},
		"another ran":    {input: retried(testJob{failed: 2}) + gone("first", "Started", "") + blocked, saysCounted: true, assumesFailures: true},
		"a start error":  {input: oneFailure + gone("old", "Created", "") + event("Pod/old/main", "Failed", "Error: failed to create shim task", 2), assumesFailures: true},
		"mounted later":  {input: oneFailure + gone("old", "FailedMount", "no driver") + started, assumesFailures: true},
		"started later":  {input: oneFailure + blocked + started, assumesFailures: true},
		"its deadline":   {input: oneFailure + blocked + event("Pod/old", "DeadlineExceeded", "Pod was active too long", 600), assumesFailures: true},
		"no failure":     {input: retried(testJob{}) + blocked},
		"a suspension":   {input: testJob{spec: "suspend: true", failed: 1}.yaml() + blocked + deleted},
		"the deadline":   {input: testJob{spec: "activeDeadlineSeconds: 600", failed: 1, status: condition("Failed", "DeadlineExceeded", 600)}.yaml() + blocked},
		"dropped events": {input: testJob{spec: "backoffLimit: 0", failed: 1, status: failedAt(600)}.yaml() + blocked + repeatedEvent("Job/j", "Resumed", "", 0, 0, 25)},
		"still active":   {input: testJob{failed: 1, active: 1}.yaml() + blocked + podCreated("j", "new", 610), assumesFailures: true},
	} {
		t.Run(name, func(t *testing.T) {
			text := read(t, forecast.Options{Now: at(620)}, test.input).String()
			assert.Equal(t, test.saysCounted, strings.Contains(text, counted), text)
			assert.Equal(t, test.assumesFailures, strings.Contains(text, failsAgain), text)
		})
	}
}
