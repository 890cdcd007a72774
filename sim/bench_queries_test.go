package sim_test

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/dev/cputime"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kubectl"
	"github.com/jobsim/jobsim/sim/workload"
)

// A query asks a cluster about the named Job.
type query func(b *testing.B, c *sim.Cluster, name string)

func eventsOnJob(b *testing.B, c *sim.Cluster, name string) {
	require.NotEmpty(b, c.EventsOn(job.Kind, "default", name))
}

// kubectlQuery returns a query that runs a command line, in which NAME stands for the Job's name.
func kubectlQuery(line string) query {
	return func(b *testing.B, c *sim.Cluster, name string) {
		require.NoError(b, kubectl.Run(c, io.Discard, strings.Fields(strings.ReplaceAll(line, "NAME", name))...))
	}
}

// askAboutEachJob returns a shape.begin function that runs n Jobs. Only the queries afterwards are timed.
func askAboutEachJob(ask query) func(*testing.B, int) (*sim.Cluster, func()) {
	return func(b *testing.B, n int) (*sim.Cluster, func()) {
		c, run := manyJobs(nil)(b, n)
		run()
		return c, func() {
			for i := range n {
				ask(b, c, fmt.Sprint("job-", i))
			}
		}
	}
}

// askWhetherStuck returns a shape.begin function that starts n Jobs, of which a fifth get a node or a share of the
// quota. Only the calls of JobIsStuck are timed.
func askWhetherStuck(line string, hasQuota, want bool) func(*testing.B, int) (*sim.Cluster, func()) {
	return func(b *testing.B, n int) (*sim.Cluster, func()) {
		cfg := sim.Config{Workload: workload.MustParseRun(line), QuietQueue: true}
		if hasQuota {
			cfg.Quotas = []sim.PodQuota{{Namespace: "default", Name: "q", Pods: n / 5}}
		} else {
			cfg.Nodes = []sim.Node{{Name: "a", Pods: n / 5}}
		}
		c := newCluster(b, cfg)
		for i := range n {
			require.NoError(b, c.Create(job.New(fmt.Sprint("job-", i), "app:1")))
		}
		require.NoError(b, c.RunFor(30*time.Minute))
		return c, func() {
			for i := range n {
				require.Equal(b, want, c.JobIsStuck("default", fmt.Sprint("job-", i)))
			}
		}
	}
}

// BenchmarkQueries reports the processor time for one query about each of 5,000 Jobs, or five times -size. It
// should be at most 15 seconds for JobIsStuck, and 10 for the other queries.
func BenchmarkQueries(b *testing.B) {
	for _, s := range []shape{
		{name: "EventsOn", begin: askAboutEachJob(eventsOnJob)},
		{name: "describe", begin: askAboutEachJob(kubectlQuery("describe job NAME"))},
		{name: "events-for", begin: askAboutEachJob(kubectlQuery("events --for job/NAME"))},
		{name: "get-pods", begin: askAboutEachJob(kubectlQuery("get pods -l job-name=NAME"))},
		{name: "logs", begin: askAboutEachJob(kubectlQuery("logs job/NAME"))},
		{name: "JobIsStuck/node", begin: askWhetherStuck("succeed after 1h", false, false)},
		{name: "JobIsStuck/node-hang", begin: askWhetherStuck("hang", false, true)},
		{name: "JobIsStuck/quota", begin: askWhetherStuck("succeed after 1h", true, false)},
		{name: "JobIsStuck/quota-hang", begin: askWhetherStuck("hang", true, true)},
	} {
		b.Run(s.name, func(b *testing.B) {
			var used time.Duration
			for b.Loop() {
				_, ask := s.begin(b, 5**shapeSize)
				before := cputime.Used()
				ask()
				used += cputime.Used() - before
			}
			b.ReportMetric(used.Seconds()/float64(b.N), "s/loop")
			b.ReportMetric(0, "ns/op")
		})
	}
}
