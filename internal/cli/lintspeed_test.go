package cli

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/dev/cputime"
)

// BenchmarkLintOneFolder reports how much more CPU time 5,000 files cost in one folder than in 1,000 folders.
func BenchmarkLintOneFolder(b *testing.B) {
	const service = "{apiVersion: v1, kind: Service, metadata: {name: NAME}, spec: {selector: {app: NAME}, ports: [{port: 80}]}}"
	const deployment = "{apiVersion: apps/v1, kind: Deployment, metadata: {name: NAME}, spec: {template: {metadata: {labels: {app: NAME}}}}}"
	kinds := []string{strings.Replace(copyJob, "copy", "NAME", 1), service, service, deployment, "{apiVersion: v1, kind: ConfigMap, metadata: {name: NAME}}"}
	files := map[string]string{}
	for i := range 5000 {
		text := strings.ReplaceAll(kinds[i%5], "NAME", fmt.Sprint("a", i))
		files[fmt.Sprintf("flat/%d.yaml", i)] = text
		files[fmt.Sprintf("tree/%d/%d.yaml", i/5, i)] = text
	}
	inRepository(b, files)
	took := map[string]time.Duration{}
	for b.Loop() {
		for _, folder := range []string{"flat", "tree"} {
			start := cputime.Used()
			status, _, stderr := invoke("lint", "-R", folder)
			took[folder] += cputime.Used() - start
			require.Equal(b, exitComplete, status, stderr)
		}
	}
	b.ReportMetric(float64(took["flat"])/float64(took["tree"]), "flat/tree")
}
