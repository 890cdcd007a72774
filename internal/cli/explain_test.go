package cli

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestRunNamesTheCause(t *testing.T) {
	for _, test := range []struct {
		file   string
		flags  []string
		status int
		want   string
	}{
		{"drained", []string{"--do", "succeed after 3m"}, exitFailed, "node a was drained, which evicted the pod"},
		{"proxy-keeps-running", nil, exitBound, "still running container istio-proxy, although container main exited with code 0.\nA pod ends only when all its containers have ended. If one is only a helper, make it a native sidecar"},
		{"quota-refuses", []string{"--do", "succeed"}, exitBound, "is forbidden: exceeded quota: q"},
		{"pileup", []string{"--do", "imageCannotBePulled"}, exitBound, "287 Jobs have not finished after 5m to 23h55m. For example, report-29453765:\n  Pod report-29453765-ps6c5 is waiting for image registry.example/app:1"},
	} {
		status, stdout, _ := invoke(append([]string{"run", "testdata/explain/" + test.file + ".yaml"}, test.flags...)...)
		assert.Equal(t, test.status, status, test.file)
		assert.Equal(t, 1, strings.Count(stdout, test.want), stdout)
		assert.Less(t, strings.Count(stdout, "\n"), 100, test.file)
	}
}

func TestTheDefaultDayIsNoErrorUnlessAJobIsStuck(t *testing.T) {
	const hourly = `{apiVersion: batch/v1, kind: CronJob, metadata: {name: a}, spec: {schedule: "0 * * * *",
  jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: app}]}}}}}}`
	const onePod = "\n---\n{apiVersion: jobsim.dev/v1alpha1, kind: Cluster, nodes: [{name: a, pods: 1}]}"
	for _, test := range []struct {
		name, manifest, do string
		status             int
	}{
		{"running", hourly, "succeed after 90m", exitComplete},
		{"queued", hourly + onePod, "succeed after 90m", exitComplete},
		{"hanging", hourly, "hang", exitBound},
	} {
		status, stdout, stderr := program(t, []string{"--do", test.do}, test.manifest)
		assert.Equal(t, test.status, status, "%s: %s", test.name, stderr)
		assert.Equal(t, test.status == exitBound, strings.Contains(stderr, "stuck"), stderr)
		assert.Regexp(t, `CronJob a created \d+ Jobs`, stdout)
	}
}

func TestJSONHasTheResults(t *testing.T) {
	_, stdout, _ := invoke("run", "testdata/explain/drained.yaml", "--do", "succeed after 3m", "-o", "json")
	var got struct{ Results json.RawMessage }
	require.NoError(t, json.Unmarshal([]byte(stdout), &got))
	assert.JSONEq(t, `[{
		"namespace": "default", "name": "sync", "status": "Failed", "reason": "BackoffLimitExceeded", "duration": 61,
		"pods": 1, "restarts": 0, "active": 0, "succeeded": 0, "failed": 1, "runsRecorded": true,
		"runs": [{"pod": "sync-8dj8v", "container": "main", "index": -1, "start": 0, "end": 60, "exited": true, "exitCode": 143, "reason": "Error", "wait": 0}],
		"explanation": [
			"Job sync failed after 1m1s: BackoffLimitExceeded.",
			"Pod sync-8dj8v failed: node a was drained, which evicted the pod.",
			"With 1 failed pod, the Job exceeded its backoffLimit of 0."
		]
	}]`, string(got.Results))
}
