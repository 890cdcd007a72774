package cli_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
)

// This file tests that no command skips a document that can decide a verdict.

func TestOwnDocumentWithAMisspeltGroupIsRefused(t *testing.T) {
	for document, isRefused := range map[string]bool{
		"{apiVersion: jobsim.io/v1alpha1, kind: Cluster, nodes: [{name: a}]}":       true,
		"{apiVersion: workload.jobsim.dev/v1, kind: Workload, rules: []}":           true,
		"{apiVersion: jobsim.dev, kind: Cluster, nodes: [{name: a}]}":               true,
		"{apiVersion: jobsim/v1alpha1, kind: Workload, rules: []}":                  true,
		"{apiVersion: postgresql.cnpg.io/v1, kind: Cluster, metadata: {name: a}}":   false,
		"{apiVersion: kueue.x-k8s.io/v1beta1, kind: Workload, metadata: {name: a}}": false,
		"{apiVersion: jobsim.example.org/v1, kind: Report, metadata: {name: a}}":    false,
		"# only a comment": false,
		"":                 false,
	} {
		clitest.InRepository(t, files{"job.yaml": shopJob("", ""), "other.yaml": document})
		for _, command := range []string{"lint job.yaml other.yaml", "lint -R .", "run job.yaml other.yaml", gate} {
			status, output := outcomeOf(command)
			if !isRefused {
				assert.Zero(t, status, "%s with %s: %s", command, document, output)
				continue
			}
			assert.Equal(t, cmdutil.ExitUsage, status, "%s with %s: %s", command, document, output)
			assert.Contains(t, output, "jobsim.dev/v1alpha1", command)
		}
	}
}

func TestOverlayOnAJobInUTF16IsRendered(t *testing.T) {
	clitest.NeedProgram(t, "kustomize")
	for tag, failure := range map[string]string{"'not valid'": "invalid-image", "'1'": ""} {
		clitest.InRepository(t, files{
			"base/job.yaml":           inUTF16(clitest.JobWith("", "", "")),
			"base/kustomization.yaml": "resources: [job.yaml]",
			"prod/kustomization.yaml": "resources: [../base]\nimages: [{name: perl, newTag: " + tag + "}]",
		})
		assertVerdict(t, "lint -R . --kustomize", failure)
		status, output := outcomeOf(gate + " --kustomize")
		assert.Equal(t, failure == "", status == 0, output)
	}
}
