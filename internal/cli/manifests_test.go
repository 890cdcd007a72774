package cli

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// Each case is a directory of testdata/manifests with files as people have them.
func TestRealManifests(t *testing.T) {
	const resume = "spec.suspend: true, so it creates no pods; add --set suspend=false"
	for _, c := range []struct {
		dir, args      string
		status         int
		stdout, stderr string
		warnings       int
	}{
		{"dir-with-kustomization", "lint -f app -R", 0, "", "2 files: app/kustomization.yaml, app/values.yaml; to include them, pipe the output of kubectl kustomize DIR", 1},
		{"dir-with-kustomization", "run app --do succeed", 0, "Complete", "app/values.yaml", 1},
		{"dir-with-kustomization", "lint app --fail-on-warning", 2, "", "error: --fail-on-warning: 1 warning", 1},
		{"dir-with-kustomization", "lint app/job.yaml --fail-on-warning", 0, "", "", 0},
		{"dir-with-kustomization", "run app/kustomization.yaml", 2, "", "kubectl kustomize DIR | jobsim run -f -", 0},
		{"dir-with-kustomization", "lint app/job.yaml app/values.yaml", 2, "Object 'Kind' is missing", "invalid input in 1 file: app/values.yaml", 0},
		{"dir-with-kustomization", "lint .", 2, "", "-R also reads subdirectories", 0},
		{"dir-same-name", "lint -f app", 0, "", "", 0},
		{"dir-same-name", "run -f app", 2, "", "already exists", 0},
		{"k8s-io-custom-resource", "run in.yaml --do succeed", 0, "Complete", "HTTPRoute web, VerticalPodAutoscaler web, VolumeSnapshot snap, Event e, PodSecurityPolicy old: not simulated; skipped", 1},
		{"exported-job", "run job.yaml --do succeed --fail-on-warning", 0, "Complete", "Note: job.yaml:1: Job report: exported from a cluster; runs as a new Job\n", 0},
		{"exported-job", "sweep job.yaml --do succeed --runs 2", 0, "100", "runs as a new Job", 0},
		{"exported-job", "bounds job.yaml --do succeed", 0, "Earliest end", "runs as a new Job", 0},
		{"exported-job", "lint job.yaml", 0, "", "", 0},
		{"timeline-yaml", "run all.yaml --do succeed", 0, "Complete", "runs as a new Job, without the ", 0},
		{"timeline-yaml", "timeline all.yaml", 0, "Job report", "", 0},
		{"timeline-yaml", "timeline podlist.json", 0, "report-", "", 0},
		{"command", "run job.yaml --show logs", 1, "start", "Note: following the command of container c of job bug: exit 42 after 30s\n", 0},
		{"command", "run job.yaml --do succeed", 0, "Complete", "", 0},
		{"command", "run job.yaml --strict", 2, "", "--strict", 0},
		{"command", "bounds job.yaml", 0, "lasts 30s and fails", "following the command", 0},
		{"command", "sweep job.yaml --runs 3 -o csv", 0, "\n3,0,", "following the command", 0},
		{"helm-template-no-hint", "run job.yaml", 2, "", "job.yaml:4: this is a template, not a manifest; render it first, for Helm with: helm template CHART | jobsim run -f -", 0},
		{"helm-template-no-hint", "lint .", 0, "", "1 Job checked (1 with placeholders)", 0},
		{"duplicate-key", "run job.yaml --do succeed -- kubectl get job report -o jsonpath={.spec.backoffLimit}", 0, "2", `job.yaml:7: Job report: duplicate field "spec.backoffLimit": the last value is used`, 1},
		{"removed-api-silent", "run cron.yaml --once --do succeed", 0, "Complete", "batch/v1beta1 CronJob was removed in Kubernetes 1.25", 1},
		{"removed-api-silent", "lint cron.yaml", 0, "note: cronjob default/tidy: removed-api", "", 0},
		{"suspended-job", "choose --want 0.9 job.yaml --do succeed", 1, "", resume, 0},
		{"suspended-job", "sweep job.yaml --do succeed --runs 2", 0, "", resume, 1},
		{"suspended-job", "bounds job.yaml --do succeed", 2, "", resume, 0},
		{"suspended-job", "choose --want 0.9 job.yaml --do succeed --set suspend=false", 0, "backoffLimit: 0", "", 0},
		{"suspended-job", "sweep job.yaml --do fail --runs 2 --set suspend=false", 0, "--set suspend=false", "", 0},
		{"suspended-job", "sweep job.yaml --do succeed --runs 2 --vary suspend=true,false", 0, "100", "", 0},
		{"suspended-job", "sweep job.yaml --do succeed --vary suspend=true,false --set suspend=false", 2, "", "--set and --vary both change suspend", 0},
		{"suspended-job", "bounds job.yaml --do succeed --set suspend=false", 0, "Earliest end", "", 0},
		{"bounds-several-jobs", "bounds in.yaml --do succeed", 2, "", "there are several Jobs: report, second; choose one with --job NAME", 0},
		{"bounds-several-jobs", "choose --want 0.9 in.yaml --do succeed", 2, "", "report, second; choose one with --job", 0},
		{"bounds-several-jobs", "sweep --vary backoffLimit=1,2 in.yaml --do succeed", 2, "", "report, second; choose one with --job", 0},
		{"bounds-several-jobs", "run --set backoffLimit=1 --job third in.yaml", 2, "", "there is no Job third: the files have report, second", 0},
		{"lint-noise", "lint ttl.yaml", 0, "note: job default/report: ttl-too-short", "", 0},
		{"lint-noise", "lint onfailure.yaml", 0, "note: job default/report: logs-vanish", "", 0},
		{"lint-noise", "lint . --fail-on note", 1, "0 errors and 2 notes in 2 manifests.", "", 0},
		{"lint-noise", "lint ttl.yaml -o json", 0, `"severity": "note"`, "", 0},
		{"lint-misses", "lint every-minute.yaml", 0, `write "0 */6 * * *"`, "", 0},
		{"lint-misses", "lint forbid-no-deadline.yaml", 0, "note: cronjob default/tidy: forbid-no-deadline", "", 0},
	} {
		t.Run(c.dir+"/"+c.args, func(t *testing.T) {
			t.Chdir(filepath.Join("testdata", "manifests", c.dir))
			status, stdout, stderr := invoke(strings.Fields(c.args)...)
			assert.Equal(t, c.status, status, stderr)
			assert.Contains(t, stdout, c.stdout)
			assert.Contains(t, stderr, c.stderr)
			assert.Equal(t, c.warnings, strings.Count(stderr, "Warning: "), stderr)
		})
	}
}

func TestCommandDecidesTheRun(t *testing.T) {
	const name = "testdata/manifests/command/job.yaml"
	_, stdout, _ := invoke("run", name, "--", "kubectl", "get", "pods", "--sort-by=.metadata.creationTimestamp", "-o",
		`jsonpath={range .items[*].status.containerStatuses[0].state.terminated}{.exitCode} {.startedAt} {.finishedAt}{"\n"}{end}`)
	assert.Equal(t, `42 2026-01-01T00:00:00Z 2026-01-01T00:00:30Z
42 2026-01-01T00:00:40Z 2026-01-01T00:01:10Z
42 2026-01-01T00:01:30Z 2026-01-01T00:02:00Z
`, stdout)
	_, stdout, _ = invoke("run", name, "--", "kubectl", "describe", "job")
	assert.Contains(t, stdout, "BackoffLimitExceeded")
}

func TestEndlessCrashLoopOfACommandIsRecognized(t *testing.T) {
	status, _, stderr := program(t, []string{"--max-steps=100000"},
		"{apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {containers: [{name: c, image: i, command: [sh, -c, 'echo a; sleep 1; exit 1']}]}}")
	assert.Equal(t, exitBound, status)
	assert.NotContains(t, stderr, "--max-steps")
}

func TestCronUsesACommandThatDecidesSlots(t *testing.T) {
	inDirectory(t, `{apiVersion: batch/v1, kind: CronJob, metadata: {name: c}, spec: {schedule: "*/5 * * * *", concurrencyPolicy: Forbid,
  jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: c, image: i, command: [sleep, 12m]}]}}}}}}`)
	_, want, _ := invoke("cron", "in.yaml", "--for=2h", "-o=json", "--do", "succeed after 12m")
	status, got, stderr := invoke("cron", "in.yaml", "--for=2h", "-o=json")
	assert.Zero(t, status, stderr)
	assert.Equal(t, want, got)
}

// Shards merge only if their input fields are equal.
func TestShardsOfOtherAssumptionsDoNotMerge(t *testing.T) {
	const name = "testdata/manifests/command/job.yaml"
	inputOf := func(args ...string) string {
		status, stdout, stderr := invoke(append([]string{"sweep", name, "--runs=2", "--shard=0/2", "-o=json"}, args...)...)
		require.Zero(t, status, stderr)
		var shard struct{ Input string }
		require.NoError(t, json.Unmarshal([]byte(stdout), &shard))
		return shard.Input
	}
	files, err := (&input{files: []string{name}}).read(&environment{})
	require.NoError(t, err)
	assert.NotEqual(t, files.Sum, inputOf(), "earlier releases wrote the sum of the files, and assumed success")
	assert.NotEqual(t, inputOf(), inputOf("--set=backoffLimit=5"))
}

// The Cluster document that the warning prints makes the Job complete.
func TestSuggestedNodesWork(t *testing.T) {
	folder := filepath.Join("testdata", "manifests", "node-selector-default")
	named, arm := filepath.Join(folder, "named.yaml"), filepath.Join(folder, "arm.yaml")
	for _, args := range [][]string{{named, "--do=succeed"}, {arm, named, "--do=succeed"}} { // the node for arm is assumed only until nodes are declared
		_, _, stderr := invoke(append([]string{"sweep", "--runs=1"}, args...)...)
		advice, document, _ := strings.Cut(stderr, "---\n")
		document, _, _ = strings.Cut(document, "Note: ")
		assert.Contains(t, advice, "no nodes are declared")
		_, _, stderr = invoke(append([]string{"run"}, args...)...)
		assert.Contains(t, stderr, document)

		cluster := filepath.Join(t.TempDir(), "nodes.yaml")
		require.NoError(t, os.WriteFile(cluster, []byte(document), 0o600))
		status, _, stderr := invoke(append([]string{"run", cluster}, args...)...)
		assert.Zero(t, status)
		assert.Empty(t, stderr)
	}
}

func TestExportsInAStory(t *testing.T) {
	data, err := os.ReadFile("testdata/manifests/exported-job/job.yaml")
	require.NoError(t, err)
	owned := strings.Replace(string(data), "  generation: 1\n", "  ownerReferences: [{apiVersion: batch/v1, kind: CronJob, name: gone, uid: '1', controller: true}]\n", 1)
	inDirectory(t, owned)
	require.NoError(t, os.WriteFile("a.story", []byte(`apply -f in.yaml
----
job.batch/report created

run
----
6s: now

get jobs -o name
----
job.batch/report
`), 0o600))
	status, stdout, stderr := invoke("play", "a.story")
	assert.Zero(t, status, stdout, stderr)
	assert.Contains(t, stderr, "runs as a new Job")
}
