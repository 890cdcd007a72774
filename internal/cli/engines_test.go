package cli_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

// assertEnginesAgree checks that sweep and cron report the same with and without the fast path.
func assertEnginesAgree(t *testing.T, manifest string, flags ...string) {
	t.Helper()
	for _, command := range []string{"sweep --runs 60 -o csv", "cron --for 2d"} {
		args := append(strings.Fields(command), flags...)
		_, fast, stderr := clitest.OnFile(t, manifest, args...)
		require.NotEmpty(t, fast, stderr)
		_, full, _ := clitest.OnFile(t, manifest, append(args, "--engine", "full")...)
		assert.Equal(t, full, fast, "%s\n%s", args, manifest)
	}
}

func TestBothEnginesFollowATrap(t *testing.T) {
	for _, script := range []string{
		"trap 'exit 0' TERM; ./work",
		"trap 'exit 0' TERM; ./work & wait",
		"trap 'exit $?' TERM; ./work",
		"trap 'exit 75' TERM; sleep 200",
		"trap 'exit 75' TERM; sleep 4; sleep 196 & wait",
		"trap 'exit 75' TERM; sleep 60; sleep 90 & wait",
		"trap 'exit 75' TERM; sleep 20; sleep 20; sleep 20; sleep 20",
		"trap 'exit 75' TERM; while true; do sleep 60; done",
	} {
		manifest := draft{name: "a", schedule: hourly, spec: ignores75, main: shellCommand(script)}.String()
		assertEnginesAgree(t, manifest, "--do", "30% drained after 0s..5m else succeed after 5m")
	}
}

func TestBothEnginesRunAPodOnItsNamedNode(t *testing.T) {
	const byName = "nodeSelector: {kubernetes.io/hostname: nas},"
	affinity := func(term string) string {
		return "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{" + term + "}]}}},"
	}
	onNode := func(name, pod, main string) string {
		return draft{name: name, schedule: hourly, spec: "backoffLimit: 1, completions: 2, parallelism: 2,", pod: pod, main: main}.String()
	}
	const line, flaky = "--do", "30% fail after 10s else succeed after 20s..3m"
	plain := onNode("a", byName, "")
	for _, manifest := range []string{
		plain,
		plain + onNode("b", byName, ""),
		plain + clitest.QuotaDocument("default", "pods: 1"),
		onNode("a", byName, "resources: {requests: {cpu: 500, memory: 4Ti}},"),
		onNode("a", byName, "ports: [{containerPort: 80, hostPort: 80}],"),
		onNode("a", byName+"tolerations: [{operator: Exists}], initContainers: [{name: proxy, image: p, restartPolicy: Always}],", ""),
		onNode("a", affinity("matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [nas]}]"), ""),
		onNode("a", affinity("matchExpressions: [{key: kubernetes.io/hostname, operator: NotIn, values: [node-1]}]"), ""),
		onNode("a", affinity("matchFields: [{key: metadata.name, operator: In, values: [nas]}]"), ""),
	} {
		assertEnginesAgree(t, manifest, line, flaky)
	}
	assertEnginesAgree(t, plain, line, flaky, "--preempt-every", "10m")
	for _, disruption := range []string{"preempted", "evicted", "drained", "deleted"} {
		assertEnginesAgree(t, plain, line, "30% "+disruption+" after 10s else succeed after 1m")
	}
	const budget = "---\n{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: keep}, spec: {minAvailable: 2, selector: {}}}\n"
	assertEnginesAgree(t, plain+budget, line, "30% drained after 10s else succeed after 1m")

	clitest.InRepository(t, map[string]string{
		"named.yaml":  plain,
		"other.yaml":  onNode("a", "nodeSelector: {kubernetes.io/hostname: nas, kubernetes.io/arch: x86_64},", ""),
		"listed.yaml": plain + clitest.ClusterDocument("nodes: [{name: other}]"),
	})
	const sweep = "sweep --runs 5 -o json --do '" + flaky + "' "
	checkAnswers(t, []wantedAnswer{
		{line: sweep + "named.yaml", want: `assuming a node named nas.*"exact": 0\.`},
		{line: sweep + "other.yaml", want: `"complete": 0,`, lacks: `"exact"`},
		{line: sweep + "listed.yaml", want: `"complete": 0,`, lacks: `"exact"`},
	})
}
