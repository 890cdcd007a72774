package whatifcmd_test

import (
	"maps"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

func TestAClusterDocumentJoinsTheOverlays(t *testing.T) {
	clitest.NeedProgram(t, "kustomize")
	const (
		listsJob = "resources: [job.yaml]\n"
		besideDB = "          affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: " +
			"[{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: db}}}]}}\n"
		db = "---\n{apiVersion: apps/v1, kind: Deployment, metadata: {name: db}, spec: {template: " +
			"{metadata: {labels: {app: db}}, spec: {containers: [{name: db, image: db}]}}}}"
		smallNode = "nodes: [{name: a, cpu: 4}]"
		largeNode = "nodes: [{name: a, cpu: 8}]"
	)
	// Each run takes 20 of its 30 minutes, so it fails if it has to wait for another.
	export := strings.NewReplacer("run-time: 5m", "run-time: 20m", "memory: 64Mi", "cpu: 3").Replace(sound)
	twoApps := func(more files) files {
		all := files{"a/job.yaml": export, "a/kustomization.yaml": listsJob, "b/job.yaml": strings.Replace(export, "export", "import", 1),
			"b/kustomization.yaml": listsJob}
		maps.Copy(all, more)
		return all
	}
	imports := twoApps(nil)["b/job.yaml"]
	elsewhere := strings.Replace(imports, "name: import", "name: import\n  namespace: tools", 1)
	for name, c := range map[string]struct {
		files         files
		cluster, want string // want is the file of a Job that never completes
	}{
		"two applications on a small node": {twoApps(nil), smallNode, "b/job.yaml"},
		"the same on a large node":         {twoApps(nil), largeNode, ""},
		"two copies of one Job":            {twoApps(files{"b/job.yaml": export}), smallNode, ""},
		"two namespaces of one base":       {overlayOn(export, prod, files{"test/kustomization.yaml": test}), smallNode, ""},
		"two prefixes of one base":         {overlayOn(export, prod, files{"test/kustomization.yaml": prod + "namePrefix: t-"}), smallNode, ""},

		"each keeps its own quota": {twoApps(files{
			"a/job.yaml": export + clitest.QuotaDocument("default", "requests.cpu: 8"),
			"b/job.yaml": imports + clitest.QuotaDocument("default", "requests.cpu: 1"),
		}), largeNode, "b/job.yaml"},
		"another overlay has the quota": {twoApps(files{"b/job.yaml": elsewhere + clitest.QuotaDocument("default", "requests.cpu: 1")}),
			largeNode, "a/job.yaml"},
		"another overlay has a larger one": {twoApps(files{"b/job.yaml": elsewhere + clitest.QuotaDocument("default", "requests.cpu: 3")}),
			largeNode, ""},
		"another overlay has the neighbor":            {twoApps(files{"a/job.yaml": export + besideDB, "b/job.yaml": imports + db}), largeNode, ""},
		"a step names the CronJob of another overlay": {twoApps(nil), largeNode + ", steps: [{at: 1s, resume: cronjob/import}]", ""},
	} {
		t.Run(name, func(t *testing.T) {
			c.files["prod.cluster.yaml"] = clitest.ClusterDocument(c.cluster)
			clitest.InRepository(t, c.files)
			status, stdout, stderr := clitest.Invoke(strings.Fields("whatif -R . --fail-on critical --only hang -o github")...)
			assert.Equal(t, min(1, len(c.want)), status, stderr)
			assert.Regexp(t, "^"+c.want+`(:\d+ neverCompletes in \w)?$`, annotationsOf(stdout))
		})
	}
}
