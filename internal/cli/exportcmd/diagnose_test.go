package exportcmd_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
	"github.com/jobsim/jobsim/sim/forecast"
)

func TestTimelineOfAFinishedJobNamesTheWayOut(t *testing.T) {
	_, saved, _ := clitest.RunProgram(t, []string{"-o", "json"}, clitest.GoodJob)
	status, stdout, stderr := clitest.OnFile(t, saved, "diagnose", "--timeline", "-")
	assert.Zero(t, status)
	assert.NotContains(t, stdout, "was seen")
	assert.Contains(t, stderr, "jobsim timeline")
}

func TestTimelineOfAMissingSecret(t *testing.T) {
	manifest := clitest.JobWith("", "volumes: [{name: tls, secret: {secretName: tls}}],",
		"envFrom: [{secretRef: {name: db}}], volumeMounts: [{name: tls, mountPath: /tls}],")
	for secret, want := range map[string]string{"tls": "ContainerCreating", "db": "secret &#34;db&#34; not found"} {
		clitest.InDirectory(t, manifest)
		_, saved, _ := clitest.Invoke("run", "in.yaml", "--missing", "secret/"+secret, "--until", "4m", "--", "get", "jobs,pods,events", "-o", "json")
		clitest.OnFile(t, saved, "diagnose", "--timeline", "t.svg")
		picture := clitest.ReadText(t, "t.svg")
		assert.Contains(t, picture, want)
		assert.NotContains(t, picture, "in the export")
	}
}

func TestForecast(t *testing.T) {
	const export = "../../../examples/exports/migrate.yaml"
	picture, work := filepath.Join(t.TempDir(), "t.svg"), filepath.Join(t.TempDir(), "w.yaml")
	require.NoError(t, os.WriteFile(work, []byte("apiVersion: jobsim.dev/v1alpha1\nkind: Workload\nrules:\n- run: fail x4, succeed\n"), 0o644))
	status, stdout, stderr := clitest.Invoke("forecast", export, "-o", "json", "--workload", work, "--timeline", picture)
	require.Zero(t, status, stderr)
	var f forecast.Forecast
	require.NoError(t, json.Unmarshal([]byte(stdout), &f))
	assert.True(t, f.NowInferred)
	assert.EqualValues(t, "Complete", f.Jobs[0].Status)
	assert.Equal(t, 2, f.Jobs[0].NewPods)
	assert.Contains(t, clitest.ReadText(t, picture), `<line class="m-now"`)

	_, stdout, _ = clitest.Invoke("forecast", export, "--timeline", "-")
	assert.Regexp(t, `(?m)^migrate-\w+ +█✗ +┊ +failed`, stdout, "a pod of the past")
	assert.Regexp(t, `(?m)^migrate-\w+ +┊ +█✗ +failed`, stdout, "a pod of the future")

	for want, args := range map[string][]string{
		"no FILE given":                {},
		"must be a time such as":       {export, "--now", "10:00"},
		"cannot be combined":           {export, "--do", "fail", "--workload", work},
		"already uses standard output": {export, "-o", "json", "--timeline", "-"},
		"use jobsim run":               {"../../../examples/manifests/flaky.yaml"},
	} {
		status, _, stderr := clitest.Invoke(append([]string{"forecast"}, args...)...)
		assert.Equal(t, cmdutil.ExitUsage, status)
		assert.Contains(t, stderr, want)
	}
}

const exportsDir = "testdata/exports/"

func TestExports(t *testing.T) {
	for _, test := range []struct {
		command, file string
		flags         []string
		want, not     []string
	}{
		{"diagnose", "finished", nil, []string{"Job j failed after 2m2s", "ran out of memory (OOMKilled", "backoffLimit of 0"}, []string{"nothing left", "Note"}},
		{"forecast", "failedcreate", []string{"--now", "2026-03-02T11:24:00Z"}, []string{"For 1h24m, the API server has refused", `serviceaccount "seeder" not found`, "never ends"}, []string{"due", "completes"}},
		{"forecast", "failedcreate", []string{"--do", "succeed after 1m"}, []string{"if that is fixed now, the Job completes"}, []string{"due"}},
		{"forecast", "doomed-indexes", nil, []string{"Indexes 0 and 2 failed for good, so the Job cannot complete"}, []string{"Job completes"}},
		{"forecast", "sidecar", []string{"--now", "2026-01-01T00:22:00Z"}, []string{"failed in 3 of the 5 runs"}, []string{"143", "proxy"}},
		{"forecast", "overran", []string{"--now", "2026-03-02T10:29:00Z", "--do", "succeed after 10m"}, []string{"(28m59s), longer than the workload's 10m", "completes"}, nil},
		{"forecast", "gates", []string{"--do", "succeed after 1m"}, []string{"example.com/x", "if the gate is removed now, the Job completes at 00:01:01"}, []string{"never"}},
		{"forecast", "gates", nil, []string{"example.com/x", "If nothing changes, the Job never ends"}, nil},
		{"forecast", "no-pods", nil, []string{"3 failed pods that the input does not have", "kubectl get jobs,pods,events"}, nil},
		{"timeline", "only-pod", nil, []string{"1 pod: 1 failed; not in the input: Job j"}, nil},
		{"timeline", "no-pods", nil, []string{"3 failed pods, which are not in the input"}, []string{"0 pods"}},
	} {
		status, stdout, stderr := clitest.Invoke(append([]string{test.command, exportsDir + test.file + ".yaml"}, test.flags...)...)
		require.Zero(t, status, stderr)
		stdout = strings.Join(strings.Fields(stdout), " ")
		for _, want := range test.want {
			assert.Contains(t, stdout, want, test.file)
		}
		for _, not := range test.not {
			assert.NotContains(t, stdout, not, test.file)
		}
	}
}

func TestForecastCauseAsJSON(t *testing.T) {
	_, stdout, _ := clitest.Invoke("forecast", exportsDir+"finished.yaml", "-o", "json")
	var f struct {
		Jobs []struct{ Cause json.RawMessage }
	}
	require.NoError(t, json.Unmarshal([]byte(stdout), &f))
	assert.JSONEq(t, `{"kind": "OOMKilled", "pod": "j-abcde", "container": "main", "exitCode": 137, "reason": "OOMKilled"}`, string(f.Jobs[0].Cause))
}

func TestDiagnoseAnEmptyNamespace(t *testing.T) {
	file := filepath.Join(t.TempDir(), "input")
	require.NoError(t, os.WriteFile(file, []byte("kind: List\nitems: []\n"), 0o644))
	status, stdout, stderr := clitest.Invoke("diagnose", file, "--all", "--timeline", "-")
	assert.Zero(t, status, stderr)
	assert.Contains(t, stdout, "no Jobs")
}

func TestNotAnExport(t *testing.T) {
	file := filepath.Join(t.TempDir(), "input")
	const job = `{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "j", "creationTimestamp": `
	for input, want := range map[string]string{
		clitest.ReadText(t, exportsDir+"describe.txt"):                   "this is the output of kubectl describe, which jobsim cannot read; run kubectl get ",
		"Name:   p\nNamespace:  default\nStatus:  Failed\n":              "kubectl describe",
		"Events:\n  Type  Reason  Age  From  Message\n  a: b: c\n":       "kubectl describe",
		clitest.ReadText(t, exportsDir+"pods.txt"):                       "this is a table, which jobsim cannot read; run kubectl get ",
		"$ kubectl get jobs -A\nNAMESPACE   NAME   STATUS\na   b   c\n":  "this is a table",
		"LAST SEEN   TYPE   REASON\n1m   Warning   Failed   Error: x: y": "this is a table",
		"j-abcde   0/1   Error   0   5m\n":                               "this is a table",
		`[{"kind": "Pod"}]`:                                              "this is a JSON array",
		"- kind: Pod\n":                                                  "this is an array",
		"job.batch/j\n":                                                  "line 1: must be",
		`{"items": 3}`:                                                   "items: must be an array, not a number",
		job + `"yesterday"}}`:                                            `invalid timestamp "yesterday"`,
		job + `3}}`:                                                      "invalid timestamp",
		job + `null}, "spec": {"containers": [{"command": "ls"}]}}`:      "spec.containers.command: must be an array, not a string",
	} {
		require.NoError(t, os.WriteFile(file, []byte(input), 0o644))
		for _, command := range []string{"forecast", "learn", "timeline"} {
			status, _, stderr := clitest.Invoke(command, file)
			assert.Equal(t, cmdutil.ExitUsage, status)
			assert.Contains(t, stderr, want, command)
			assert.NotRegexp(t, `Go (value|struct)|[uU]nmarshal`, stderr)
		}
	}
}

func TestForecastWithLargeLimit(t *testing.T) {
	status, stdout, stderr := clitest.Invoke("run", exportsDir+"large-limit.yaml", "--do", "fail after 1m", "--until", "90s", "--", "get", "jobs,pods", "-o", "yaml")
	require.Contains(t, stdout, "kind: List", "%d: %s", status, stderr)
	f, err := forecast.Read(forecast.Options{}, strings.NewReader(stdout))
	require.NoError(t, err)
	assert.Less(t, f.Jobs[0].NewPods, 1200)
	assert.Regexp(t, `still running at 20:32:00 .* where the simulation stops`, f.String())
}

// These exports come from real kubelets, and are cut down.
func TestPodsOfRealNodes(t *testing.T) {
	for _, test := range []struct{ command, file, want, not string }{
		{"timeline", "evicted-extra-run.yaml", "5 pods: 2 succeeded, 3 failed", "2 runs"},
		{"learn", "evicted-extra-run.yaml", "1 run (ContainerStatusUnknown)", "2 runs (ContainerStatusUnknown)"},
		{"timeline", "watch-lists.json", "3 pods: 3 failed", "not in the input"},
		{"learn", "watch-lists.json", "Learned from 3 pods", "Left out"},
		{"diagnose", "watch-lists.json", "3 pods failed", "does not have"},
	} {
		status, stdout, stderr := clitest.Invoke(test.command, exportsDir+test.file)
		require.Zero(t, status, stderr)
		assert.Contains(t, stdout, test.want)
		assert.NotContains(t, stdout, test.not)
	}
}

func TestDiagnoseNamesAJobCloseToItsDeadline(t *testing.T) {
	for deadline, isClose := range map[string]bool{"615": true, "700": false} {
		other := strings.Replace(clitest.PayJob(""), "name: pay", "name: other, annotations: {jobsim.dev/run-time: 10m}", 1)
		own := strings.Replace(clitest.PayJob("activeDeadlineSeconds: "+deadline+","), "name: pay", "name: pay, annotations: {jobsim.dev/run-time: 10m}", 1)
		_, export, _ := clitest.OnFile(t, own+"---\n"+other, "get", "jobs,pods,events", "--until", "5m", "-o", "json", "-f")
		_, out, stderr := clitest.OnFile(t, export, "diagnose")
		assert.Equal(t, isClose, strings.Contains(out, "close to its deadline"), out+stderr)
		assert.Equal(t, !isClose, strings.Contains(out, "2 Jobs are running"), out)
	}
}
