package lintcmd_test

import (
	"fmt"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
	"github.com/jobsim/jobsim/internal/dev/cputime"
)

// BenchmarkLintOneFolder reports how much more CPU time 5,000 files cost in one folder than in 1,000 folders.
func BenchmarkLintOneFolder(b *testing.B) {
	const service = "{apiVersion: v1, kind: Service, metadata: {name: NAME}, spec: {selector: {app: NAME}, ports: [{port: 80}]}}"
	const deployment = "{apiVersion: apps/v1, kind: Deployment, metadata: {name: NAME}, spec: {template: {metadata: {labels: {app: NAME}}}}}"
	kinds := []string{strings.Replace(clitest.CopyJob, "copy", "NAME", 1), service, service, deployment, "{apiVersion: v1, kind: ConfigMap, metadata: {name: NAME}}"}
	files := map[string]string{}
	for i := range 5000 {
		text := strings.ReplaceAll(kinds[i%5], "NAME", fmt.Sprint("a", i))
		files[fmt.Sprintf("flat/%d.yaml", i)] = text
		files[fmt.Sprintf("tree/%d/%d.yaml", i/5, i)] = text
	}
	clitest.InRepository(b, files)
	took := map[string]time.Duration{}
	for b.Loop() {
		for _, folder := range []string{"flat", "tree"} {
			start := cputime.Used()
			status, _, stderr := clitest.Invoke("lint", "-R", folder)
			took[folder] += cputime.Used() - start
			require.Equal(b, cmdutil.ExitComplete, status, stderr)
		}
	}
	b.ReportMetric(float64(took["flat"])/float64(took["tree"]), "flat/tree")
}

// manyNamespaces returns namespaces with a quota and a limit range each, and a Job in some of them.
func manyNamespaces(namespaces, jobs int) string {
	var b strings.Builder
	for i := range namespaces {
		b.WriteString(clitest.QuotaDocument(fmt.Sprint("team-", i), "pods: 50"))
		fmt.Fprintf(&b, "---\n{apiVersion: v1, kind: LimitRange, metadata: {name: l, namespace: team-%d}, spec: {limits: [{type: Container, default: {memory: 1Gi}}]}}\n", i)
		if i < jobs {
			b.WriteString("---\n" + strings.Replace(clitest.GoodJob, "{name: pi}", fmt.Sprintf("{name: pi, namespace: team-%d}", i), 1))
		}
	}
	return b.String()
}

// Allocations stand for cost here, because they do not depend on the machine's load.
func TestLintCostFollowsTheInput(t *testing.T) {
	cost := func(namespaces, jobs int) float64 {
		clitest.InDirectory(t, manyNamespaces(namespaces, jobs))
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		status, _, stderr := clitest.Invoke("lint", "in.yaml")
		runtime.ReadMemStats(&after)
		require.Zero(t, status, stderr)
		return float64(after.Mallocs - before.Mallocs)
	}
	assert.Less(t, cost(1000, 10)/cost(1000, 1), 1.2, "a Job does not pay for other namespaces")
	assert.Less(t, cost(300, 300)/cost(30, 30), 12.0)
}

func BenchmarkLint(b *testing.B) {
	for _, n := range []int{300, 3000} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			clitest.InRepository(b, map[string]string{"in.yaml": manyNamespaces(n, n)})
			for b.Loop() {
				status, _, stderr := clitest.Invoke("lint", "in.yaml")
				require.Zero(b, status, stderr)
			}
		})
	}
}
