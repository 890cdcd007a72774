package forecast_test

import (
	"cmp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/sim/forecast"
)

// This file tests when the earlier runs of a CronJob count toward the wait of its newest Job.

const noSecret = `Error: secret "db" not found`

// These functions return events of the run that was scheduled at the given time, or of its first pod.

func runEvent(scheduled int, reason, message string, seconds int) string {
	return event("Job/"+runName(scheduled), reason, message, seconds)
}

func runPodEvent(scheduled int, reason, message string, seconds int) string {
	return event("Pod/"+runName(scheduled)+"-1/main", reason, message, seconds)
}

func runPodCreated(scheduled, seconds int) string {
	return podCreated(runName(scheduled), runName(scheduled)+"-1", seconds)
}

// These functions return the events of a run that was created on time, and was blocked at once.

func runWithoutNode(scheduled int) string {
	return runPodCreated(scheduled, scheduled) + event("Pod/"+runName(scheduled)+"-1", "FailedScheduling", noCPU, scheduled)
}

func runWithoutSecret(scheduled int) string {
	return runPodCreated(scheduled, scheduled) + runPodEvent(scheduled, "Failed", noSecret, scheduled)
}

func refusedRun(scheduled int) string {
	return runEvent(scheduled, "FailedCreate", `Error creating: serviceaccount "app" not found`, scheduled)
}

// eachMinute returns the events of a run for each minute from first to last.
func eachMinute(first, last int, eventsOf func(scheduled int) string) (events string) {
	for scheduled := first; scheduled <= last; scheduled += 60 {
		events += eventsOf(scheduled)
	}
	return events
}

func TestEarlierRunsCountTowardAWait(t *testing.T) {
	// The newest run is from 10:00:00.
	secretPod := blockedPod("CreateContainerConfigError", noSecret)
	lacksNode := testJob{pods: pods(rejectedPod(noCPU))}.runAt(0) + runWithoutNode(0)
	lacksSecret := testJob{pods: pods(secretPod)}.runAt(0) + runWithoutSecret(0)
	isRefused := testJob{}.runAt(0) + refusedRun(0)
	announced := func(scheduled int) string {
		return event("Pod/"+runName(scheduled)+"-1", "TriggeredScaleUp", newNode, scheduled)
	}
	deniedNode := func(scheduled int) string {
		return event("Pod/"+runName(scheduled)+"-1", "NotTriggerScaleUp", poolIsFull, scheduled+10)
	}
	completed := func(scheduled int) string { return runEvent(scheduled, "Completed", "Job completed", scheduled+50) }
	started := func(scheduled, seconds int) string {
		return runPodEvent(scheduled, "Created", "", seconds) + runPodEvent(scheduled, "Started", "", seconds)
	}
	longWithoutNode, longWithoutSecret := eachMinute(-1140, -60, runWithoutNode), eachMinute(-600, -60, runWithoutSecret)

	for name, test := range map[string]struct {
		cronJob testCronJob // minutely and an hour old, unless it says otherwise
		input   string
		now     int
		mayPass bool
	}{
		"almost five minutes": {input: lacksSecret + eachMinute(-240, -60, runWithoutSecret), now: 59, mayPass: true},
		"five minutes":        {input: lacksSecret + eachMinute(-240, -60, runWithoutSecret), now: 60},
		"refused pods":        {input: isRefused + eachMinute(-300, -60, refusedRun)},
		"the first run":       {input: lacksSecret, now: 299, mayPass: true},
		"an interval":         {cronJob: testCronJob{schedule: "@every 7m"}, input: lacksSecret + runWithoutSecret(-420)},
		"the pods' own deadline": {input: lacksSecret + eachMinute(-300, -60, func(scheduled int) string {
			return runWithoutSecret(scheduled) + runPodEvent(scheduled, "DeadlineExceeded", "Pod was active too long", scheduled+30)
		})},

		"runs 19 minutes apart":     {cronJob: testCronJob{schedule: "0,41 * * * *"}, input: lacksSecret + runWithoutSecret(-1140)},
		"runs 20 minutes apart":     {cronJob: testCronJob{schedule: "*/20 * * * *"}, input: lacksSecret + runWithoutSecret(-1200), mayPass: true},
		"no runs for four minutes":  {input: lacksSecret + runWithoutSecret(-300)},
		"no runs for five minutes":  {input: lacksSecret + runWithoutSecret(-360), mayPass: true},
		"a pause before a few runs": {input: lacksSecret + runWithoutSecret(-480) + eachMinute(-120, -60, runWithoutSecret), mayPass: true},
		"a run held back the others": {
			input: lacksSecret + runWithoutSecret(-420) + runEvent(-420, "DeadlineExceeded", "Job was active too long", -1),
		},
		"a run is still blocked": {input: lacksSecret + runWithoutSecret(-420) + runPodEvent(-420, "Failed", noSecret, -1)},
		"a run was delayed":      {input: lacksSecret + runPodCreated(-300, -120) + runPodEvent(-300, "Failed", noSecret, -120), now: 170, mayPass: true},
		"this run was delayed": {
			input: strings.ReplaceAll(testJob{pods: pods(secretPod)}.runAt(0), runName(0), runName(-180)) + runPodCreated(-180, 0) + runPodEvent(-180, "Failed", noSecret, 0),
			now:   299, mayPass: true,
		},
		"created again":  {cronJob: testCronJob{age: 1}, input: lacksSecret + longWithoutSecret, mayPass: true},
		"a similar name": {input: lacksSecret + strings.ReplaceAll(longWithoutSecret, "c-", "c-1-"), mayPass: true},

		"another kind of obstacle": {input: lacksSecret + longWithoutNode, mayPass: true},
		"refusals, then no Secret": {input: lacksSecret + eachMinute(-600, -60, refusedRun), mayPass: true},
		"a run has just met it": {
			input:   lacksSecret + runWithoutNode(-360) + runPodEvent(-360, "Failed", noSecret, -1),
			mayPass: true,
		},
		"a run started":           {input: lacksSecret + longWithoutSecret + started(-120, -100), mayPass: true},
		"a run crashed":           {input: lacksSecret + longWithoutSecret + started(-60, -50) + started(-60, -30), mayPass: true},
		"a run lost it again":     {input: lacksSecret + longWithoutSecret + started(-120, -100) + runPodEvent(-120, "Failed", noSecret, -80), mayPass: true},
		"its start was dropped":   {input: lacksSecret + longWithoutSecret + completed(-120), mayPass: true},
		"a run's other pod ran":   {input: lacksSecret + longWithoutSecret + podCreated(runName(-120), "other", -120) + event("Pod/other/main", "Started", "", -110), mayPass: true},
		"a refused run got a pod": {input: isRefused + eachMinute(-600, -60, refusedRun) + runPodCreated(-120, -100), mayPass: true},
		"this run's first pod ran": {
			input: testJob{pods: pods(failedPod(0, 5, 1), secretPod)}.runAt(0) + runPodCreated(0, 0) + started(0, 0) + longWithoutSecret +
				podCreated(runName(0), runName(0)+"-2", 15) + event("Pod/"+runName(0)+"-2/main", "Failed", noSecret, 15),
			now: 20, mayPass: true,
		},
		"this run was queued again": {
			input: testJob{pods: pods(unschedulablePod(600))}.runAt(0) + podCreated(runName(0), "old", 0) + event("Pod/old", "FailedScheduling", noCPU, 0) +
				runEvent(0, "SuccessfulDelete", "Deleted pod: old", 75) + runPodCreated(0, 600) + runPodEvent(0, "FailedScheduling", noCPU, 600),
			now: 610, mayPass: true,
		},

		"a node for this run":           {input: lacksNode + longWithoutNode + announced(0), mayPass: true},
		"a node after refusals":         {input: lacksNode + longWithoutNode + eachMinute(-1140, -60, deniedNode) + announced(0), mayPass: true},
		"a node after a withdrawn one":  {input: lacksNode + longWithoutNode + announced(-960) + deniedNode(-960) + announced(0), mayPass: true},
		"a node for an earlier run":     {input: lacksNode + longWithoutNode + announced(-840), now: 59, mayPass: true},
		"an old pod waits for the node": {input: lacksNode + longWithoutNode + announced(-60), now: 600, mayPass: true},
		"that node never joins":         {input: lacksNode + longWithoutNode + announced(-840) + announced(0), now: 60},
		"that node is now refused":      {input: lacksNode + longWithoutNode + announced(-60) + event("Pod/"+runName(0)+"-1", "NotTriggerScaleUp", podIsTooLarge, 10), now: 20},
		"a node every seven minutes": {
			cronJob: testCronJob{schedule: "@every 7m"},
			input:   lacksNode + runWithoutNode(-1260) + announced(-1260) + runWithoutNode(-840) + announced(-840) + runWithoutNode(-420) + announced(-420),
			mayPass: true,
		},
		"each run gets a node first": {input: lacksSecret + longWithoutSecret + eachMinute(-600, 0, announced)},
	} {
		t.Run(name, func(t *testing.T) {
			c := test.cronJob
			c.schedule, c.age, c.status = cmp.Or(c.schedule, "* * * * *"), cmp.Or(c.age, 3600), activeRun(0)
			checkObstacle(t, forecast.Options{Now: at(test.now)}, c.yaml()+test.input, test.mayPass)
		})
	}
}

func TestRunsOfAnotherCronJobDoNotCountTowardAWait(t *testing.T) {
	cronJob := testCronJob{schedule: "* * * * *", age: 3600}.yaml()
	runs := testJob{pods: pods(rejectedPod(noCPU))}.runAt(0) + eachMinute(-600, 0, runWithoutNode)
	dependsOn := func(input string) string { return read(t, forecast.Options{Now: at(5)}, input).Jobs[0].DependsOn }

	assert.Empty(t, dependsOn(cronJob+runs))
	assert.Equal(t, "NewObstacle", dependsOn(strings.Replace(cronJob, "uid-c", "uid-new", 1)+runs))
	assert.Equal(t, "NewObstacle", dependsOn(runs))
}
