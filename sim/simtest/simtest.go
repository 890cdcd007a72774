// Package simtest makes tests of Jobs short.
//
//	r := simtest.RunJob(t, job.New("pi", "perl:5.34"), workload.MustParseRun("fail after 1s"))
//	if r.Status != job.Failed { t.Error(r) }
//
// For manifests, several objects or a cluster with settings, use [Load] or [New], then [Run]:
//
//	c := simtest.Run(t, simtest.Load(t, "testdata/flaky.yaml"))
//	r := c.Result("", "flaky")
//
// Any error ends the test. The clusters have [sim.Config.RecordRuns] set. If the test fails, for
// whatever reason, the explanation of each Job and the seed are logged.
package simtest

import (
	"testing"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/load"
	"github.com/jobsim/jobsim/sim/workload"
)

// RunJob is [sim.RunJob] for tests. An error ends the test; a Job that fails or waits forever
// does not.
func RunJob(t testing.TB, j *job.Job, w workload.Workload) sim.Result {
	t.Helper()
	r, err := sim.RunJob(j, w)
	logOnFailure(t, func() (uint64, string) { return 0, r.String() })
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// logOnFailure logs a seed and an explanation at the end of the test, if the test has failed.
func logOnFailure(t testing.TB, report func() (seed uint64, explanation string)) {
	t.Helper()
	t.Cleanup(func() {
		t.Helper()
		if t.Failed() {
			seed, explanation := report()
			t.Logf("jobsim, seed %d:\n%s", seed, explanation)
		}
	})
}

// New returns a cluster that holds the objects and in which nothing has
// happened yet.
func New(t testing.TB, cfg sim.Config, objects ...jobsim.Object) *sim.Cluster {
	t.Helper()
	cfg.RecordRuns = true
	c, err := sim.New(cfg)
	if err == nil {
		err = c.Create(objects...)
	}
	if err != nil {
		t.Fatal(err)
	}
	logOnFailure(t, func() (uint64, string) { return c.Seed(), c.Explain() })
	return c
}

// Load returns a cluster that holds the objects of manifest files, whose
// containers do what the workload documents in them and beside them say; see
// [load.Files]. Nothing has happened in it yet. What the manifests ask for and
// jobsim leaves out is logged.
func Load(t testing.TB, files ...string) *sim.Cluster {
	t.Helper()
	return LoadInto(t, sim.Config{}, files...)
}

// LoadInto is [Load] with a Config.
func LoadInto(t testing.TB, cfg sim.Config, files ...string) *sim.Cluster {
	t.Helper()
	in, err := load.Files(files...)
	if err != nil {
		t.Fatal(err)
	}
	for _, w := range in.Warnings {
		t.Log("Warning:", w)
	}
	cfg.RecordRuns = true
	c, err := in.Cluster(cfg)
	if err != nil {
		t.Fatal(err)
	}
	logOnFailure(t, func() (uint64, string) { return c.Seed(), c.Explain() })
	return c
}

// Run runs the cluster until every Job is finished and every pod has ended,
// and returns it.
func Run(t testing.TB, c *sim.Cluster) *sim.Cluster {
	t.Helper()
	if err := c.Run(); err != nil {
		t.Fatal(err)
	}
	return c
}
