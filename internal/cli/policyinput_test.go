package cli

import (
	"bytes"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const (
	roomyQuota = "{apiVersion: v1, kind: ResourceQuota, metadata: {name: team}, spec: {hard: {pods: '10'}}}\n"

	ownSelector = `{apiVersion: batch/v1, kind: Job, metadata: {name: a}, spec: {manualSelector: true, selector: {matchLabels: {job-name: other}},
  template: {metadata: {labels: {job-name: other}}, spec: {restartPolicy: Never, containers: [{name: main, image: app, envFrom: [{secretRef: {name: db}}]}]}}}}
`
)

// A quota that admits the Job changes nothing for lint, even if the Job has its own selector or the
// input has two variants of the quota.
func TestLintWithAQuotaThatAdmitsTheJob(t *testing.T) {
	inDirectory(t, flakyGood)
	for name, text := range map[string]string{"own.yaml": ownSelector, "quota.yaml": roomyQuota, "variant.yaml": roomyQuota} {
		require.NoError(t, save(name, text))
	}
	for _, files := range []string{"own.yaml quota.yaml", "in.yaml quota.yaml variant.yaml"} {
		status, stdout, stderr := invoke(strings.Fields("lint --do succeed " + files)...)
		assert.Zero(t, status, "%s: %s", files, stderr)
		assert.NotContains(t, stdout, "pods-refused", files)
	}
}

// Applying only a quota says nothing about whether a later Job uses a missing object.
func TestQuotaAloneDoesNotWarnOfAMissingObject(t *testing.T) {
	inDirectory(t, ownSelector)
	require.NoError(t, save("quota.yaml", roomyQuota))
	var out bytes.Buffer
	commands := strings.NewReader("missing secret/db\nkubectl apply -f quota.yaml\nkubectl apply -f in.yaml\n")
	assert.Zero(t, Run(t.Context(), []string{"shell"}, commands, &out, &out))
	assert.Contains(t, out.String(), "job.batch/a created")
	assert.NotContains(t, out.String(), "no pod refers")
}
