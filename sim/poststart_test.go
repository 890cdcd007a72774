package sim_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

const (
	plainContainer  = `{name: main, image: "app:1"}`
	hookedContainer = `{name: hooked, image: "app:1", lifecycle: {postStart: {%s}}}`
	hookedSidecar   = `initContainers: [{name: proxy, image: "app:1", restartPolicy: Always, lifecycle: {postStart: {%s}}}]`
)

func scriptHook(script string) string { return `exec: {command: [sh, -c, "` + script + `"]}` }

func TestPostStartHooks(t *testing.T) {
	alone, first := "containers: ["+hookedContainer+"]", "containers: ["+hookedContainer+", "+plainContainer+"]"
	last := "containers: [" + plainContainer + ", " + hookedContainer + "]"
	minute := workload.Outcome{After: time.Minute}
	for name, test := range map[string]struct {
		spec, hook string
		work       workload.Outcome
		phase      pod.Phase
		ends       time.Duration // when the pod reaches the phase
	}{
		"a failure":                {spec: alone, hook: `exec: {command: ["false"]}`, work: minute, phase: pod.Failed},
		"a success":                {spec: alone, hook: `exec: {command: ["true"]}`, work: minute, phase: pod.Succeeded, ends: time.Minute},
		"an unknown program":       {spec: alone, hook: `exec: {command: [./warm-up]}`, work: minute, phase: pod.Succeeded, ends: time.Minute},
		"an HTTP request":          {spec: alone, hook: `httpGet: {port: 80}`, work: minute, phase: pod.Succeeded, ends: time.Minute},
		"a late failure":           {spec: alone, hook: scriptHook("sleep 20; exit 1"), work: minute, phase: pod.Failed, ends: 20 * time.Second},
		"a failure after the exit": {spec: alone, hook: scriptHook("sleep 90; exit 1"), work: minute, phase: pod.Succeeded, ends: time.Minute},
		"a hang":                   {spec: alone, hook: scriptHook("sleep infinity"), work: minute, phase: pod.Succeeded, ends: time.Minute},
		"a sleep beyond the exit": {
			spec: alone, hook: "sleep: {seconds: 20}", work: workload.Outcome{After: time.Second}, phase: pod.Succeeded, ends: 20 * time.Second,
		},
		"a failure, and SIGTERM is ignored": {
			spec: alone, hook: scriptHook("exit 1"), work: workload.Outcome{Hang: true, Term: &workload.Termination{Ignore: true}},
			phase: pod.Failed, ends: 30 * time.Second,
		},
		"a later container waits":     {spec: first, hook: "sleep: {seconds: 20}", work: minute, phase: pod.Succeeded, ends: 80 * time.Second},
		"an earlier one does not":     {spec: last, hook: "sleep: {seconds: 20}", work: minute, phase: pod.Succeeded, ends: time.Minute},
		"a later one outlives a kill": {spec: first, hook: scriptHook("exit 1"), work: minute, phase: pod.Failed, ends: time.Minute},
		"a sidecar delays the pod":    {spec: hookedSidecar, hook: scriptHook("sleep 20"), work: minute, phase: pod.Succeeded, ends: 80 * time.Second},
		"a one-line workload outlasts a sidecar's hook": {
			spec: hookedSidecar, hook: scriptHook("sleep 90"), work: minute, phase: pod.Succeeded, ends: 150 * time.Second,
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, sim.Config{Workload: test.work}, jobOfPods(t, "report", 1, fmt.Sprintf(test.spec, test.hook)))
			require.NoError(t, c.RunUntil(func(c *sim.Cluster) bool { return len(c.Pods("default")) > 0 && c.Pods("default")[0].IsTerminal() }))
			assert.Equal(t, test.phase, c.Pods("default")[0].Status.Phase)
			assert.Equal(t, test.ends, c.Elapsed())
		})
	}
}

func TestAFailedHookRestartsItsContainer(t *testing.T) {
	j := jobOfPods(t, "report", 1, fmt.Sprintf("containers: ["+hookedContainer+"]", scriptHook("exit 1")))
	r := resultOf(t, j.WithRestartPolicy(pod.RestartOnFailure).WithBackoffLimit(3), nil)
	assert.Equal(t, job.ReasonBackoffLimitExceeded, r.Reason)
	assert.Equal(t, []time.Duration{0, 10 * time.Second, 20 * time.Second}, r.Waits())
}

func TestHooksThatKeepAJobFromEnding(t *testing.T) {
	failing := fmt.Sprintf("containers: ["+hookedContainer+"]", scriptHook("exit 1"))
	crashes := workload.IfSidecar(workload.Outcome{After: time.Second, ExitCode: 1}, workload.Succeed())
	for name, test := range map[string]struct {
		job  *job.Job
		work workload.Workload
	}{
		"a sidecar's hook fails":          {job: jobOfPods(t, "a", 1, fmt.Sprintf(hookedSidecar, scriptHook("exit 1")))},
		"a sidecar's hook hangs":          {job: jobOfPods(t, "a", 1, fmt.Sprintf(hookedSidecar, scriptHook("sleep infinity")))},
		"a sidecar exits during its hook": {job: jobOfPods(t, "a", 1, fmt.Sprintf(hookedSidecar, "sleep: {seconds: 5}")), work: crashes},
	} {
		t.Run(name, func(t *testing.T) {
			assert.Equal(t, sim.JobRunning, resultOf(t, test.job, test.work).Status)
		})
	}

	// The container's own exit code would be ignored, but the hook stops the container first.
	ignoreOne := job.PodFailurePolicyRule{Action: job.ActionIgnore, OnExitCodes: &job.PodFailurePolicyOnExitCodes{Operator: "In", Values: []int32{1}}}
	j := jobOfPods(t, "a", 1, failing).WithPodFailurePolicy(ignoreOne)
	assert.Equal(t, job.Failed, resultOf(t, j, workload.Outcome{After: time.Minute, ExitCode: 1}).Status)
}

func TestWhatEndsTheWaitForAHook(t *testing.T) {
	start := func() (*sim.Cluster, string) {
		c := newCluster(t, sim.Config{Workload: workload.Hang()}, jobOfPods(t, "report", 1, fmt.Sprintf(hookedSidecar, scriptHook("sleep 100"))))
		require.NoError(t, c.RunFor(10*time.Second))
		return c, c.Pods("default")[0].Name
	}

	c, name := start()
	require.NoError(t, c.RestartKubelet(sim.DefaultNode))
	require.NoError(t, c.RunFor(time.Second))
	assert.Equal(t, pod.Running, c.Pod("default", name).Status.Phase, "a new kubelet does not know of the hook")

	c, name = start()
	require.NoError(t, c.DeletePod("default", name, nil))
	require.NoError(t, c.RunFor(80*time.Second))
	assert.NotNil(t, c.Pod("default", name), "a deletion does not interrupt the hook")
	require.NoError(t, c.RunFor(20*time.Second))
	assert.Nil(t, c.Pod("default", name))
}
