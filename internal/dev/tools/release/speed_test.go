package release

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/require"
)

// BenchmarkCommands reports the processor time of commands at HEAD, as a multiple of their time in the last release.
func BenchmarkCommands(b *testing.B) {
	source := checkout(b)
	released, head := buildProgram(b, unpack(b, source, lastRelease)), buildProgram(b, unpack(b, source, "HEAD"))
	const spec = `{template: {spec: {restartPolicy: Never, containers: [{name: main, image: "app:1"}]}}}`
	const cronJob = `{apiVersion: batch/v1, kind: CronJob, metadata: {name: app%d}, spec: {schedule: %q, jobTemplate: {spec: %s}}}`
	const workload = "{apiVersion: jobsim.dev/v1alpha1, kind: Workload, rules: [{job: app%d-*, run: succeed after 10m}]}"
	files := fstest.MapFS{
		"job.yaml":      {Data: []byte("{apiVersion: batch/v1, kind: Job, metadata: {name: a}, spec: " + spec + "}")},
		"minutely.yaml": {Data: fmt.Appendf(nil, cronJob, 0, "* * * * *", spec)},
	}
	pinned := strings.Replace(spec, "restartPolicy:", "nodeName: storage-1, restartPolicy:", 1)
	files["yearly.yaml"] = &fstest.MapFile{Data: fmt.Appendf(nil, cronJob, 0, "0 0 1 1 *", pinned)}
	for i := range 1000 {
		files[fmt.Sprintf("apps/%d/job.yaml", i)] = &fstest.MapFile{Data: fmt.Appendf(nil, cronJob, i, "0 3 * * *", spec)}
		files[fmt.Sprintf("apps/%d/job.workload.yaml", i)] = &fstest.MapFile{Data: fmt.Appendf(nil, workload, i)}
	}
	files["chart.yaml"] = &fstest.MapFile{Data: jobsBesideOtherObjects(spec)}
	files["export.yaml"] = &fstest.MapFile{Data: healthyCronJobs(spec)}
	files["cluster.json"] = &fstest.MapFile{Data: largeExport()}
	withSidecar := strings.Replace(spec, "containers:", "initContainers: [{name: proxy, image: proxy, restartPolicy: Always}], containers:", 1)
	files["proxied.yaml"] = &fstest.MapFile{Data: []byte("{apiVersion: batch/v1, kind: Job, metadata: {name: a}, spec: " + withSidecar + "}")}
	files["outage.yaml"] = &fstest.MapFile{Data: []byte(`{apiVersion: jobsim.dev/v1alpha1, kind: Workload, rules: [{run: "fail after 5s until 3m, succeed after 40s"}]}`)}
	files["december.yaml"] = &fstest.MapFile{Data: besideAFrequentCronJob("0 5 1 12 *")}
	files["weekly.yaml"] = &fstest.MapFile{Data: besideAFrequentCronJob("0 4 * * 0")}
	b.Chdir(b.TempDir())
	require.NoError(b, os.CopyFS(".", files))
	for _, command := range []string{
		"lint -R apps",
		"lint chart.yaml",
		"whatif -R apps --fail-on critical,not-checked",
		"whatif yearly.yaml",
		"whatif december.yaml",
		"whatif weekly.yaml",
		"diagnose cluster.json --now 2026-06-01T10:00:30Z",
		"diagnose export.yaml --now 2026-06-01T10:00:30Z",
		"run job.yaml --set completions=100000 --set parallelism=1000 --show jobs",
		"sweep job.yaml --runs 5000 --set failure=0.5 --engine full",
		"sweep job.yaml --runs 1000000 --set failure=0.5",
		"sweep proxied.yaml --set completions=200 --set parallelism=20",
		"sweep job.yaml --runs 2 --set backoffLimit=2147483647 --do fail",
		"choose job.yaml --workload outage.yaml --want 0.999",
		"cron minutely.yaml",
	} {
		args := strings.Fields(command)
		b.Run(args[0], func(b *testing.B) {
			reportRatio(b, "head/released", append([]string{head}, args...), append([]string{released}, args...))
		})
	}
}

// reportRatio reports the processor time of one command line as a multiple of another's.
func reportRatio(b *testing.B, unit string, measured, base []string) {
	timeOf := func(line []string) float64 {
		cmd := exec.CommandContext(b.Context(), line[0], line[1:]...)
		output, err := cmd.CombinedOutput()
		require.NoError(b, err, "%s", output)
		return (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds()
	}
	var ofMeasured, ofBase float64
	for b.Loop() {
		ofBase += timeOf(base)
		ofMeasured += timeOf(measured) + timeOf(measured)
		ofBase += timeOf(base)
	}
	b.ReportMetric(ofMeasured/ofBase, unit)
	b.ReportMetric(ofMeasured/float64(2*b.N), "processor-s")
}

// BenchmarkSearches is like BenchmarkCommands, for searches of simtest.ExploreProgram.
func BenchmarkSearches(b *testing.B) {
	test, err := os.ReadFile(filepath.Join("testdata", "search.txt"))
	require.NoError(b, err)
	build := func(commit string) string {
		dir := filepath.Join(unpack(b, checkout(b), commit), "timed")
		require.NoError(b, os.CopyFS(dir, fstest.MapFS{"search_test.go": {Data: test}}))
		shell{dir: dir}.run(b, "go", "test", "-trimpath", "-c", "-o", "search.exe")
		return filepath.Join(dir, "search.exe")
	}
	released, head := build(lastRelease), build("HEAD")
	for name, want := range map[string]string{"passing": "PASS", "failing": "is lost"} {
		b.Run(name, func(b *testing.B) {
			used := map[string]time.Duration{}
			for b.Loop() {
				for _, program := range []string{released, head, head, released} {
					cmd := exec.CommandContext(b.Context(), program, "-test.run=/"+name)
					output, _ := cmd.CombinedOutput()
					require.Contains(b, string(output), want)
					used[program] += cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
				}
			}
			b.ReportMetric(float64(used[head])/float64(used[released]), "head/released")
		})
	}
}

// jobsBesideOtherObjects returns 1,000 hooks with the given spec, 500 Deployments and their 500 claims.
func jobsBesideOtherObjects(spec string) (text []byte) {
	const hook = "---\n{apiVersion: batch/v1, kind: Job, metadata: {name: job%d, annotations: {helm.sh/hook: pre-upgrade}}, spec: %s}\n"
	const app = `---
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data%d}, spec: {accessModes: [ReadWriteOnce]}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: app%[1]d}, spec: {template: {metadata: {labels: {app: app%[1]d}},
  spec: {volumes: [{name: data, persistentVolumeClaim: {claimName: data%[1]d}}]}}}}
`
	for i := range 1000 {
		text = fmt.Appendf(text, hook, i, spec)
	}
	for i := range 500 {
		text = fmt.Appendf(text, app, i)
	}
	return text
}

// healthyCronJobs returns an export of 300 minutely CronJobs with a time zone.
func healthyCronJobs(spec string) (text []byte) {
	const cronJob = `---
apiVersion: batch/v1
kind: CronJob
metadata: {name: app%d, namespace: default, uid: u%[1]d, creationTimestamp: "2026-01-01T00:00:00Z"}
spec: {schedule: "* * * * *", timeZone: Europe/Berlin, jobTemplate: {spec: %s}}
status: {lastScheduleTime: "2026-06-01T10:00:00Z", lastSuccessfulTime: "2026-06-01T10:00:10Z"}
`
	for i := range 300 {
		text = fmt.Appendf(text, cronJob, i, spec)
	}
	return text
}

// besideAFrequentCronJob returns a CronJob with the given schedule, one that runs every five minutes, and three nodes.
func besideAFrequentCronJob(schedule string) (text []byte) {
	const cronJob = `---
apiVersion: batch/v1
kind: CronJob
metadata: {name: %s, annotations: {jobsim.dev/run-time: %s}}
spec: {schedule: %q, concurrencyPolicy: Forbid, jobTemplate: {spec: {%s
  template: {spec: {restartPolicy: Never, containers: [{name: main, image: app, resources: {requests: {cpu: 500m}}}]}}}}}
`
	text = fmt.Appendf(text, cronJob, "report", "10m", schedule, "")
	text = fmt.Appendf(text, cronJob, "poll", "20s", "*/5 * * * *", "activeDeadlineSeconds: 200,")
	return append(text, "---\n{apiVersion: jobsim.dev/v1alpha1, kind: Cluster, nodes: [{name: a, cpu: 16}, {name: b, cpu: 16}, {name: c, cpu: 16}]}\n"...)
}

// largeExport returns a List of 3,000 complete Jobs and their pods, in JSON as kubectl prints it.
func largeExport() []byte {
	const podSpec = `{"restartPolicy": "Never", "containers": [{"name": "main", "image": "app:1", "command": ["/app"],
  "env": [{"name": "HOST", "valueFrom": {"secretKeyRef": {"name": "db", "key": "host"}}}], "resources": {"requests": {"cpu": "250m"}}}]}`
	const objects = `{"apiVersion": "batch/v1", "kind": "Job",
  "metadata": {"name": "app%d", "namespace": "default", "uid": "j%[1]d", "creationTimestamp": %[3]q},
  "spec": {"template": {"spec": %[2]s}},
  "status": {"succeeded": 1, "startTime": %[3]q, "completionTime": %[4]q, "conditions": [{"type": "Complete", "status": "True", "lastTransitionTime": %[4]q}]}},
{"apiVersion": "v1", "kind": "Pod",
  "metadata": {"name": "app%[1]d-abcde", "namespace": "default", "uid": "p%[1]d", "creationTimestamp": %[3]q,
    "ownerReferences": [{"apiVersion": "batch/v1", "kind": "Job", "name": "app%[1]d", "uid": "j%[1]d", "controller": true}]},
  "spec": %[2]s,
  "status": {"phase": "Succeeded", "containerStatuses": [{"name": "main", "state": {"terminated": {"exitCode": 0, "startedAt": %[3]q, "finishedAt": %[4]q}}}]}}`
	var items []string
	for i := range 3000 {
		items = append(items, fmt.Sprintf(objects, i, podSpec, "2026-06-01T09:00:00Z", "2026-06-01T09:10:00Z"))
	}
	var text bytes.Buffer
	_ = json.Indent(&text, []byte(`{"apiVersion": "v1", "kind": "List", "items": [`+strings.Join(items, ",")+"]}"), "", "    ") // diagnose reports invalid JSON
	return text.Bytes()
}

// buildProgram builds jobsim from the tree, and returns its path.
func buildProgram(b *testing.B, tree string) string {
	program := filepath.Join(b.TempDir(), "jobsim.exe")
	output, err := exec.CommandContext(b.Context(), "go", "-C", tree, "build", "-trimpath", "-o", program, "./examples/jobsim").CombinedOutput()
	require.NoError(b, err, "%s", output)
	return program
}
