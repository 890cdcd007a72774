package whatifcmd_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/dev/cputime"
	"github.com/jobsim/jobsim/internal/dev/slow"
)

// pollers returns n brief CronJobs that take no processor from a quota, and run every so many minutes.
func pollers(n, minutes int) (list []tenant) {
	for i := range n {
		list = append(list, tenant{
			name: fmt.Sprint("poll-", i), schedule: fmt.Sprintf("%d-59/%d * * * *", i%minutes, minutes), runTime: "10s",
			cron: forbids, job: "activeDeadlineSeconds: 55, ",
		})
	}
	return list
}

// reindexAndInvoice returns two CronJobs for those weekdays. With room for one, the invoice fails whenever both run.
func reindexAndInvoice(reindexDays, invoiceDays string) []tenant {
	return []tenant{
		{name: "reindex", schedule: "0 5 * * " + reindexDays, runTime: "3h", cpu: 1, cron: forbids, job: "activeDeadlineSeconds: 36000, "},
		{name: "invoice", schedule: "30 5 * * " + invoiceDays, runTime: "10m", cpu: 1, cron: forbids, job: halfAnHour},
	}
}

var weekly = tenant{name: "weekly", schedule: "0 6 * * 1", runTime: "30m", cpu: 1, cron: forbids, job: "activeDeadlineSeconds: 7200, "}

// busyNamespaces have more runs in a week than whatif simulates, except for the last.
var busyNamespaces = map[string]struct{ input, want string }{
	"a weekly run": {input: underQuota("pods: 5", append(pollers(8, 5), weekly)...)},
	"every minute": {input: underQuota("pods: 2", append(pollers(2, 1), weekly)...)},
	"a loss on Wednesdays": {
		input: underQuota("requests.cpu: 1", append(pollers(8, 5), reindexAndInvoice("3", "3")...)...),
		want:  "invoice neverCompletes",
	},
	"losses on days that are not simulated": {
		input: underQuota("requests.cpu: 1", append(reindexAndInvoice("0-3", "*"), pollers(3, 1)...)...),
		want:  "reindex not checked, invoice not checked, poll-0 not checked, poll-1 not checked, poll-2 not checked",
	},
	"those losses in a calm namespace": {
		input: underQuota("requests.cpu: 1", reindexAndInvoice("0-3", "*")...),
		want:  "invoice neverCompletes",
	},
}

func TestTheGateChecksABusyNamespace(t *testing.T) {
	slow.Test(t)
	for name, c := range busyNamespaces {
		t.Run(name, func(t *testing.T) {
			clitest.InDirectory(t, c.input)
			assert.Equal(t, c.want, criticalVerdicts(t, "in.yaml"))
		})
	}
}

func BenchmarkGateOfBusyNamespaces(b *testing.B) {
	for name, c := range busyNamespaces {
		b.Run(name, func(b *testing.B) {
			clitest.InRepository(b, files{"in.yaml": c.input})
			before := cputime.Used()
			for b.Loop() {
				criticalVerdicts(b, "in.yaml")
			}
			b.ReportMetric(float64(cputime.Used()-before)/float64(time.Second)/float64(b.N), "processor-s")
		})
	}
}
