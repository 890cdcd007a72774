package lintcmd_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
)

func TestLintOverlaysWithoutAProgram(t *testing.T) {
	const setLimit = `'[{"op": "add", "path": "/spec/backoffLimit", "value": 0}]'`
	const inline = "prod/kustomization.yaml:3 not-checked"
	const whole = "prod/kustomization.yaml:1 not-checked" // none of the overlay's Jobs is checked
	mounts := clitest.CopyJob + "        volumeMounts: [{name: data, mountPath: /data}]\n"
	for _, c := range []struct {
		name, base, patches, file, want string
	}{
		{"no patch", clitest.CopyJob, "", "", ""},
		{"inline patch", clitest.CopyJob, "- {target: {kind: Job}, patch: " + setLimit + "}", "", inline},
		{"inline merge patch", clitest.CopyJob, "- patch: '{kind: Job, metadata: {name: copy}, spec: {backoffLimit: 0}}'", "", inline},
		{"target by name", clitest.CopyJob, "- {target: {name: co.*}, patch: " + setLimit + "}", "", inline},
		{"target outside the input", clitest.CopyJob, "- {target: {kind: CronJob}, patch: " + setLimit + "}", "", inline},
		{"JSON patch in a file", clitest.CopyJob, "- {target: {kind: Job}, path: p.yaml}", strings.Trim(setLimit, "'"), inline},
		{"merge patch in a file", clitest.CopyJob, "- path: p.yaml", clitest.CopyJob, "prod/p.yaml:2 not-checked"},
		{"other kind", clitest.CopyJob, "- {target: {kind: Deployment}, patch: " + setLimit + "}", "", ""},
		{"target by label", strings.Replace(clitest.CopyJob, "copy", "copy, labels: {a: b}", 1), "- {target: {labelSelector: a=b}, patch: " + setLimit + "}", "", inline},
		{"other label", clitest.CopyJob, "- {target: {labelSelector: a=b}, patch: " + setLimit + "}", "", ""},
		{"other name", clitest.CopyJob, "- {target: {name: web}, patch: " + setLimit + "}", "", ""},

		{"completed base", clitest.CopyBase, "- path: p.yaml", clitest.CopyJob, whole + ", prod/p.yaml:2 not-checked, base/job.yaml:6 not-checked"},
		{"completed base with a namespace", strings.Replace(clitest.CopyBase, "copy", "copy, namespace: db", 1), "- path: p.yaml", clitest.CopyJob,
			whole + ", prod/p.yaml:2 not-checked, base/job.yaml:6 not-checked"},
		{"completed inline", clitest.CopyBase, "- {target: {kind: Job}, patch: '[{op: add, path: /spec/template/spec/containers, value: []}]'}", "",
			inline + ", base/job.yaml:6 not-checked"},
		{"added volume", mounts, "- path: p.yaml", clitest.CopyBase + "      volumes: [{name: data}]\n", whole + ", prod/p.yaml:2 not-checked, base/job.yaml:11 not-checked"},
		{"nothing completes it", clitest.CopyBase, "", "", "base/job.yaml:6 invalid-manifest, " + whole},
		{"the patch is not read", clitest.CopyBase, "- {target: {kind: Job}, patch: " + setLimit + "}", "", inline + ", base/job.yaml:6 not-checked"},
		{"the patch completes another Job", clitest.CopyBase, "- path: p.yaml", strings.Replace(clitest.CopyJob, "copy", "other", 1),
			"base/job.yaml:6 invalid-manifest, " + whole + ", prod/p.yaml:2 not-checked"},
		{"invalid name", strings.Replace(clitest.CopyJob, "main", "Main", 1), "- path: p.yaml", clitest.CopyJob, "base/job.yaml:9 invalid-manifest, " + whole + ", prod/p.yaml:2 not-checked"},
	} {
		t.Run(c.name, func(t *testing.T) {
			clitest.InRepository(t, map[string]string{
				"base/job.yaml":           c.base,
				"base/kustomization.yaml": "resources: [job.yaml]\n",
				"prod/kustomization.yaml": "resources: [../base]\npatches:\n" + c.patches,
				"prod/p.yaml":             c.file,
			})
			status, got, stderr := clitest.LintJSON(t, "-R .")
			assert.Equal(t, c.want, got)
			assert.Equal(t, strings.Contains(c.want, "invalid"), status != cmdutil.ExitComplete, stderr)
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
		clitest.InRepository(t, map[string]string{"job.yaml": clitest.CopyJob, "list.yaml": list})
		_, got, _ := clitest.LintJSON(t, ".")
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
		clitest.InRepository(t, map[string]string{"set.yaml": strings.Replace(jobSet, "CLAIM", claim, 1)})
		status, got, stderr := clitest.LintJSON(t, ".")
		assert.Equal(t, want, got)
		assert.Equal(t, want == "", status == cmdutil.ExitComplete, stderr)
	}
}
