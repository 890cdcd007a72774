package cli_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

// annotatedJob returns a Job with one container for each script. An empty script means no command.
func annotatedJob(metadata, spec string, scripts ...string) string {
	var containers []string
	for i, script := range scripts {
		command := ""
		if script != "" {
			command = fmt.Sprintf(", command: [sh, -c, %q]", script)
		}
		containers = append(containers, fmt.Sprintf("{name: c%d, image: app%s}", i, command))
	}
	return fmt.Sprintf("---\napiVersion: batch/v1\nkind: Job\nmetadata: {%s}\nspec: {%stemplate: {spec: {restartPolicy: Never, containers: [%s]}}}\n",
		metadata, spec, strings.Join(containers, ", "))
}

func TestRunTimeAnnotationAndCommands(t *testing.T) {
	const (
		annotated = "name: a, annotations: {jobsim.dev/run-time: 10m}"
		typo      = "name: a, annotations: {jobsim.dev/runtime: 10m}"
		deadline  = "activeDeadlineSeconds: 120, "
		oneJob    = "---\n{apiVersion: v1, kind: ResourceQuota, metadata: {name: q}, spec: {hard: {count/jobs.batch: '1'}}}\n"
		backup    = "apiVersion: batch/v1\nkind: CronJob\nmetadata: {name: backup, annotations: {jobsim.dev/run-time: 1m}}\n" +
			"spec: {schedule: '0 3 * * *', jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: c0, image: app}]}}}}}\n"
	)
	for name, c := range map[string]struct {
		manifest, command string
		status            int
		want, unwanted    string
	}{
		"endless helper":  {annotatedJob(annotated, "", "", "tail -f /dev/null"), "whatif --require completes", 1, "but its command never exits; to change that, give a Workload or use --do", ""},
		"helper ends":     {annotatedJob(annotated, "", "", "./help"), "whatif --only oom --require completes", 0, "completes after 10m1s", "Note"},
		"strict helper":   {annotatedJob(annotated, "", "", "tail -f /dev/null"), "run --strict", 3, "still running container c1", "no Workload describes"},
		"worker loop":     {annotatedJob(annotated, "", "while true; do ./work; done"), "run", 0, "completed after 10m1s", "Note"},
		"certain failure": {annotatedJob(annotated, "backoffLimit: 0, ", "./work; exit 3"), "run", 1, "each attempt exits with 3 after 10m0s", ""},
		"--do wins":       {annotatedJob(annotated, "", "./work; exit 3"), "run --do succeed", 0, "completed after 10m1s", "but its command"},
		"longer sleep":    {annotatedJob(annotated, "", "sleep 1h; ./work"), "run", 0, "sleeps for 1h0m0s, which is longer than the simulated 10m0s", ""},
		"similar name":    {backup + annotatedJob("name: backup-postgres, annotations: {jobsim.dev/run-time: 5h}", deadline, ""), "run", 1, "DeadlineExceeded", ""},
		"name of a slot":  {backup + annotatedJob("name: backup-20260101", "", ""), "run", 0, "Job backup-20260101 completed after 6s", ""},
		"equal prefixes": {
			annotatedJob("generateName: a-, annotations: {jobsim.dev/run-time: 1m}", "", "") + annotatedJob("generateName: a-, annotations: {jobsim.dev/run-time: 2m}", "", ""),
			"run", 0, "completed after 2m1s", "",
		},
		"typo in lint":       {annotatedJob(typo, "", ""), "lint --fail-on-warning", 0, "did you mean jobsim.dev/run-time?", ""},
		"typo in run":        {annotatedJob(typo, "", ""), "run", 0, "did you mean jobsim.dev/run-time?", ""},
		"typo in whatif":     {annotatedJob(typo, "", ""), "whatif --only oom", 0, "did you mean jobsim.dev/run-time?", ""},
		"no typo":            {annotatedJob("name: a, annotations: {jobsim.dev/run-time: 1m, example.com/run-time: x}", "", ""), "lint", 0, "1 Job checked", "ignores"},
		"placeholder":        {annotatedJob(`name: a, annotations: {jobsim.dev/run-time: "${T}"}`, deadline, ""), "lint", 0, "1 with placeholders", ""},
		"unknown run time":   {annotatedJob(`name: a, annotations: {jobsim.dev/run-time: "${T}"}`, "", ""), "whatif --only oom", 0, "The run time is unknown", ""},
		"sleep in whatif":    {annotatedJob("name: a", deadline, "sleep 300; ./dump"), "whatif --require completes", 1, "jobsim assumed 5m.", ""},
		"sleep in lint":      {annotatedJob("name: a", deadline, "sleep 300; ./dump"), "lint", 1, "takes at least 5m0s, and the deadline is 2m0s", ""},
		"sleeps in sequence": {annotatedJob("name: a", deadline+"completions: 3, ", "sleep 100; ./dump"), "lint", 1, "3 pods run one after the other", ""},
		"sleeps in parallel": {annotatedJob("name: a", deadline+"completions: 3, parallelism: 3, ", "sleep 100; ./dump"), "lint", 0, "1 Job checked", "deadline"},
		"sleep may be killed": {
			strings.Replace(annotatedJob("name: a", deadline, "./work; pkill sleep", "./prep; sleep 1h"), "restartPolicy", "shareProcessNamespace: true, restartPolicy", 1),
			"whatif --only pull", 0, "Undisturbed: completes", "",
		},
		"guess beside a sleep": {
			strings.Replace(annotatedJob("name: a", "activeDeadlineSeconds: 330, ", "sleep 300; ./dump"), "restartPolicy", "initContainers: [{name: i, image: app}], restartPolicy", 1),
			"whatif --only pull", 0, "Undisturbed: completes", "",
		},
		"quota that a TTL frees": {backup + oneJob + annotatedJob("name: a", "ttlSecondsAfterFinished: 0, ", "sleep 30h"), "run", 0, "", "error:"},
		"quota that stays full":  {backup + oneJob + annotatedJob("name: a", "", "sleep 30h"), "run", 3, "CronJob backup cannot create Jobs", ""},
		"short sleep":            {annotatedJob("name: a", deadline, "sleep 30; ./dump"), "lint", 0, "1 Job checked", "deadline"},
		"conditional sleep":      {annotatedJob("name: a", deadline, "./dump || sleep 300; ./end"), "lint", 0, "1 Job checked", "deadline-too-short"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			require.NoError(t, os.WriteFile("in.yaml", []byte(c.manifest), 0o600))
			status, stdout, stderr := clitest.Invoke(append(strings.Fields(c.command), "in.yaml")...)
			output := strings.Join(strings.Fields(stderr+stdout), " ")
			assert.Equal(t, c.status, status, output)
			assert.Contains(t, output, c.want)
			if c.unwanted != "" {
				assert.NotContains(t, output, c.unwanted)
			}
		})
	}
}
