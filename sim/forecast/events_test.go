package forecast_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim/forecast"
)

// These functions write YAML documents. Times are minutes after 10:00.

func minute(n int) string { return fmt.Sprintf(`"2026-03-02T10:%02d:00Z"`, n) }

func jobDoc(spec, status string) string {
	return fmt.Sprintf(`---
kind: Job
metadata: {name: j, uid: u, creationTimestamp: %s}
spec: {%s selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {restartPolicy: Never, containers: [{name: main, image: app}]}}}
status: {startTime: %[1]s, %[3]s}
`, minute(0), spec, status)
}

func podDoc(created int, phase, state, status string) string {
	finalizer := "batch.kubernetes.io/job-tracking"
	if phase == "Failed" {
		finalizer = ""
	}
	return fmt.Sprintf(`---
kind: Pod
metadata: {name: p, uid: pu, creationTimestamp: %s, labels: {a: b}, finalizers: [%s], ownerReferences: [{apiVersion: batch/v1, kind: Job, name: j, uid: u, controller: true}]}
spec: {nodeName: a, restartPolicy: Never, containers: [{name: main, image: app}]}
status: {phase: %s, containerStatuses: [{name: main, state: {%s}}], %s}
`, minute(created), finalizer, phase, state, status)
}

func coreEvent(object, reason, message string, first, last int) string {
	return fmt.Sprintf("---\napiVersion: v1\nkind: Event\ninvolvedObject: {%s}\nreason: %s\nmessage: %q\nfirstTimestamp: %s\nlastTimestamp: %s\neventTime: null\n",
		object, reason, message, minute(first), minute(last))
}

func newEvent(object, reason, message string, first, last int) string {
	return fmt.Sprintf("---\napiVersion: events.k8s.io/v1\nkind: Event\nregarding: {%s}\nreason: %s\nnote: %q\neventTime: %s\nseries: {count: 2, lastObservedTime: %s}\n",
		object, reason, message, minute(first), minute(last))
}

func TestEvents(t *testing.T) {
	const ofJob, ofPod = "kind: Job, name: j, uid: u", "kind: Pod, name: p, uid: pu"
	active, creating := jobDoc("", "active: 1"), podDoc(0, "Pending", "waiting: {reason: ContainerCreating}", "")
	running := podDoc(10, "Running", "running: {startedAt: "+minute(10)+"}", "")
	killed := "terminated: {exitCode: 137, reason: Error, startedAt: " + minute(1) + ", finishedAt: " + minute(5) + "}"
	const lost = "terminated: {exitCode: 137, reason: ContainerStatusUnknown}"
	failed := func(spec, reason string, pods int) string {
		return jobDoc(spec, fmt.Sprintf(`failed: %d, conditions: [{type: Failed, status: "True", reason: %s, lastTransitionTime: %s}]`, pods, reason, minute(10)))
	}
	deadline, noRetry := "activeDeadlineSeconds: 600,", failed("backoffLimit: 0,", "BackoffLimitExceeded", 1)
	for group, event := range map[string]func(object, reason, message string, first, last int) string{"core": coreEvent, "events.k8s.io": newEvent} {
		refused := event(ofJob, "FailedCreate", "Error creating: no quota", 0, 9)
		mount := event(ofPod, "FailedMount", "no secret", 0, 20)
		for name, test := range map[string]struct{ input, kind, want, not string }{
			"refused":        {jobDoc("", "") + refused, "FailedCreate", "For 30m, the API server has refused to create its pods: no quota.", "completes"},
			"refusal passed": {active + running + refused, "", "running since", "refused"},
			"earlier Job":    {jobDoc("", "") + event("kind: Job, name: j, uid: old", "FailedCreate", "no", 0, 9), "", "lacked a pod for 30m", "refused"},
			"partly refused": {jobDoc("parallelism: 2,", "active: 1") + running + event(ofJob, "FailedCreate", "(combined from similar events): Error creating: no quota", 0, 29),
				"FailedCreate", "For 20m, the API server has refused to create its pods: no quota.", "never ends"},
			"refused to the end": {failed(deadline, "DeadlineExceeded", 0) + refused, "FailedCreate", "For the last 10m, the API server refused", "Note"},
			"mount": {active + creating + mount + event(ofPod, "Scheduled", "", 0, 0) + event(ofPod, "FailedMount", "Unable to attach or mount volumes: timed out", 2, 29),
				"FailedMount", "Pending for 30m, and is waiting in ContainerCreating for a volume (FailedMount: no secret).\nIf nothing changes, the Job never ends.", "completes"},
			"mount passed": {active + creating + mount + event(ofPod, "Pulling", "", 21, 21), "", "Its last event is Pulling.", "secret"},
			"only events":  {active + event(ofJob, "SuccessfulCreate", "Created pod: p", 0, 0) + mount, "FailedMount", "Pod p, created 30m ago, is not in the input, but its events end with FailedMount: no secret", "completes"},
			"cannot stop": {jobDoc("podReplacementPolicy: Failed,", "terminating: 1") + strings.Replace(running, "uid: pu,", "uid: pu, deletionTimestamp: "+minute(12)+",", 1) + event(ofPod, "FailedKillPod", "busy", 13, 29),
				"", "unusually long, unless the export is old. Its last event is FailedKillPod: busy.", "Note"},
			"attach passed": {active + creating + event(ofPod, "FailedAttachVolume", "busy", 0, 3) + event(ofPod, "SuccessfulAttachVolume", "", 4, 4), "", "unusually long", "busy"},
			"sandbox":       {active + creating + mount + event(ofPod, "FailedCreatePodSandBox", "no IP", 21, 29), "FailedSandbox", "no IP", "completes"},
			"no events":     {active + creating, "", "export them with kubectl get jobs,pods,events", "next attempt"},
			"pull": {active + podDoc(0, "Pending", "waiting: {reason: ImagePullBackOff}", "") + event(ofPod, "Failed", `Failed to pull image "app": rpc error: denied`, 0, 9),
				"ImagePull", "(ImagePullBackOff: denied)", "completes"},
			"probe": {noRetry + podDoc(0, "Failed", killed, "") + event(ofPod, "Killing", "Container main failed liveness probe", 4, 4), "ProbeFailed", "failed its liveness probe", "Note"},
			"deleted pod": {failed(deadline, "DeadlineExceeded", 1) + event(ofJob, "SuccessfulCreate", "Created pod: p", 0, 0) + mount,
				"FailedMount", "Pod p is not in the input, but its events end with FailedMount: no secret", "without a pod"},
			"old eviction": {noRetry + podDoc(0, "Failed", killed, "reason: Evicted, message: 'The node was low on resource: memory.'"), "NodePressure", "low on resource", "storage"},
			"decided": {jobDoc("", `failed: 7, conditions: [{type: FailureTarget, status: "True", reason: BackoffLimitExceeded, lastTransitionTime: `+minute(10)+"}]") + refused,
				"", "should have ended 20m0s ago", "refused"},
			"lost container": {noRetry + strings.Replace(podDoc(0, "Failed", lost, "reason: Evicted, message: 'The node had condition: [DiskPressure].'"), "state:", "restartCount: 1, lastState: {"+lost+"}, state:", 1), "NodePressure", "evicted", "restarted"},
			"lost node": {active + podDoc(0, "Running", "running: {startedAt: "+minute(1)+"}", `conditions: [{type: Ready, status: "False"}, {type: ContainersReady, status: "True"}]`),
				"NodeLost", "node a is lost", "running since"},
			"no end time":     {jobDoc("", `conditions: [{type: Failed, status: "True"}]`), "", "finished at an unknown time: Failed.", "0s"},
			"without the Job": {podDoc(0, "Failed", killed, ""), "Exited", "Job j is not in the input", "gives up"},
		} {
			t.Run(group+"/"+name, func(t *testing.T) {
				f, err := forecast.Read(forecast.Options{Now: time.Date(2026, 3, 2, 10, 30, 0, 0, time.UTC)}, strings.NewReader(test.input))
				require.NoError(t, err)
				assert.Contains(t, f.String(), test.want)
				assert.NotContains(t, f.String(), test.not)
				assert.Equal(t, test.kind, causeIn(f).Kind, f)
			})
		}
	}
}

// causeIn returns the cause of the only Job, or the zero Cause.
func causeIn(f *forecast.Forecast) forecast.Cause {
	var c *forecast.Cause
	if len(f.Jobs) > 0 {
		c = f.Jobs[0].Cause
	} else {
		c = f.MissingJobs[0].Cause
	}
	if c == nil {
		return forecast.Cause{}
	}
	return *c
}
