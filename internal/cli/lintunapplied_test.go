package cli

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

// copyJob is a Job without findings, and copyBase is the same Job without its containers.
const (
	copyBase = "apiVersion: batch/v1\nkind: Job\nmetadata: {name: copy}\nspec:\n  template:\n    spec:\n      restartPolicy: Never\n"
	copyJob  = copyBase + "      containers:\n      - name: main\n        image: app\n"
)

func TestLintOverlays(t *testing.T) {
	const setLimit = `'[{"op": "add", "path": "/spec/backoffLimit", "value": 0}]'`
	const inline = "prod/kustomization.yaml:3 not-checked"
	mounts := copyJob + "        volumeMounts: [{name: data, mountPath: /data}]\n"
	for _, c := range []struct {
		name, base, patches, file, want string
	}{
		{"no patch", copyJob, "", "", ""},
		{"inline patch", copyJob, "- {target: {kind: Job}, patch: " + setLimit + "}", "", inline},
		{"inline merge patch", copyJob, "- patch: '{kind: Job, metadata: {name: copy}, spec: {backoffLimit: 0}}'", "", inline},
		{"target by name", copyJob, "- {target: {name: co.*}, patch: " + setLimit + "}", "", inline},
		{"target outside the input", copyJob, "- {target: {kind: CronJob}, patch: " + setLimit + "}", "", inline},
		{"JSON patch in a file", copyJob, "- {target: {kind: Job}, path: p.yaml}", strings.Trim(setLimit, "'"), inline},
		{"merge patch in a file", copyJob, "- path: p.yaml", copyJob, "prod/p.yaml:2 not-checked"},
		{"other kind", copyJob, "- {target: {kind: Deployment}, patch: " + setLimit + "}", "", ""},
		{"target by label", strings.Replace(copyJob, "copy", "copy, labels: {a: b}", 1), "- {target: {labelSelector: a=b}, patch: " + setLimit + "}", "", inline},
		{"other label", copyJob, "- {target: {labelSelector: a=b}, patch: " + setLimit + "}", "", ""},
		{"other name", copyJob, "- {target: {name: web}, patch: " + setLimit + "}", "", ""},

		{"completed base", copyBase, "- path: p.yaml", copyJob, "prod/p.yaml:2 not-checked, base/job.yaml:6 not-checked"},
		{"completed base with a namespace", strings.Replace(copyBase, "copy", "copy, namespace: db", 1), "- path: p.yaml", copyJob,
			"prod/p.yaml:2 not-checked, base/job.yaml:6 not-checked"},
		{"completed inline", copyBase, "- {target: {kind: Job}, patch: '[{op: add, path: /spec/template/spec/containers, value: []}]'}", "",
			inline + ", base/job.yaml:6 not-checked"},
		{"added volume", mounts, "- path: p.yaml", copyBase + "      volumes: [{name: data}]\n", "prod/p.yaml:2 not-checked, base/job.yaml:11 not-checked"},
		{"nothing completes it", copyBase, "", "", "base/job.yaml:6 invalid-manifest"},
		{"the patch sets another field", copyBase, "- {target: {kind: Job}, patch: " + setLimit + "}", "", "base/job.yaml:6 invalid-manifest, " + inline},
		{"the patch completes another Job", copyBase, "- path: p.yaml", strings.Replace(copyJob, "copy", "other", 1),
			"base/job.yaml:6 invalid-manifest, prod/p.yaml:2 not-checked"},
		{"invalid name", strings.Replace(copyJob, "main", "Main", 1), "- path: p.yaml", copyJob, "base/job.yaml:9 invalid-manifest, prod/p.yaml:2 not-checked"},
	} {
		t.Run(c.name, func(t *testing.T) {
			inRepository(t, map[string]string{
				"base/job.yaml":           c.base,
				"base/kustomization.yaml": "resources: [job.yaml]\n",
				"prod/kustomization.yaml": "resources: [../base]\npatches:\n" + c.patches,
				"prod/p.yaml":             c.file,
			})
			status, got, stderr := lintJSON(t, "-R .")
			assert.Equal(t, c.want, got)
			assert.Equal(t, strings.Contains(c.want, "invalid"), status != exitComplete, stderr)
		})
	}
}

func TestLintSkipsEncryptedLists(t *testing.T) {
	const secrets = "apiVersion: v1\nkind: List\nitems:\n- {apiVersion: v1, kind: Secret, metadata: {name: db}}\n"
	const quota = "- {apiVersion: v1, kind: ResourceQuota, metadata: {name: q}, spec: {hard: {pods: '0'}}}\n"
	const job = "- {apiVersion: batch/v1, kind: Job, metadata: {name: a}, spec: {template: {spec: {containers: 'ENC[AAAA]'}}}}\n"
	const sops = "sops: {version: 3.9.0}\n"
	for list, want := range map[string]string{
		secrets + sops:         "",
		secrets + quota + sops: "",
		secrets + job + sops:   "list.yaml:1 not-checked",
		secrets + "spos: {}\n": "list.yaml:5 invalid-manifest",
	} {
		inRepository(t, map[string]string{"job.yaml": copyJob, "list.yaml": list})
		_, got, _ := lintJSON(t, ".")
		assert.Equal(t, want, got, list)
	}
}

func TestLintKnowsTheVolumesOfAJobSet(t *testing.T) {
	const jobSet = `apiVersion: jobset.x-k8s.io/v1alpha2
kind: JobSet
metadata: {name: train}
spec:
  volumeClaimPolicies: [{templates: [{metadata: {name: CLAIM}}]}]
  replicatedJobs:
  - name: w
    template: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: app, volumeMounts: [{name: data, mountPath: /data}]}]}}}}
`
	for claim, want := range map[string]string{"data": "", "other": "set.yaml:8 not-checked"} {
		inRepository(t, map[string]string{"set.yaml": strings.Replace(jobSet, "CLAIM", claim, 1)})
		status, got, stderr := lintJSON(t, ".")
		assert.Equal(t, want, got)
		assert.Equal(t, want == "", status == exitComplete, stderr)
	}
}
