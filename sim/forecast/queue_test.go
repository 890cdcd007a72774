package forecast_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/sim/forecast"
)

const inQueue = "labels: {kueue.x-k8s.io/queue-name: team}"

func queuedJob(name, meta string) string {
	return testJob{name: name, meta: meta, spec: "suspend: true", status: condition("Suspended", "JobSuspended", 0)}.yaml()
}

func workloadEvent(name, reason, message string, seconds int) string {
	return strings.Replace(event("Workload/"+name, reason, message, seconds), "{kind:", "{apiVersion: kueue.x-k8s.io/v1beta2, namespace: default, kind:", 1)
}

func pendingWorkload(name, message string, seconds int) string {
	return workloadEvent(name, "Pending", message, seconds) + "type: Warning\n"
}

func TestReasonOfAQueuedJob(t *testing.T) {
	const name, shown, unknown = "job-j-3fa91", "in queue team.\nThe Workload job-j-3fa91 has the event Pending: no quota.", "No event in the input says why"
	queued, pending := queuedJob("j", inQueue), pendingWorkload(name, "no quota", 5)
	created := event("Job/j", "CreatedWorkload", "Created Workload: default/"+name, 0)
	ofJobSet := queuedJob("j", ownedBy("JobSet", "train"))
	for title, test := range map[string]struct{ input, want string }{
		"pending":              {queued + created + pending, shown},
		"creation has expired": {queued + pending, shown},
		"of a CronJob":         {queuedJob("j", fields(inQueue, ownedBy("CronJob", "c"))) + pending, shown},
		"quota reserved":       {queued + pending + workloadEvent(name, "QuotaReserved", "reserved", 6), unknown},
		"started":              {queued + pending + event("Job/j", "Started", "Admitted", 6), unknown},
		"evicted":              {queued + pending + workloadEvent(name, "EvictedDueToDeactivated", "deactivated", 6), "EvictedDueToDeactivated"},
		"preempted":            {queued + event("Job/j", "Stopped", "Preempted", 4) + pending, "event Stopped: Preempted.\nThe Workload"},
		"older Kueue":          {queued + workloadEvent(name, "Pending", "no quota", 5), shown},
		"another namespace":    {queued + strings.Replace(pending, "default", "other", 1), unknown},
		"another API group":    {queued + strings.Replace(pending, "kueue.x-k8s.io", "scheduling.k8s.io", 1), unknown},
		"earlier Job":          {queued + pendingWorkload(name, "no quota", -5), unknown},
		"earlier Workload":     {queued + created + pendingWorkload("job-j-00000", "no quota", 5), unknown},
		"longer name":          {queued + pendingWorkload("job-j-2-3fa91", "no quota", 5), unknown},
		"hand-made Workload":   {queued + pendingWorkload("job-j-large", "no quota", 5), unknown},
		"no queue":             {queuedJob("j", ""), "is suspended. It creates no pods until spec.suspend"},
		"queued JobSet":        {ofJobSet + pendingWorkload("jobset-train-b04d5", "no quota", 5), "waits for Kueue.\nThe Workload jobset-train-b04d5"},
		"suspended JobSet":     {ofJobSet, "until its JobSet train resumes it"},
		"MultiKueue":           {testJob{meta: inQueue, spec: "suspend: true, managedBy: kueue.x-k8s.io/multikueue"}.yaml() + pending, shown},
	} {
		assert.Contains(t, read(t, forecast.Options{Now: at(60)}, test.input).String(), test.want, title)
	}
}

func TestQueuedJobsShareAParagraphByReason(t *testing.T) {
	input := queuedJob("giant", inQueue) + pendingWorkload("job-giant-3fa91", "request (40Gi) > maximum capacity (4Gi)", 5)
	for n := range 200 {
		name := fmt.Sprint("j", n)
		input += queuedJob(name, inQueue) + pendingWorkload("job-"+name+"-3fa91", fmt.Sprintf("no unused memory in flavor f, %dMi more needed", n), 5)
	}
	f := read(t, forecast.Options{Now: at(60)}, input)
	assert.Equal(t, 2, paragraphsIn(f))
	assert.Contains(t, f.String(), "199 more Jobs")
}

func TestEvictedJobsShareAParagraphByReason(t *testing.T) {
	input := ""
	for name, reason := range map[string]string{"a": "1 more needed", "b": "1 more needed", "c": "over the maximum"} {
		workload := "job-" + name + "-3fa91"
		stopped := event("Job/"+name, "Stopped", "Exceeded the PodsReady timeout default/"+workload, 4)
		input += queuedJob(name, inQueue) + stopped + pendingWorkload(workload, reason, 5)
	}
	assert.Equal(t, 2, paragraphsIn(read(t, forecast.Options{Now: at(60)}, input)))
}

func TestTimeInAQueueIsNoRunTime(t *testing.T) {
	resumed := `{type: Suspended, status: "False", reason: JobResumed, message: Job resumed, lastTransitionTime: ` + stamp(480) + "}"
	admitted := testJob{name: "admitted", status: "conditions: [" + resumed + "]", pods: pods(runningPod(480))}.yaml()
	plain := testJob{name: "plain", created: 60, pods: pods(runningPod(60))}.yaml()
	assert.Contains(t, read(t, forecast.Options{Now: at(600)}, admitted+plain).String(), "plain (for 9m0s), admitted (for 2m0s)")

	earlier := testJob{succeeded: 1, status: strings.Replace(completeAt(540), "[", "["+resumed+", ", 1)}.runAt(0)
	current := testJob{pods: pods(runningPod(600))}.runAt(600)
	assert.Contains(t, read(t, forecast.Options{Now: at(610)}, earlier+current+plain).String(), "ends after about 1m0s")
}

func TestCronJobWhoseJobIsSuspended(t *testing.T) {
	const showWorkload = "kubectl describe workloads.kueue.x-k8s.io -l kueue.x-k8s.io/job-uid=uid-"
	cronJob := testCronJob{spec: "concurrencyPolicy: Forbid", status: activeRun(0)}.yaml()
	forecastOf := func(meta string, now int) forecast.CronJob {
		return read(t, forecast.Options{Now: at(now)}, cronJob+testJob{meta: meta, spec: "suspend: true"}.runAt(0)).CronJobs[0]
	}
	byHand, queued := forecastOf("", 5), forecastOf(inQueue, 5)
	assert.Contains(t, byHand.Explanation[0], "skips its run")
	assert.Contains(t, queued.Explanation[0], "if its current Job has finished by then")

	assert.Equal(t, showWorkload+runName(0)+" -n default", forecastOf(inQueue, 700).NextStep, "the CronJob is held back")
	assert.Equal(t, "kubectl describe job/"+runName(0)+" -n default", forecastOf("", 700).NextStep)
}

func TestUIDOfAQueuedJobInTheNextCommand(t *testing.T) {
	for uid, want := range map[string]string{
		`"a'; $(id) \e[2J"`: `kubectl describe workloads.kueue.x-k8s.io -l 'kueue.x-k8s.io/job-uid=a'\''; $(id) '\\'x1b[2J' -n default`,
		`""`:                "kubectl describe job/j -n default",
	} {
		input := strings.Replace(queuedJob("j", inQueue), "uid-j", uid, 1)
		assert.Equal(t, want, read(t, forecast.Options{Now: at(60)}, input).Jobs[0].NextStep)
	}
}

func TestOverdueWaitOfAQueuedJobSelectsTheNextCommand(t *testing.T) {
	input := testJob{meta: inQueue, spec: "suspend: true", pods: pods(failedPod(0, 5, 1).uncounted())}.yaml()
	assert.Contains(t, read(t, forecast.Options{Now: at(600)}, input).Jobs[0].NextStep, "kube-controller-manager")
}
