package whatifcmd_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

// jobWithScript returns a Job whose container runs the script in bash.
func jobWithScript(name, script string) string {
	manifest := clitest.JobWith("", "", fmt.Sprintf("command: [bash, -c, %q],", script))
	return strings.Replace(manifest, "name: pi", "name: "+name, 1)
}

func TestWhatifShowsAHiddenExitCode(t *testing.T) {
	status, stdout, stderr := clitest.OnFile(t, jobWithScript("backup", "pg_dump shop | gzip > /backup/shop.gz"),
		"whatif", "--only", "fail", "--fail-on", "serious,not-checked")
	assert.Zero(t, status, stderr)
	assert.Contains(t, unwrapped(stdout), "in.yaml:4: hidden-exit-code: the container succeeds even if the dump fails")
}

func TestJobsThatShareAReportKeepTheirOwnFindings(t *testing.T) {
	piped, sound := "pg_dump | gzip > f", "pg_dump > f"
	input := strings.Join([]string{jobWithScript("a", piped), jobWithScript("b", sound), jobWithScript("c", piped)}, "---\n")
	status, stdout, stderr := clitest.OnFile(t, input, "whatif", "--fail-on", "critical,not-checked")
	assert.Zero(t, status, stderr)
	assert.Contains(t, unwrapped(stdout), "For default/a, default/c: jobsim lint reports hidden-exit-code")
}

func TestNoteOnALargeBackoffLimit(t *testing.T) {
	const (
		note = "Note: One bad index can use all 11 retries. From Kubernetes 1.29, a new Job can replace backoffLimit " +
			"with backoffLimitPerIndex: 6 and a small maxFailedIndexes"
		indexed = "completionMode: Indexed, completions: 12, backoffLimit: 0, "
	)
	wide := clitest.JobWith(indexed+"parallelism: 10,", "", "")
	for _, c := range []struct {
		name, manifest, change string
		hasNote                bool
	}{
		{"an Indexed Job", wide, "spec.backoffLimit: 11", true},
		{"a CronJob", clitest.PayCronJob("", indexed+"parallelism: 10, "), "spec.jobTemplate.spec.backoffLimit: 11", true},
		{"no indexes", strings.Replace(wide, "completionMode: Indexed, ", "", 1), "spec.backoffLimit: 11", false},
		{"OnFailure", strings.Replace(wide, "Never", "OnFailure", 1), "spec.backoffLimit: 11", false},
		{"a small limit", clitest.JobWith(indexed+"parallelism: 5,", "", ""), "spec.backoffLimit: 6", false},
		{"both limits", clitest.JobWith(indexed+"parallelism: 10, backoffLimitPerIndex: 20,", "", ""), "spec.backoffLimit: 11", false},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, stdout, stderr := clitest.OnFile(t, c.manifest, "whatif", "--only", "oom", "--budget", "4")
			assert.Contains(t, unwrapped(stdout), "Change: "+c.change+" ", stderr)
			if c.hasNote {
				assert.Contains(t, unwrapped(stdout), note)
			} else {
				assert.NotContains(t, stdout, "Note:")
			}
		})
	}
}

func TestEachContainerSleepsForItsOwnTime(t *testing.T) {
	container := func(name, seconds string) string {
		return fmt.Sprintf(`{name: %s, image: app, command: [sh, -c, "sleep $(N); work"], env: [{name: "N", value: %q}]}`, name, seconds)
	}
	containers := container("a", "600") + ", " + container("b", "900") + ", " + container("c", "$(JOB_COMPLETION_INDEX)")
	manifest := strings.Replace(clitest.JobWithPodSpec("restartPolicy: Never, containers: ["+containers+"]"),
		"backoffLimit: 2", "completionMode: Indexed, completions: 2", 1)
	_, stdout, stderr := clitest.OnFile(t, manifest, "whatif", "--case", "none")
	for _, want := range []string{"container a succeeds after 10m", "container b succeeds after 15m", "container c succeeds after 2m"} {
		assert.Contains(t, unwrapped(stdout), want, stderr)
	}
}
