package main

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
)

const (
	cronJobsPath = "/apis/batch/v1/namespaces/default/cronjobs"
	eventsPath   = "/api/v1/namespaces/default/events"
	podsPath     = "/api/v1/namespaces/default/pods"
	minutely     = "apiVersion: batch/v1\nkind: CronJob\nmetadata: {name: tick}\n" +
		"spec: {schedule: '* * * * *', jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [" + opaque + "]}}}}}"
)

func TestAdvanceByDays(t *testing.T) {
	assert.Equal(t, 48*time.Hour, serve(t).advance("for=2d"))
}

func TestPausedClock(t *testing.T) {
	p := serve(t, "--do", "fail after 2s x2, succeed after 1m")
	p.ok("POST "+jobsPath, jobManifest("ttlSecondsAfterFinished: 30,", opaque))
	assert.Contains(t, p.ok("GET "+podsPath, ""), `"phase":"Running"`, "work that takes no time is done at once")
	assert.Equal(t, 1500*time.Millisecond, p.advance("for=1.5s"))
	end := p.advance("until=done")
	r := p.result("pi")
	assert.Equal(t, job.Complete, r.Status)
	assert.Equal(t, r.Duration, end)
	assert.Equal(t, []time.Duration{10 * time.Second, 20 * time.Second}, r.Waits())
	assert.Equal(t, end, p.advance("until=done"))
	p.ok("GET "+jobsPath+"/pi", "")

	p.advance("for=30s")
	assert.NotContains(t, p.ok("GET "+jobsPath, ""), `"pi"`)
	assert.Equal(t, r, p.result("pi"), "the result outlives the Job")
	assert.Contains(t, p.ok("GET "+eventsPath, ""), "Job completed")
	p.advance("for=1h")
	assert.NotContains(t, p.ok("GET "+eventsPath, ""), "Job completed")
}

func TestUntilDone(t *testing.T) {
	const twoNodes = "nodes: [{name: east}, {name: west}]\n"
	p := serve(t)
	for name, test := range map[string]struct {
		do, spec, cluster string
		status            job.ConditionType
		pods              int
	}{
		"fails":         {do: "fail", status: job.Failed, pods: 7},
		"hangs":         {do: "hang", status: sim.JobRunning, pods: 1},
		"deadline":      {do: "hang", spec: "activeDeadlineSeconds: 7200,", status: job.Failed, pods: 1},
		"suspended":     {do: "succeed", spec: "suspend: true,", status: job.Suspended},
		"no image":      {do: "imageCannotBePulled", status: sim.JobRunning, pods: 1},
		"endless":       {do: "exit 1 after 1h", spec: ignoreOne, status: sim.JobRunning, pods: 1},
		"resumed later": {do: "succeed", spec: "suspend: true,", cluster: "steps: [{at: 1h, resume: job/pi}]", status: job.Complete, pods: 1},
		"lost node":     {do: "hang, succeed", cluster: twoNodes + "steps: [{at: 30m, loseNode: east}]", status: sim.JobRunning, pods: 2},
	} {
		t.Run(name, func(t *testing.T) {
			p.t = t
			for _, withCronJob := range []bool{false, true} {
				p.ok("POST /jobsim/reset", clusterDocument(test.cluster))
				p.ok("PUT /jobsim/workload", workloadDocument("{job: pi, run: '"+test.do+"'}, {run: succeed after 90s}"))
				p.ok("POST "+jobsPath, jobManifest(test.spec, opaque))
				if withCronJob {
					p.ok("POST "+cronJobsPath, minutely)
				}
				assert.Less(t, p.advance("until=done"), 3*time.Hour)
				r := p.result("pi")
				assert.Equal(t, test.status, r.Status, "with a CronJob: %t", withCronJob)
				assert.Equal(t, test.pods, r.Pods, "with a CronJob: %t", withCronJob)
			}
		})
	}
}

func TestUntilDoneDoesNotWaitForAPodWithoutAJob(t *testing.T) {
	p := serve(t, "--do", "succeed after 1m")
	p.ok("POST "+podsPath, "{apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {restartPolicy: Never, containers: ["+opaque+"]}}")
	assert.Zero(t, p.advance("until=done"))
}

const ignoreOne = "podFailurePolicy: {rules: [{action: Ignore, onExitCodes: {operator: In, values: [1]}}]},"

// A pod that started before the workload was replaced can still complete its Job, even if all later pods fail.
func TestRunningPodOutlivesItsWorkload(t *testing.T) {
	p := serve(t, "--do", "exit 1, succeed after 1h")
	p.ok("POST "+jobsPath, jobManifest(ignoreOne, opaque))
	p.advance("for=1m")
	p.ok("PUT /jobsim/workload", "exit 1")
	p.advance("until=done")
	assert.Equal(t, job.Complete, p.result("pi").Status)
}

func TestNewWorkloadAppliesToLaterRuns(t *testing.T) {
	for do, want := range map[string]job.ConditionType{"imageCannotBePulled": job.Complete, "hang": sim.JobRunning} {
		p := serve(t, "--do", do)
		p.ok("POST "+jobsPath, jobManifest("", opaque))
		p.advance("until=done")
		p.ok("PUT /jobsim/workload", "succeed\n")
		p.advance("until=done")
		assert.Equal(t, want, p.result("pi").Status, do)
	}
}

func TestReset(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("crd.yaml", []byte(reportCRD), 0o600))
	p := serve(t, "--crds", "crd.yaml", "--do", "fail")
	require.NoError(t, os.Remove("crd.yaml"))
	p.ok("PUT /jobsim/workload", "succeed")
	p.ok("POST "+reportsPath, report)
	p.ok("POST "+cronJobsPath, minutely)
	watch, err := p.open(t.Context(), "GET "+reportsPath+"?watch=true", "")
	require.NoError(t, err)
	defer watch.Body.Close()
	advanced := make(chan int)
	go func() {
		code, _ := p.send(t.Context(), "POST /jobsim/advance?for=876000h", "")
		advanced <- code
	}()
	p.eventually(func() bool { return p.advance("for=0s") > 0 })

	assert.Contains(t, p.ok("POST /jobsim/reset", clusterDocument("start: 2030-01-01T00:00:00Z")), `{"time":"2030-01-01T00:00:00Z","elapsed":0}`)
	assert.Equal(t, http.StatusConflict, <-advanced)
	_, err = io.ReadAll(watch.Body)
	assert.NoError(t, err, "the watch ends cleanly")
	assert.NotContains(t, p.ok("GET "+cronJobsPath, ""), "tick")
	p.ok("POST "+reportsPath, report)
	p.ok("POST "+jobsPath, jobManifest("", opaque))
	p.advance("until=done")
	assert.Equal(t, job.Failed, p.result("pi").Status, "the flags apply again")
}

const (
	reportCRD = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: reports.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {plural: reports, kind: Report}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
`
	reportsPath = "/apis/example.com/v1/namespaces/default/reports"
	report      = "{apiVersion: example.com/v1, kind: Report, metadata: {name: sales}}"
)

func TestBadRequestsChangeNothing(t *testing.T) {
	p := serve(t, "--do", "fail")
	p.ok("POST "+jobsPath, jobManifest("", opaque))
	for _, test := range []struct {
		request, body string
		code          int
		want          string
	}{
		{"POST /jobsim", "", 404, "has advance, speed"},
		{"GET /jobsim/result/pi", "", 404, "result/NAMESPACE/JOB"},
		{"GET /jobsim/result/default/tau", "", 404, `"tau" not found`},
		{"GET /jobsim/reset", "", 405, "needs the method POST"},
		{"POST /jobsim/advance", "", 400, "needs either a duration"},
		{"POST /jobsim/advance", "for=1m", 400, "takes no body"},
		{"POST /jobsim/advance?for=1m&until=done", "", 400, "needs either"},
		{"POST /jobsim/advance?until=noon", "", 400, "?until=done"},
		{"POST /jobsim/advance?for=10", "", 400, "for=10: must be a duration"},
		{"POST /jobsim/advance?for=-1s", "", 400, "from 0 to"},
		{"POST /jobsim/advance?for=2000000h", "", 400, "from 0 to"},
		{"POST /jobsim/advance?wait=1s", "", 400, "needs either"},
		{"POST /jobsim/advance?for=1s&wait=1h", "", 400, "wait=1h: must be a real duration such as 500ms, from 0 to 1m0s"},
		{"POST /jobsim/advance?for=1s&wait=-1s", "", 400, "wait=-1s: must be"},
		{"POST /jobsim/advance?for=1s&for=2s", "", 400, "repeated"},
		{"POST /jobsim/speed", "", 400, "factor=: must be a number"},
		{"POST /jobsim/speed?factor=NaN", "", 400, "at most 100000"},
		{"PUT /jobsim/workload", "", 400, `an entry or its outcome is missing; a valid line`},
		{"PUT /jobsim/workload", "explode", 400, "explode"},
		{"PUT /jobsim/workload", workloadDocument("{runn: fail}"), 400, `body:3: Workload: rules[0].runn`},
		{"PUT /jobsim/workload", strings.Repeat(" ", 2<<20), 413, "limit is 1048576"},
		{"POST /jobsim/step", "{loseNode: east}", 400, `no such node: supported values: "node-1"`},
		{"POST /jobsim/step", "{delete: job/tau}", 400, "there is no job/tau"},
		{"POST /jobsim/step", "{patch: job/pi, with: {spec: {completions: 9}}}", 400, "immutable"},
		{"POST /jobsim/reset?sed=1", "", 400, `parameter "sed"`},
		{"POST /jobsim/reset?seed=x", "", 400, "seed=x: must be a whole number"},
		{"POST /jobsim/reset", clusterDocument("nodez: []"), 400, `unknown field "nodez"`},
	} {
		code, answer := p.send(t.Context(), test.request, test.body)
		var status metav1.Status
		require.NoError(t, json.Unmarshal([]byte(answer), &status), answer)
		assert.Equal(t, test.code, code, test.request)
		assert.Equal(t, "Status", status.Kind, test.request)
		assert.Contains(t, status.Message, test.want, test.request)
	}
	assert.Zero(t, p.advance("for=0s"))
	p.advance("until=done")
	assert.Equal(t, 7, p.result("pi").Failed)
}

func TestControlNeedsTheToken(t *testing.T) {
	p := serve(t)
	r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, p.url+"/jobsim/advance?for=1h", nil)
	require.NoError(t, err)
	r.Header.Set("Authorization", "Bearer wrong")
	response, err := p.client.Do(r)
	require.NoError(t, err)
	defer response.Body.Close()
	assert.Equal(t, http.StatusUnauthorized, response.StatusCode)
	assert.Zero(t, p.advance("for=0s"))
}

func TestFailedStepIsReported(t *testing.T) {
	p := serve(t)
	p.ok("POST /jobsim/reset", clusterDocument("steps: [{at: 1m, delete: job/pi}]"))
	code, answer := p.send(t.Context(), "POST /jobsim/advance?for=1h", "")
	assert.Equal(t, http.StatusInternalServerError, code)
	assert.Contains(t, answer, "the step at 1m0s has failed: body:3: ")
	assert.Contains(t, p.stderr(), "Warning: the step at 1m0s has failed")
	assert.Equal(t, 61*time.Minute, p.advance("for=1h"))
}

func TestFailedSimulation(t *testing.T) {
	skipUnlessSlow(t)
	p := serve(t, "--do", "fail after 0s")
	stall := func() {
		p.ok("POST /jobsim/reset", clusterDocument("jobController: {podFailureBackOff: {initial: 0s, max: 0s}, syncJobBatchPeriod: 0s}"))
		p.ok("POST "+jobsPath, jobManifest("backoffLimit: 1000000,", opaque))
		code, answer := p.send(t.Context(), "POST /jobsim/advance?for=1h", "")
		require.Equal(t, http.StatusInternalServerError, code, answer)
		assert.Contains(t, answer, "time does not advance")
	}
	stall()
	stall() // a reset recovers from the failure
	p.send(t.Context(), "POST /jobsim/speed?factor=1", "")
	assert.Equal(t, 1, p.wait())
	assert.Contains(t, p.stderr(), "jobsim-apiserver: the simulation has stopped: ")
}

func TestAdvanceEndsWithItsClient(t *testing.T) {
	p := serve(t)
	p.ok("POST "+cronJobsPath, minutely)
	ctx, cancel := context.WithCancel(t.Context())
	go p.send(ctx, "POST /jobsim/advance?for=876000h", "")
	p.eventually(func() bool { return p.advance("for=0s") > 0 })
	cancel()
	p.eventually(func() bool {
		before := p.advance("for=0s")
		time.Sleep(5 * sliceTime)
		return p.advance("for=0s") == before
	})
}

func TestSpeed(t *testing.T) {
	k, err := kube.New(sim.Config{}) // a cluster that is created in the bubble follows the bubble's time
	require.NoError(t, err)
	synctest.Test(t, func(t *testing.T) {
		ctx, d := t.Context(), newDriver(60, t.Output())
		d.cluster = k
		var ran time.Time
		require.NoError(t, k.Do(func(c *sim.Cluster) error {
			c.At(30*time.Minute, func(*sim.Cluster) error { ran = time.Now(); return nil })
			return nil
		}))
		go func() { assert.NoError(t, d.follow(ctx)) }()
		afterAMinute := func() (now time.Duration) {
			time.Sleep(time.Minute)
			d.settle(ctx)
			d.withLock(ctx, func() { now = d.now })
			return now
		}
		assert.Equal(t, time.Hour, afterAMinute())
		assert.Equal(t, 30*time.Second, time.Since(ran), "a task runs on time without a request")
		d.setSpeed(ctx, 0)
		assert.Equal(t, time.Hour, afterAMinute())
		d.setSpeed(ctx, 2)
		_, err = d.advance(ctx, func(*sim.Cluster) time.Duration { return 2 * time.Hour }, nil)
		require.NoError(t, err)
		assert.Equal(t, 2*time.Hour+2*time.Minute, afterAMinute())
	})
}
