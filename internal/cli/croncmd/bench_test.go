package croncmd_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/dev/cputime"
)

// cronJobDocument returns a CronJob whose Jobs have the given fields, which must end in a comma.
func cronJobDocument(name, schedule, fields string) string {
	return fmt.Sprintf("---\n{apiVersion: batch/v1, kind: CronJob, metadata: {name: %s}, spec: {schedule: %q, jobTemplate: {spec: {%s %s}}}}\n",
		name, schedule, fields, clitest.PayPod)
}

// BenchmarkCron reports the processor time for 90 days of 30 hourly CronJobs and one more document, as a
// multiple of the time without that document.
func BenchmarkCron(b *testing.B) {
	var plain strings.Builder
	for i := range 30 {
		plain.WriteString(cronJobDocument(fmt.Sprint("c", i), fmt.Sprint(i, " * * * *"), ""))
	}
	for _, c := range []struct{ name, document string }{
		{"roomy quota", clitest.QuotaDocument("default", "pods: 10000, count/jobs.batch: 1000")},
		{"LimitRange", "---\n{apiVersion: v1, kind: LimitRange, metadata: {name: l}, spec: {limits: [{type: Container, default: {memory: 512Mi}}]}}\n"},
		{"suspended CronJob", "---\n" + suspendedCronJob},
		{"wide CronJob", cronJobDocument("wide", "0 3 1 * *", "completions: 600, parallelism: 600,")},
		{"late failure", cronJobDocument("late", "0 3 1 3 *", "activeDeadlineSeconds: 30,")},
	} {
		b.Run(c.name, func(b *testing.B) {
			b.Chdir(b.TempDir())
			var used [2]time.Duration
			for b.Loop() {
				for i, text := range []string{plain.String() + c.document, plain.String()} {
					require.NoError(b, os.WriteFile("in.yaml", []byte(text), 0o600))
					before := cputime.Used()
					status, _, stderr := clitest.Invoke("cron", "in.yaml", "--for=2160h", "--do=succeed after 1m..5m")
					require.Zero(b, status, stderr)
					used[i] += cputime.Used() - before
				}
			}
			b.ReportMetric(float64(used[0])/float64(used[1]), "times-plain")
		})
	}
}
