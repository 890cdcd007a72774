package cli

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

// An interrupter calls interrupt once a write contains the text.
type interrupter struct {
	text      string
	interrupt func()
}

func (w interrupter) Write(p []byte) (int, error) {
	if strings.Contains(string(p), w.text) {
		w.interrupt()
	}
	return len(p), nil
}

func TestAnInterruptedSummaryHasTheFinishedJobs(t *testing.T) {
	defer func(was time.Duration) { progressEvery = was }(progressEvery)
	progressEvery = -1
	named := func(name, fields string) string { return strings.Replace(payJob(fields), "pay", name, 1) + "---\n" }
	inDirectory(t, named("first", "backoffLimit: 0, ")+named("second", "")+named("third", "backoffLimit: 0, completions: 2, "))
	interruptedAt := func(progress string) string {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		var stdout strings.Builder
		status := Run(ctx, []string{"whatif", "in.yaml", "--only", "oom", "--budget", "3"}, nil, &stdout, interrupter{progress, cancel})
		assert.Equal(t, exitBound, status)
		return stdout.String()
	}
	assert.Empty(t, interruptedAt("Job 1 of 3"))
	summary := interruptedAt("Job 3 of 3")
	assert.Contains(t, summary, "Interrupted: this summary covers only 2 of 3 Jobs and CronJobs.")
	assert.Contains(t, summary, "default/first")
	assert.NotContains(t, summary, "default/third")
}
