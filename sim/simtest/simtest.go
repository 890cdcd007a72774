// Package simtest runs simulated Kubernetes Jobs in Go tests. It wraps package sim and handles
// its errors for you.
//
// [RunJob] simulates one Job and returns its result:
//
//	r := simtest.RunJob(t, job.New("pi", "perl:5.34"), workload.MustParseRun("fail after 1s"))
//	if r.Status != job.Failed {
//		t.Errorf("status = %s, want Failed", r.Status)
//	}
//
// To test manifest files, several objects or a configured cluster, create the cluster with [Load]
// or [New] and pass it to [Run]:
//
//	c := simtest.Run(t, simtest.Load(t, "testdata/flaky.yaml"))
//	r := c.Result("default", "flaky")
//
// [Explore] checks an assertion against every failure at every moment, and reports the smallest
// history that breaks it. [ExploreProgram] does the same with your own Go code as the container.
//
// Every function calls t.Fatal if it gets an error. The clusters always have
// [sim.Config.RecordRuns] set. If the test fails for any reason, simtest logs the seed and an
// explanation of each Job. If a test runs more than ten simulations, only the last ten before the
// failure are logged.
package simtest

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/firstrun"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/load"
	"github.com/jobsim/jobsim/sim/workload"
)

// RunJob calls [sim.RunJob] and fails the test if it returns an error. A Job that fails or waits
// forever does not fail the test; check the result's Status.
func RunJob(t testing.TB, j *job.Job, w workload.Workload) sim.Result {
	t.Helper()
	r, err := sim.RunJob(j, w)
	if r.Status != "" { // the Job has run, even if the run ended with an error
		const defaultSeed = 0 // sim.RunJob sets no seed
		logOnFailure(t, func() (uint64, string) { return defaultSeed, r.String() })
	}
	if err != nil {
		t.Fatal(err)
	}
	logAssumedSuccess(t, w, j)
	return r
}

// New returns a new cluster that contains the objects and has not run yet. It fails the test if cfg
// or an object is invalid. If cfg has no Workload, New logs that every container is assumed to succeed.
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
	logAssumedSuccess(t, cfg.Workload, objects...)
	logOnFailure(t, func() (uint64, string) { return c.Seed(), c.Explain() })
	return c
}

// logAssumedSuccess logs that the objects' containers are assumed to succeed. It does nothing if w is not
// nil, because w then says how the containers behave.
func logAssumedSuccess(t testing.TB, w workload.Workload, objects ...jobsim.Object) {
	t.Helper()
	if w != nil {
		return
	}
	subject := "every container"
	if names := describeContainers(objects); len(names) > 0 {
		subject = strings.Join(legible.Items(names, legible.MaxNames), ", ")
	}
	t.Log("jobsim:", load.Assumption{Kind: load.AssumedSuccess, Subject: subject})
}

// describeContainers returns a phrase such as "container main of job pi" for each container of the objects.
func describeContainers(objects []jobsim.Object) []string {
	var phrases []string
	for _, o := range objects {
		kind, spec, _ := firstrun.Attempt(o)
		if spec == nil { // the object has no pods
			continue
		}
		for _, c := range slices.Concat(spec.InitContainers, spec.Containers) {
			phrases = append(phrases, "container "+c.Name+" of "+kind+" "+firstrun.Name(o))
		}
	}
	return phrases
}

// Load returns a new cluster that contains the objects in the manifest files and has not run yet.
// Workload documents in or next to the files decide what the containers do; see [load.Files].
// Without a Workload, a container follows its command or is assumed to succeed, as in
// [load.Input.Prepare]. Load logs these assumptions and any input that jobsim does not simulate. It
// fails the test if a file cannot be loaded.
func Load(t testing.TB, files ...string) *sim.Cluster {
	t.Helper()
	return LoadInto(t, sim.Config{}, files...)
}

// LoadInto is like [Load], but creates the cluster with the given Config.
func LoadInto(t testing.TB, cfg sim.Config, files ...string) *sim.Cluster {
	t.Helper()
	in := loadFiles(t, cfg, files...)
	// Prepare is called only to log what it assumes about containers that have no Workload. Its error is
	// ignored here, because creating or running the cluster then fails too.
	strict := in.Workload != nil // a Workload in the files must cover every container, as Input.Config requires
	run, err := in.Prepare(load.Options{Config: cfg, Strict: strict})
	if err == nil {
		for _, a := range run.Assumptions {
			t.Log("jobsim:", a)
		}
	}
	return New(t, in.Config(cfg), in.Objects...)
}

// loadFiles reads the files for a cluster with the given Config, and logs their warnings.
func loadFiles(t testing.TB, cfg sim.Config, files ...string) *load.Input {
	t.Helper()
	// The loader needs the names of the schedulers, or it would warn about the pods that use them.
	ownSchedulers := slices.Collect(maps.Keys(cfg.Schedulers))
	loader := load.Loader{Schedulers: slices.Concat(cfg.ExternalSchedulers, ownSchedulers)}
	in, err := loader.Files(files...)
	if err != nil {
		t.Fatal(err)
	}
	for _, w := range in.Warnings {
		t.Log("Warning:", w)
	}
	for _, text := range in.Setup.Warnings(in.Objects) {
		t.Log("Warning:", text)
	}
	return in
}

// Run runs c until every Job has finished and every pod has terminated, and returns c. It fails the
// test if [sim.Cluster.Run] returns an error, for example because a Job would wait forever.
func Run(t testing.TB, c *sim.Cluster) *sim.Cluster {
	t.Helper()
	if err := c.Run(); err != nil {
		t.Fatal(err)
	}
	return c
}
