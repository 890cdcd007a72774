package cmdinput_test

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"maps"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

// packed returns the files as helm package would pack them.
func packed(t *testing.T, files map[string]string) string {
	tree := fstest.MapFS{}
	for name, text := range files {
		tree[name] = &fstest.MapFile{Data: []byte(text)}
	}
	var archive bytes.Buffer
	zipped := gzip.NewWriter(&archive)
	entries := tar.NewWriter(zipped)
	require.NoError(t, entries.AddFS(tree))
	require.NoError(t, entries.Close())
	require.NoError(t, zipped.Close())
	return archive.String()
}

func TestJobsThatAPackedDependencyLeavesOff(t *testing.T) {
	needHelm(t)
	store := map[string]string{
		"store/Chart.yaml":               chartFile("store"),
		"store/values.yaml":              "{mode: single, tag: '1', backup: {enabled: false}}",
		"store/ci/cluster-values.yaml":   "mode: cluster",
		"store/templates/backup.yaml":    when(".Values.backup.enabled", blockingCronJob("store-backup", "")),
		"store/templates/rebalance.yaml": when(`eq .Values.mode "cluster"`, cronJobOf("batch/v1", "store-rebalance")),
		"store/templates/secret.yaml":    "{apiVersion: v1, kind: Secret, metadata: {name: store}, stringData: {user: example}}",
	}
	report := blockingCronJob("report", "env: [{name: A, valueFrom: {secretKeyRef: {name: store, key: {{ .Values.key }} }}}]")
	files := map[string]string{
		"shop/Chart.yaml":             chartFile("shop") + "dependencies: [{name: store, version: 0.1.0}]\n",
		"shop/values.yaml":            "{key: user, tag: '1', store: {backup: {enabled: false}}}",
		"shop/templates/report.yaml":  strings.Replace(report, "{spec: {template", "{spec: {activeDeadlineSeconds: 3600, template", 1),
		"shop/charts/store-0.1.0.tgz": packed(t, store),
	}
	maps.Copy(files, store)
	clitest.InRepository(t, files)
	const gate = "whatif --only hang --fail-on critical,not-checked "
	for line, want := range map[string]string{ // the gate passes if want is empty
		"whatif --only hang --fail-on critical shop": "",
		gate + "shop":                     "",
		"lint --fail-on not-checked shop": "",
		gate + "shop --helm-arg=--set=store.backup.enabled=true": "store-backup%3A blocksLaterRuns",
		gate + "shop --helm-arg=--set=key=login":                 "report%3A neverCompletes.*missing-key",
		gate + "store":                                           `(?s)store-backup%3A blocksLaterRuns.*rebalance.yaml.*check this chart by itself.*Candidates for --helm-values: store/ci/cluster-values.yaml\n`,
	} {
		status, stdout, stderr := clitest.Invoke(strings.Fields(line + " -R --helm-enable -o github")...)
		assert.Equal(t, min(1, len(want)), status, "%s: %s", line, stderr)
		if want == "" {
			assert.Empty(t, stdout, line)
		} else {
			assert.Regexp(t, want, stdout, line)
		}
	}
}
