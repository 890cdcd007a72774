package cli_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

func TestCommandsSayForeverOnlyOfAJobThatNeverEnds(t *testing.T) {
	const (
		gate     = "whatif --fail-on critical,not-checked "
		perIndex = "completionMode: Indexed, completions: 2, parallelism: 2, backoffLimitPerIndex: 1, "
	)
	timed := func(name, runTime, spec string) string {
		return strings.Replace(clitest.PayJob(spec), "name: pay", "name: "+name+", annotations: {jobsim.dev/run-time: "+runTime+"}", 1) + "\n"
	}
	withProxy := func(flags string) string {
		return strings.Replace(timed("a", "5m", ""), "image: x}", "image: x}, {name: p, image: p, command: [sh, -c, '/cloud-sql-proxy "+flags+"']}", 1)
	}
	quota := func(pods string) string { return clitest.QuotaDocument("default", "count/pods: "+pods) }
	clitest.InRepository(t, map[string]string{
		"narrow.yaml":     timed("a", "12m", "parallelism: 4, ") + quota("3"),
		"too-narrow.yaml": timed("a", "12m", "parallelism: 4, completions: 4, ") + quota("3"),
		"expiring.yaml":   timed("a", "1m", "ttlSecondsAfterFinished: 3600, ") + "---\n" + timed("b", "1m", "") + quota("1"),
		"lasting.yaml":    timed("a", "1m", "ttlSecondsAfterFinished: 31622401, ") + "---\n" + timed("b", "1m", "") + quota("1"),
		"restarting.yaml": strings.Replace(clitest.PayJob("parallelism: 2, backoffLimit: 1, "), "Never", "OnFailure", 1) + quota("1"),
		"parts.yaml":      strings.Replace(clitest.PayJob(perIndex), "Never", "OnFailure", 1),
		"cron.yaml":       strings.Replace(clitest.PollCronJob, "      template:", "      backoffLimit: 2147483647\n      template:", 1),
		"proxy.yaml":      withProxy("$DB"),
		"quitting.yaml":   withProxy("$DB --quitquitquit"),
		"pod.yaml":        "{apiVersion: v1, kind: Pod, metadata: {name: debug-<your-name>}, spec: {containers: [{name: c, image: x}]}}",
	})
	for _, c := range []struct {
		line   string
		status int
		want   string
	}{
		{"run narrow.yaml", 0, "completed after 12m1s"},
		{gate + "narrow.yaml", 0, ""},
		{"run too-narrow.yaml", 3, "forever"},
		{gate + "too-narrow.yaml", 1, "quota"},
		{"run expiring.yaml", 0, "completed after 1h2m4s"},
		{"run lasting.yaml --max-steps 1000", 3, "forever"}, // a TTL of over a year means "never"
		{"run restarting.yaml --do 'fail after 10m, hang'", 1, "BackoffLimitExceeded"},
		{"run restarting.yaml --do 'fail after 10m, hang' --set backoffLimit=2", 3, "forever"},
		{"run parts.yaml --do fail --max-steps 1000", 3, "forever"},
		{"run parts.yaml --do 'fail x30, succeed'", 0, "completed"},
		{"run cron.yaml --do fail", 3, "in effect no limit"},
		{"cron cron.yaml --do fail --for 1d", 0, "in effect no limit"},
		{gate + "parts.yaml --do fail", 1, "backoffLimitPerIndex does not count restarts"},
		{gate + "proxy.yaml", 1, "Cloud SQL"},
		{gate + "quitting.yaml", 0, ""},
		{"lint quitting.yaml pod.yaml", 0, "Warning: skipped documents"},
		{"lint pod.yaml", 2, "pod.yaml"},
	} {
		status, stdout, stderr := typeLine(t, c.line)
		assert.Equal(t, c.status, status, "%s\n%s%s", c.line, stdout, stderr)
		assert.Contains(t, stdout+stderr, c.want, c.line)
	}
}
