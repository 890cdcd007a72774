package cli

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

const ignoresExitOne = `{podFailurePolicy: {rules: [{action: Ignore, onExitCodes: {operator: In, values: [1]}}]},
  template: {spec: {restartPolicy: Never, containers: [{name: m, image: x}]}}}`

func TestEndlessRetries(t *testing.T) {
	const plain = "apiVersion: batch/v1\nkind: Job\nmetadata: {name: a}\nspec: " + ignoresExitOne
	cronJob := func(policy string) string {
		const format = "apiVersion: batch/v1\nkind: CronJob\nmetadata: {name: c}\nspec: {schedule: '0 */6 * * *', concurrencyPolicy: %s, jobTemplate: {spec: %s}}"
		return fmt.Sprintf(format, policy, ignoresExitOne)
	}
	for name, test := range map[string]struct {
		input, until string
		status       int
		stderr       string
	}{
		"Job":     {plain, "", exitBound, "stopped at 6s: job default/a would retry forever"},
		"--until": {plain, "1h", exitBound, "stopped at 1h0m0s: reached the --until limit"},
		"Forbid":  {cronJob("Forbid"), "", exitBound, "Job c-29454120 is stuck"},
		"Allow":   {cronJob("Allow"), "", exitBound, "several Jobs are stuck; the first is c-29454120"},
		"Replace": {cronJob("Replace"), "", exitComplete, ""},
	} {
		t.Run(name, func(t *testing.T) {
			flags := []string{"--do", "exit 1 after 5s"}
			if test.until != "" {
				flags = append(flags, "--until", test.until)
			}
			status, stdout, stderr := program(t, flags, test.input)
			assert.Equal(t, test.status, status)
			assert.Contains(t, stderr, test.stderr)
			assert.Contains(t, stdout, "Rule 0 of the podFailurePolicy (Ignore)")
		})
	}
}

func TestUntilWaitsForChangesThatAreDue(t *testing.T) {
	const cluster = "---\napiVersion: jobsim.dev/v1alpha1\nkind: Cluster\nnodes: [{name: a}, {name: b}]\nsteps: [{at: 2m, %s: a}]"
	for _, test := range []struct {
		step, until, end string
		podStays         bool
	}{
		{"removeNode", "2h", "2m40s", false},
		{"removeNode", "2m10s", "2m0s", true},
		{"loseNode", "2h", "7m50s", false},
		{"cordonNode", "2h", "2m0s", true}, // the timer for the finished Job's deadline is no change
	} {
		t.Run(test.step+" "+test.until, func(t *testing.T) {
			flags := []string{"--do", "succeed after 1m", "--set", "activeDeadlineSeconds=3600", "--until", test.until}
			status, stdout, stderr := program(t, flags, good+fmt.Sprintf(cluster, test.step))
			assert.Equal(t, exitComplete, status, stderr)
			assert.Contains(t, stdout, "# "+test.end+" later")
			assert.Equal(t, test.podStays, !strings.Contains(stderr, "No resources found"), stdout)
		})
	}
}
