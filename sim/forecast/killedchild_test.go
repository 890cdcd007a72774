package forecast_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
)

func isOOMKilled(container string, start, end, code int) string {
	return strings.NewReplacer("Completed", "OOMKilled", "Error", "OOMKilled").Replace(hasExited(container, start, end, code))
}

func TestCompleteJobWhoseContainerLostAChild(t *testing.T) {
	const warning = "succeeded, although container main ran out of memory (OOMKilled, exit code 0, limit 1Gi)"
	killed := testJob{main: "resources: {limits: {memory: 1Gi}}", status: completeAt(21), pods: pods(testPod{phase: "Succeeded", containers: isOOMKilled("main", 0, 20, 0)})}
	healthy := testJob{status: completeAt(21), pods: pods(succeededPod(0, 20))}
	bySidecar := testJob{podSpec: withSidecar, status: completeAt(21), pods: pods(succeededPod(0, 20).withInit(isOOMKilled("proxy", 0, 20, 0)))}
	for name, c := range map[string]struct {
		input       string
		wantWarning bool
	}{
		"a Job":                  {killed.yaml(), true},
		"newer Jobs are healthy": {testCronJob{status: lastRun(1800)}.yaml() + killed.runAt(0) + completeRun(600) + completeRun(1200) + completeRun(1800), true},
		"a healthy Job":          {healthy.yaml(), false},
		"a sidecar":              {bySidecar.yaml(), false},
	} {
		t.Run(name, func(t *testing.T) {
			f := read(t, scenario{now: 1900}.options(t), c.input)
			assert.Equal(t, job.Complete, f.Jobs[0].Status)
			assert.Equal(t, c.wantWarning, strings.Contains(f.String(), "memory"), f.String())
			assert.Equal(t, c.wantWarning, strings.Contains(f.String(), warning))
			assert.Equal(t, c.wantWarning, strings.HasPrefix(f.Jobs[0].NextStep, "kubectl logs"))
		})
	}
}

func TestInitContainerThatLostAChild(t *testing.T) {
	halted := waitingPod(0, "PodInitializing").withInit(isOOMKilled("init", 2, 22, 0))
	after := func(p testPod) []testPod { return pods(p.withInit(isOOMKilled("init", 2, 22, 0))) }
	const stuck = "the kubelet starts no other container and leaves the pod Pending"
	for name, c := range map[string]struct {
		job        testJob
		do         string
		wantStuck  bool
		wantStatus job.ConditionType
		wantText   string
	}{
		"the pod stays Pending":    {job: testJob{pods: pods(halted)}, wantStuck: true, wantStatus: sim.JobRunning, wantText: "If nothing changes, the Job never ends"},
		"a deadline ends the Job":  {job: testJob{spec: "activeDeadlineSeconds: 900", pods: pods(halted)}, wantStuck: true, wantStatus: job.Failed, wantText: "DeadlineExceeded"},
		"a workload says it works": {job: testJob{pods: pods(halted)}, do: "succeed after 1m", wantStuck: true, wantStatus: job.Complete, wantText: "if that is fixed now"},
		"main has started":         {job: testJob{meta: runTime("20m"), pods: after(runningPod(23))}, wantStatus: job.Complete},
		"main waits for its image": {job: testJob{pods: after(waitingPod(0, "ImagePullBackOff"))}, wantStatus: sim.JobRunning, wantText: "ImagePullBackOff"},
		"OnFailure":                {job: testJob{onFailure: true, pods: pods(halted)}, wantStatus: job.Complete},
		"no OOM kill":              {job: testJob{pods: pods(waitingPod(0, "PodInitializing").withInit(hasExited("init", 2, 22, 0)))}, wantStatus: job.Complete},
		"exit code 137": {
			job:        testJob{spec: "backoffLimit: 0", pods: pods(testPod{phase: "Failed", containers: halted.containers, initContainers: isOOMKilled("init", 2, 22, 137)})},
			wantStatus: job.Failed, wantText: "failed: init container init ran out of memory",
		},
	} {
		t.Run(name, func(t *testing.T) {
			c.job.podSpec = withInit
			got := read(t, scenario{now: 600, do: c.do}.options(t), c.job.yaml()).Jobs[0]
			text := paragraph(got.Explanation, got.NextStep)
			assert.Equal(t, c.wantStuck, strings.Contains(text, stuck), text)
			assert.Equal(t, c.wantStatus, outcomeOf(got).Status, text)
			assert.Contains(t, text, c.wantText)
		})
	}
}
