package oddscmd_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
)

func TestBoundsInACluster(t *testing.T) {
	wide := clitest.PayJob("completions: 4, parallelism: 4,")
	const succeeds, mayFail = "succeed after 10m", "50% fail after 10m else succeed after 10m"
	for name, c := range map[string]struct {
		manifest, sibling, do string
		refusal               string // the file and the setting that the error names
		want                  string
	}{
		"a tight quota":       {manifest: wide + clitest.QuotaDocument("default", "pods: 1"), do: succeeds, refusal: "job.yaml ResourceQuota q"},
		"a roomy quota":       {manifest: wide + clitest.QuotaDocument("default", "pods: 4"), do: succeeds, want: "takes 10m1s"},
		"too few for retries": {manifest: wide + clitest.QuotaDocument("default", "count/pods: 5"), do: mayFail, refusal: "job.yaml ResourceQuota q"},
		"enough for retries":  {manifest: wide + clitest.QuotaDocument("default", "count/pods: 10"), do: mayFail, want: "at most 10 pods"},
		"room for endless restarts": {
			manifest: strings.Replace(clitest.PayJob("backoffLimit: 2147483647,"), "Never", "OnFailure", 1) + clitest.QuotaDocument("default", "pods: 1"),
			do:       mayFail, want: "at most 1 pod",
		},
		"tight nodes": {manifest: wide, sibling: "nodes: [{name: a, pods: 2}]", do: succeeds, refusal: "job.cluster.yaml nodes"},
		"roomy nodes": {manifest: wide, sibling: "nodes: [{name: a, pods: 4}]", do: succeeds, want: "takes 10m1s"},
		"a step":      {manifest: wide, sibling: "steps: [{at: 1m, drainNode: node-1}]", do: succeeds, refusal: "job.cluster.yaml steps"},
		"a latency":   {manifest: wide, sibling: "latency: {start: 100ms, pull: 1m}", do: succeeds, want: "Latest end: 11m1.1s (exact)"},
	} {
		t.Run(name, func(t *testing.T) {
			files := map[string]string{"job.yaml": c.manifest}
			if c.sibling != "" {
				files["job.cluster.yaml"] = clitest.ClusterDocument(c.sibling)
			}
			clitest.InRepository(t, files)
			status, out, stderr := clitest.Invoke("bounds", "job.yaml", "--do", c.do)
			if c.refusal == "" {
				assert.Zero(t, status, stderr)
				assert.Contains(t, out, c.want)
				assert.NotContains(t, stderr, "latency")
				return
			}
			file, setting, _ := strings.Cut(c.refusal, " ")
			assert.Equal(t, cmdutil.ExitUsage, status)
			assert.Empty(t, out)
			assert.Regexp(t, "error: "+file+": no bounds hold, .* through "+setting+"; use jobsim sweep", stderr)
			status, _, stderr = clitest.Invoke("sweep", "--runs=2", "job.yaml", "--do", c.do)
			assert.Zero(t, status, stderr)
		})
	}
}

func TestLearnedFailuresOfAnAbsentContainer(t *testing.T) {
	const (
		main   = "{job: pay, container: main, run: {chance: 0.02, then: fail after 1m, else: succeed after 1m, observedRuns: 200}}"
		flaky  = "container: vault-agent-init, run: {chance: 0.3, then: fail after 5s, else: succeed after 5s, observedRuns: 200}},"
		steady = "container: vault-agent-init, run: {do: succeed after 5s, observedRuns: 200}},"
	)
	plain := clitest.PayJob("activeDeadlineSeconds: 3600,") // lint makes trial runs to check the deadline
	injected := strings.Replace(plain, "containers:", "initContainers: [{name: vault-agent-init, image: x}], containers:", 1)
	for name, c := range map[string]struct {
		input     string
		isRefused bool
	}{
		"it is absent":       {plain + rules("{job: pay, "+flaky+main), true},
		"it was added":       {injected + rules("{job: pay, "+flaky+main), false},
		"another Job has it": {plain + rules("{job: other, "+flaky+main), false},
		"it never failed":    {plain + rules("{job: pay, "+steady+main), false},
	} {
		for _, command := range []string{"sweep --runs 10", "sweep --runs 10 --set failure=0.1", "choose --want 0.9 --runs 100"} {
			status, _, stderr := clitest.OnFile(t, c.input, strings.Fields(command)...)
			assert.Equal(t, c.isRefused, status != 0, "%s: %s: %s", name, command, stderr)
			assert.Equal(t, c.isRefused, strings.Contains(stderr, "failures of container vault-agent-init, which the manifest of pay lacks"), name)
		}
		status, _, stderr := clitest.OnFile(t, c.input, "lint")
		assert.Zero(t, status, "lint promises no odds: %s: %s", name, stderr)
	}
}

func TestAReplayLeavesOutPastJobs(t *testing.T) {
	const export = `{apiVersion: batch/v1, kind: CronJob, metadata: {name: sync, uid: c1}, spec: {schedule: "0 * * * *", jobTemplate: {spec: {` + clitest.PayPod + `}}}}
---
{apiVersion: batch/v1, kind: Job, spec: {` + clitest.PayPod + `}, status: {succeeded: 1},
  metadata: {name: sync-29400000, uid: j1, ownerReferences: [{apiVersion: batch/v1, kind: CronJob, name: sync, uid: c1, controller: true}]}}
`
	input := export + clitest.QuotaDocument("default", "pods: 1") + doing("50% fail after 4m else succeed after 4m")
	status, out, stderr := clitest.OnFile(t, input, "sweep", "--runs=20")
	require.Zero(t, status, stderr)
	end, args := firstReplay(t, out)
	_, took, _ := strings.Cut(end, " after ")
	_, out, _ = clitest.Invoke(args...)
	assert.Contains(t, out, "# "+took+" later")
	assert.NotContains(t, out, "sync-29400000")
}
