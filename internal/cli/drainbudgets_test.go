package cli_test

import (
	"strings"
	"testing"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

func TestDiagnoseAsksOnlyTheBudgetsThatCoverTheJob(t *testing.T) {
	budget := func(namespace, fields string) string {
		return "---\n{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: keep, namespace: " + namespace + "}, spec: {" + fields + "}}\n"
	}
	const keepsOne, keepsAll = "minAvailable: 1, selector: {}", "maxUnavailable: 0, selector: {}"
	const drained, refused = "With this workload, the Job fails", "completes at 00:10:01"
	pi, other := draft{name: "pi", spec: noRetry}.String(), draft{name: "other", spec: noRetry}.String()
	const rules = "{job: pi, run: hang}, {job: done, run: succeed after 1m}, {run: hang}"
	for name, test := range map[string]struct {
		manifest, want, lacks string
		status                int
	}{
		"its own budget":       {manifest: budget("default", keepsOne), want: refused + ".*covers only this Job's pods"},
		"another namespace":    {manifest: budget("prod", keepsAll), want: drained + ".*no PodDisruptionBudget", lacks: "add pdb"},
		"no selector":          {manifest: budget("default", "minAvailable: 1"), want: drained},
		"a finished pod":       {manifest: budget("default", keepsOne) + draft{name: "done"}.String(), want: refused},
		"a running pod":        {manifest: budget("default", keepsOne) + other, status: 2, want: "also covers pods outside the Job"},
		"shared, and no count": {manifest: budget("default", keepsAll) + other, want: refused, lacks: "covers only"},
		"all may go":           {manifest: budget("default", "maxUnavailable: 100%, selector: {}") + other, want: refused},
		"a pod in another namespace": {
			manifest: budget("default", keepsOne) + strings.Replace(other, "name: other", "name: other, namespace: prod", 1),
			want:     refused,
		},
	} {
		t.Run(name, func(t *testing.T) {
			clitest.InDirectory(t, pi+test.manifest+workloadWith(rules))
			saveOutput(t, "export.json", "run in.yaml --until 5m -- get jobs,pods,pdb -A -o json")
			line := "diagnose export.json --all --now 2026-01-01T00:05:00Z" + doDrained
			checkAnswers(t, []wantedAnswer{{line: line, status: test.status, want: test.want, lacks: test.lacks}})
		})
	}
}
