package runcmd_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

// TestOutsideFacts checks answers that depend on kubectl's YAML rules and on the time zone data.
func TestOutsideFacts(t *testing.T) {
	const template = `template: {spec: {restartPolicy: Never, containers: [{name: main, image: "app:1"}]}}`
	job := func(fields string) string {
		return "apiVersion: batch/v1\nkind: Job\nmetadata: {name: plain}\nspec:\n  " + fields + "\n  " + template + "\n"
	}
	cronJob := func(schedule, zone string) string {
		return "apiVersion: batch/v1\nkind: CronJob\nmetadata: {name: nightly}\nspec:\n  schedule: " + schedule +
			"\n  timeZone: " + zone + "\n  jobTemplate: {spec: {" + template + "}}\n"
	}
	run := func(manifest, args string) (int, string) {
		clitest.InDirectory(t, manifest)
		status, stdout, stderr := clitest.Invoke(strings.Fields(args)...)
		return status, stdout + stderr
	}

	t.Run("a merge key overrides the field above it", func(t *testing.T) {
		const args = "whatif in.yaml --only fail --require completes"
		status, output := run(job("backoffLimit: 3\n  <<: {backoffLimit: 0}"), args)
		assert.Equal(t, 1, status, output)
		status, output = run(job("<<: {backoffLimit: 0}\n  backoffLimit: 3"), args)
		assert.Zero(t, status, output)
	})
	t.Run("a schedule that starts with a star needs quotes", func(t *testing.T) {
		status, output := run(cronJob("*/30 * * * *", "Etc/UTC"), "lint in.yaml")
		assert.NotZero(t, status)
		assert.Contains(t, output, "quote a schedule that starts with a star")
		status, output = run(cronJob(`"*/30 * * * *"`, "Etc/UTC"), "lint in.yaml")
		assert.Zero(t, status, output)
	})
	t.Run("Vancouver no longer sets its clocks back", func(t *testing.T) {
		status, output := run(cronJob(`"30 1 * * *"`, "America/Vancouver"), "lint in.yaml")
		assert.Zero(t, status, output)
		assert.NotContains(t, output, "clock-change")
		_, output = run(cronJob(`"30 1 * * *"`, "America/Los_Angeles"), "lint in.yaml")
		assert.Contains(t, output, "clock-change")
	})
	t.Run("the version names the release of the time zones", func(t *testing.T) {
		_, output := run("", "version")
		assert.Regexp(t, `\nIANA time zones 20\d\d[a-z]+\n`, output)
		_, output = run("", "version -o json")
		assert.Regexp(t, `"timeZones": ?"20\d\d[a-z]+"`, output)
	})
}
