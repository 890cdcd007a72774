package cmdinput_test

import (
	"io"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/cli/cmdinput"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
	"github.com/jobsim/jobsim/internal/dev/cputime"
)

const (
	selectsWiki    = "matchLabels: {app: wiki}"
	wikiDeployment = "---\n{apiVersion: apps/v1, kind: Deployment, metadata: {name: wiki}, " +
		"spec: {template: {metadata: {labels: {app: wiki}}, spec: {containers: [{name: main, image: app}]}}}}\n"
)

// specBeside returns the spec of a Job whose pods have the label app, and an affinity unless selector is empty.
func specBeside(app, selector string) string {
	affinity := ""
	if selector != "" {
		affinity = "affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: " +
			"[{topologyKey: kubernetes.io/hostname, labelSelector: {" + selector + "}}]}}, "
	}
	return "{activeDeadlineSeconds: 600, template: {metadata: {labels: {app: " + app + "}}, " +
		"spec: {" + affinity + "restartPolicy: Never, containers: [{name: main, image: app}]}}}"
}

func jobBeside(name, selector string) string {
	return "---\n{apiVersion: batch/v1, kind: Job, metadata: {name: " + name + "}, spec: " + specBeside(name, selector) + "}\n"
}

func cronJobBeside(name, schedule, selector string) string {
	return "---\n{apiVersion: batch/v1, kind: CronJob, metadata: {name: " + name + "}, " +
		"spec: {schedule: '" + schedule + "', concurrencyPolicy: Forbid, jobTemplate: {spec: " + specBeside(name, selector) + "}}}\n"
}

func TestCompanions(t *testing.T) {
	const wikiPod = "---\n{apiVersion: v1, kind: Pod, metadata: {name: wiki, labels: {app: wiki}}, spec: {containers: [{name: main, image: app}]}}\n"
	tick, wiki := cronJobBeside("tick", "*/5 * * * *", ""), jobBeside("wiki", "")
	for name, c := range map[string]struct {
		selector, others, want string
		isChecked              bool
	}{
		"no affinity":            {"", wiki + tick, "backup", true},
		"a Deployment":           {selectsWiki, wikiDeployment + tick, "backup", true},
		"a Deployment and a Job": {selectsWiki, wikiDeployment + wiki, "backup", true},
		"nothing":                {selectsWiki, tick, "backup", false},
		"a Job":                  {selectsWiki, wiki + tick, "backup wiki", true},
		"a Pod":                  {selectsWiki, wikiPod + tick, "backup wiki", true},
		"a CronJob":              {"matchLabels: {app: tick}", wiki + tick, "backup tick", true},
		"another namespace":      {selectsWiki, strings.Replace(wiki, "name: wiki", "name: wiki, namespace: b", 1), "backup", false},
		"itself and a CronJob":   {"matchExpressions: [{key: app, operator: Exists}]", tick, "backup", true},
		"only its manifest":      {"matchExpressions: [{key: job-name, operator: DoesNotExist}]", wikiPod, "backup wiki", true},
		"a chain":                {selectsWiki, jobBeside("wiki", "matchLabels: {app: db}") + jobBeside("db", "") + tick, "backup wiki db", true},
		"job-name":               {"matchLabels: {job-name: wiki}", wiki, "backup wiki", true},
		"controller-uid":         {selectsWiki + ", matchExpressions: [{key: controller-uid, operator: Exists}]", wiki, "backup wiki", true},
		"a prefixed label":       {"matchLabels: {batch.kubernetes.io/job-name: wiki}", wiki, "backup wiki", true},
	} {
		t.Run(name, func(t *testing.T) {
			clitest.InDirectory(t, jobBeside("backup", c.selector)+c.others)
			input := cmdinput.Input{Files: []string{"in.yaml"}}
			repo, err := input.ReadRepository(&cmdutil.Environment{Stderr: io.Discard}, "")
			require.NoError(t, err)
			in := repo.ClusterInputFor(0)
			var names []string
			for _, o := range in.Objects {
				names = append(names, o.GetObjectMeta().Name)
			}
			assert.Equal(t, c.want, strings.Join(names, " "))

			status, stdout, stderr := clitest.Invoke(strings.Fields("whatif in.yaml --job backup --only hang --fail-on critical,not-checked")...)
			assert.Equal(t, c.isChecked, status == 0, stdout+stderr)
		})
	}
}

// BenchmarkGateWithAffinity reports the processor time of the gate for a weekly CronJob with a pod affinity and a
// frequent CronJob, as a multiple of the time without the affinity.
func BenchmarkGateWithAffinity(b *testing.B) {
	others := wikiDeployment + cronJobBeside("tick", "*/5 * * * *", "")
	clitest.InRepository(b, map[string]string{
		"with.yaml":    cronJobBeside("backup", "0 3 * * 0", selectsWiki) + others,
		"without.yaml": cronJobBeside("backup", "0 3 * * 0", "") + others,
	})
	used := map[string]time.Duration{}
	for b.Loop() {
		for _, file := range []string{"with.yaml", "without.yaml"} {
			before := cputime.Used()
			status, stdout, stderr := clitest.Invoke("whatif", file, "--fail-on", "critical,not-checked")
			require.Zero(b, status, stdout+stderr)
			used[file] += cputime.Used() - before
		}
	}
	b.ReportMetric(float64(used["with.yaml"])/float64(used["without.yaml"]), "times-without")
}
