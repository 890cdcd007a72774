package cli

import (
	"cmp"
	"context"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/dev/cputime"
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

// BenchmarkWhatifOfSchedules reports the processor time for a CronJob, as a multiple of the time for an
// hourly CronJob with the same run time.
func BenchmarkWhatifOfSchedules(b *testing.B) {
	for _, c := range []struct{ name, schedule, policy, flags string }{
		{"monthly", "@monthly", "Forbid", ""},
		{"an hour every minute", "* * * * *", "Allow", "--do=succeed after 1h"},
	} {
		b.Run(c.name, func(b *testing.B) {
			withSchedule := func(schedule string) string {
				return strings.Replace(payCronJob("concurrencyPolicy: "+c.policy+", ", ""), "*/5 * * * *", schedule, 1)
			}
			b.ReportMetric(costRatio(b, withSchedule(c.schedule), withSchedule("@hourly"), cmp.Or(c.flags, "--all")), "times-hourly")
		})
	}
}

// BenchmarkWhatifOfEqualPods reports the processor time for a Job of 100 equal pods, as a multiple of the
// time for a Job of one pod.
func BenchmarkWhatifOfEqualPods(b *testing.B) {
	wide := payJob("completionMode: Indexed, completions: 100, parallelism: 100, ")
	b.ReportMetric(costRatio(b, wide, payJob(""), "--all"), "times-one-pod")
}

// costRatio returns the processor time of whatif for the manifest, divided by the time for the reference.
func costRatio(b *testing.B, manifest, reference, flag string) float64 {
	b.Chdir(b.TempDir())
	var used [2]time.Duration
	for b.Loop() {
		for i, text := range []string{manifest, reference} {
			require.NoError(b, os.WriteFile("in.yaml", []byte(text), 0o600))
			before := cputime.Used()
			status, _, stderr := invoke("whatif", "in.yaml", "--all", flag)
			require.Zero(b, status, stderr)
			used[i] += cputime.Used() - before
		}
	}
	return float64(used[0]) / float64(used[1])
}
