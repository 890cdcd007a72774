package cli

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/dev/slow"
)

const previewJob = `apiVersion: batch/v1
kind: Job
metadata: {name: pi}
spec:
  backoffLimit: 1
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox}]
`

func TestPreview(t *testing.T) {
	report := Preview(t.Context(), PreviewRequest{Manifest: previewJob, Do: "fail"})
	assert.Empty(t, report.Error+report.Notes)
	assert.Contains(t, report.Explanation, "BackoffLimitExceeded")
	assert.Contains(t, report.Tables, "$ kubectl get pods")
	assert.Contains(t, report.Timeline, "<svg")

	report = Preview(t.Context(), PreviewRequest{Manifest: previewJob, Odds: true})
	assert.Contains(t, report.Odds, "100%")
	assert.Contains(t, report.Notes, "container main of job pi")
}

func TestPreviewErrorsNameTheirLine(t *testing.T) {
	for manifest, want := range map[string]string{
		strings.Replace(previewJob, "Limit: 1", "Limit: a: b", 1):                                      "line 5: ",
		strings.Replace(previewJob, "Limit: 1", "Limit: -1", 1):                                        "line 5: Job pi: spec.backoffLimit",
		strings.Replace(previewJob, "Never", "never", 1):                                               "line 8: Job pi: spec.template.spec.restartPolicy",
		previewJob + "---\napiVersion: jobsim.dev/v1alpha1\nkind: Workload\nrules: [{run: explode}]\n": "line 13: ",
		previewJob + "---\napiVersion: jobsim.dev/v1alpha1\nkind: Cluster\nnodez: []\n":                "line 13: ",
	} {
		assert.Regexp(t, "^error: "+want, Preview(t.Context(), PreviewRequest{Manifest: manifest}).Error)
	}
}

// The limits admit the default day of a CronJob that runs every minute.
func TestPreviewLimits(t *testing.T) {
	slow.Test(t)
	report := Preview(t.Context(), PreviewRequest{Manifest: strings.Replace(contentOf(t, "../../examples/manifests/cron-hello.yaml"), "*/5", "*", 1)})
	assert.Empty(t, report.Error)
	assert.Contains(t, report.Tables, "$ kubectl get cronjobs")

	report = Preview(t.Context(), PreviewRequest{Manifest: strings.Replace(previewJob, "backoffLimit: 1", "completions: 1000000", 1)})
	assert.Contains(t, report.Error, "too large for the page")
	assert.Empty(t, report.Timeline)
}
