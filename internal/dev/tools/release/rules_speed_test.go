package release

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
)

const (
	plainSpec   = `{template: {spec: {restartPolicy: Never, containers: [{name: main, image: "app:1"}]}}}`
	jobFormat   = "---\n{apiVersion: batch/v1, kind: Job, metadata: {name: app%d}, spec: %s}\n"
	cronFormat  = "---\n{apiVersion: batch/v1, kind: CronJob, metadata: {name: app%d}, spec: {schedule: %q, jobTemplate: {spec: %s}}}\n"
	rulesFormat = "---\n{apiVersion: jobsim.dev/v1alpha1, kind: Workload, rules: [%s]}\n"
	flakyRule   = "{run: 3% fail after 10s else succeed after 20s..3m}"
)

func inFolderWith(b *testing.B, files map[string]string) {
	folder := fstest.MapFS{}
	for name, text := range files {
		folder[name] = &fstest.MapFile{Data: []byte(text)}
	}
	b.Chdir(b.TempDir())
	require.NoError(b, os.CopyFS(".", folder))
}

// BenchmarkRules is like BenchmarkCommands, for inputs with many manifests or many rules.
func BenchmarkRules(b *testing.B) {
	source := checkout(b)
	released, head := buildProgram(b, unpack(b, source, lastRelease)), buildProgram(b, unpack(b, source, "HEAD"))
	general := fmt.Sprintf(rulesFormat, flakyRule)
	files := map[string]string{"one.yaml": fmt.Sprintf(jobFormat, 0, plainSpec) + general}
	for _, n := range []int{1000, 10000} {
		for i := range n {
			manifest := fmt.Sprintf(jobFormat, i, plainSpec)
			files[fmt.Sprintf("documents%d/%d.yaml", n, i)] = manifest + general
			files[fmt.Sprintf("siblings%d/%d.yaml", n, i)] = manifest
			files[fmt.Sprintf("siblings%d/%d.workload.yaml", n, i)] = general
		}
	}
	var jobs, cronJobs, forJobs, forCronJobs strings.Builder
	for i := range 3000 {
		fmt.Fprintf(&jobs, jobFormat, i, plainSpec)
		fmt.Fprintf(&forJobs, "{job: app%d, run: succeed after 10m}, ", i)
	}
	for i := range 50 {
		fmt.Fprintf(&cronJobs, cronFormat, i, "0 * * * *", plainSpec)
		fmt.Fprintf(&forCronJobs, "{job: app%d-*, run: succeed after 10m}, ", i)
	}
	files["jobs.yaml"] = jobs.String() + fmt.Sprintf(rulesFormat, forJobs.String())
	files["cronjobs.yaml"] = cronJobs.String() + fmt.Sprintf(rulesFormat, forCronJobs.String())
	inFolderWith(b, files)
	for _, command := range []string{
		"run one.yaml", "sweep one.yaml --runs 2000000", "run jobs.yaml", "cron cronjobs.yaml",
		"run documents1000", "run documents10000", "run siblings1000", "run siblings10000",
	} {
		args := strings.Fields(command)
		b.Run(args[0]+" "+args[1], func(b *testing.B) {
			reportRatio(b, "head/released", append([]string{head}, args...), append([]string{released}, args...))
		})
	}
}

// BenchmarkNamedNode compares commands for a pod that selects its node by name, and for one that does not.
func BenchmarkNamedNode(b *testing.B) {
	head := buildProgram(b, unpack(b, checkout(b), "HEAD"))
	manifest := fmt.Sprintf(cronFormat, 0, "*/5 * * * *", plainSpec) + fmt.Sprintf(rulesFormat, flakyRule)
	named := strings.Replace(manifest, "restartPolicy:", "nodeSelector: {kubernetes.io/hostname: nas}, restartPolicy:", 1)
	inFolderWith(b, map[string]string{"any.yaml": manifest, "named.yaml": named})
	for _, command := range []string{"choose --want 0.999", "sweep --runs 200000", "cron"} {
		args := strings.Fields(command)
		b.Run(args[0], func(b *testing.B) {
			reportRatio(b, "named/any", append([]string{head, args[0], "named.yaml"}, args[1:]...), append([]string{head, args[0], "any.yaml"}, args[1:]...))
		})
	}
}
