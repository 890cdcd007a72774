package exportcmd_test

import (
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
	"github.com/jobsim/jobsim/sim/forecast"
)

// reportAfterTwoHours runs the manifest for two hours, and diagnoses its export.
func reportAfterTwoHours(t *testing.T, manifest string, flags ...string) string {
	export := exportOf(t, manifest, "cronjobs,jobs,pods,events", "--until", "2h")
	_, report, stderr := clitest.OnFile(t, export, append([]string{"diagnose", "--now", "2026-01-01T02:00:00Z"}, flags...)...)
	require.NotEmpty(t, report, stderr)
	return report
}

func TestDiagnoseShowsWhatHangs(t *testing.T) {
	for name, c := range map[string]struct {
		file  string
		edits []string // pairs of a phrase and its replacement
		want  string   // a regular expression
	}{
		"the oldest Job": {file: "oldest-is-unlisted", want: `5 Jobs are running without a failure: migrate \(for 2h0m0s\)`},
		"behind a queue": {file: "queue-hides-hang", want: `(?s)render-3.*render-4.*render-5.*render-6.*Pod render-2-00001 has been running.*In all, 8 pods`},
		"three pods":     {file: "three-hang", want: `(?s)Pod shard-2-.*Pod shard-5-.*Pod shard-7-`},
		"three pods behind a queue": {
			file:  "queue-hides-hang",
			edits: []string{"'2': hang", "'2': hang, '3': hang, '4': hang", "pods: 1", "pods: 3"},
			want:  "3 pods have run longer than expected",
		},
		"a second container": {
			file: "queue-hides-hang",
			edits: []string{"pods: 1", "pods: 8", "render}]", "render}, {name: up, image: up}]",
				"- {run:", "- {container: main, run: {indexes: {'6': succeed, '*': succeed after 3h}}}\n- {run:", "'2': hang", "'6': hang"},
			want: `Pod render-6-00001 is still running container up.*\(2h0m0s\), longer than`,
		},

		"a late pod beside a shortage": {file: "shared-paragraph", want: "Pod render-1-00001 has been running"},
		"the first pod beside a shortage": {
			file: "shared-paragraph", edits: []string{"'1': hang", "'0': hang"}, want: "Pod render-0-00001 has been running",
		},
		"a healthy pod beside a shortage": {
			file: "shared-paragraph", edits: []string{"'1': hang, ", "", "after 2m", "after 50m"}, want: "The same cause affects 1 more Job: render",
		},

		"a lost node": {file: "lost-node", want: "Next: kubectl describe pod/pack-2-00001"},
		"a lost node and a shortage": {
			file:  "lost-node",
			edits: []string{"completions: 4", "completions: 40", "parallelism: 2", "parallelism: 4", "at: 15m", "at: 5m"},
			want:  "Next: kubectl describe pod/pack-0-00001",
		},
		"a lost node after a failed pod": {
			file:  "lost-node",
			edits: []string{"succeed after 10m", "{indexes: {'1': 'fail after 1m, succeed after 1m', '*': succeed after 20m}}"},
			want:  "Next: kubectl describe pod/pack-0-00001",
		},
		"a peer without a node": {
			file: "queue-hides-hang", edits: []string{"succeed after 2m", "hang", "pods: 1", "pods: 7"}, want: "Next: kubectl describe pod/render-7-00001",
		},
		"a leader whose workers lack quota": {
			file: "queue-hides-hang", edits: []string{"'2': hang", "'0': hang", "nodes:", "quotas:"}, want: "Next: kubectl describe resourcequota",
		},
	} {
		t.Run(name, func(t *testing.T) {
			manifest := strings.NewReplacer(c.edits...).Replace(clitest.ReadText(t, "testdata/hangs/"+c.file+".yaml"))
			assert.Regexp(t, c.want, reportAfterTwoHours(t, manifest))
		})
	}
}

// The forecast stops early behind a Job that can never end, but not behind a Job that ends much later.
func TestBlockedCronJobHasANextRunIfItsJobEnds(t *testing.T) {
	const cronJob = `{apiVersion: batch/v1, kind: CronJob, metadata: {name: c}, spec: {schedule: '*/10 * * * *', concurrencyPolicy: Forbid,
  jobTemplate: {spec: {<spec> template: {spec: {<pod> restartPolicy: OnFailure,
  containers: [{<container> name: main, image: app, command: [sleep, infinity]}]}}}}}}`
	for name, c := range map[string]struct {
		spec, pod, container string
		wantNext             bool
	}{
		"a hang":     {},
		"a deadline": {spec: "activeDeadlineSeconds: 200000,", wantNext: true},
		"a probe":    {container: "livenessProbe: {exec: {command: ['false']}, initialDelaySeconds: 9000},", wantNext: true},
		"a sidecar's restarts": {
			pod:      "initContainers: [{name: side, image: side, restartPolicy: Always, command: [sh, -c, 'sleep 3000; exit 1']}],",
			wantNext: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			manifest := "---\n" + strings.NewReplacer("<spec>", c.spec, "<pod>", c.pod, "<container>", c.container).Replace(cronJob)
			var report forecast.Forecast
			require.NoError(t, json.Unmarshal([]byte(reportAfterTwoHours(t, manifest, "-o", "json")), &report))
			assert.True(t, report.CronJobs[0].Skipped)
			assert.Equal(t, c.wantNext, !report.CronJobs[0].Next.IsZero())
		})
	}
}

func TestTooLargeExportGetsAdvice(t *testing.T) {
	clitest.InDirectory(t, "{")
	require.NoError(t, os.Truncate("in.yaml", cmdutil.MaxSaved+1))
	for _, command := range []string{"diagnose", "timeline", "learn"} {
		_, _, stderr := clitest.Invoke(command, "in.yaml")
		assert.Contains(t, stderr, "export one namespace at a time", command)
	}
}

func TestInvalidJSONIsFoundByItsLine(t *testing.T) {
	_, _, stderr := clitest.OnFile(t, "{\n        \"items\": []\n}{,", "diagnose")
	assert.Contains(t, stderr, "value 2, which begins in line 3, is not valid JSON")
	assert.NotContains(t, stderr, "namespace")
}
