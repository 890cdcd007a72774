package simtest

import (
	"errors"
	"flag"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/workload"
)

var caseFlag = flag.String("jobsim.case", "", "run only this `case` of simtest.Explore or simtest.Search")

// Explore runs the Job undisturbed, and then with each disruption at each moment that can matter.
// It calls check with each result, one call at a time. If an assertion on check's t fails, the test
// fails with the smallest failing case, its explanation and the command that replays it.
//
// Without disruptions, Explore tries the [explore.Transient] ones. With a lasting one, the Job may
// never end; its status is then [sim.JobRunning]. For longer histories or other objects, use [Search].
func Explore(t testing.TB, j *job.Job, w workload.Workload, check func(t testing.TB, r sim.Result), disruptions ...explore.Disruption) {
	t.Helper()
	var checking sync.Mutex
	Search(t, explore.Search{Disruptions: disruptions}, func(t testing.TB, trial *explore.Trial) {
		t.Helper()
		c, err := sim.New(trial.Config(sim.Config{Workload: w, RecordRuns: true, DetectEndlessRetries: true}))
		if err != nil {
			t.Fatal(err)
		}
		created, err := sim.Create(c, j)
		if err == nil {
			err = c.Run()
		}
		if _, stuck := errors.AsType[*sim.IdleError](err); err != nil && !stuck {
			t.Fatal(err)
		}
		r := c.Result(created.Namespace, created.Name)
		t.Log(r)
		checking.Lock()
		defer checking.Unlock()
		check(t, r)
	})
	logDefault(t, w, j)
}

// Search is the general form of [Explore]. It sets s.Run to a function that calls run, which must
// build a cluster from the result of [explore.Trial.Config], run it and make its assertions on the t
// that it receives. Unless s.Workers is 1, the calls are concurrent.
//
// That t only records whether the case fails. Search runs the smallest failing case once more with
// the test's own t, which prints the messages. With "go test -args -jobsim.case=NAME", it runs only
// the named case.
func Search(t testing.TB, s explore.Search, run func(t testing.TB, trial *explore.Trial)) {
	t.Helper()
	if *caseFlag != "" {
		s.Case = *caseFlag
	}
	s.Run = func(trial *explore.Trial) error { return (&quiet{TB: t}).run(func(t testing.TB) { run(t, trial) }) }
	report, err := s.Explore(t.Context())
	switch {
	case err != nil && s.Case == "": // the undisturbed run may have failed before it was set up
		t.Error(err)
	case err != nil:
		t.Fatal(err)
	case report.Smallest == nil && len(report.Results) == 1 && s.Case == "":
		t.Fatal("jobsim: nothing could be disrupted; the test must create a Job and run the cluster")
	case report.Smallest == nil:
		t.Log("jobsim:", report)
		return
	default:
		s.Case = report.Smallest.Case
		t.Errorf("jobsim: %v\nReplay it with: go test -run '^%s$' -args -jobsim.case=%s", report, testPattern(t.Name()), s.Case)
	}
	s.Run = func(trial *explore.Trial) error {
		t.Helper()
		run(t, trial)
		return errFailed
	}
	_, _ = s.Explore(t.Context()) // the test has already failed
}

// testPattern returns the part of a -run pattern between ^ and $, for use in single quotes.
func testPattern(name string) string {
	return strings.NewReplacer("/", "$/^", "'", `'\''`).Replace(regexp.QuoteMeta(name))
}

var errFailed = errors.New("an assertion failed")

// quiet is the testing.TB of one case. It prints nothing, and keeps a failure from the test.
type quiet struct {
	testing.TB
	mu              sync.Mutex
	failed, skipped bool
	cleanups        []func()
}

// run calls f and then the cleanup functions, and returns an error if any of them fails or panics.
func (q *quiet) run(f func(testing.TB)) error {
	q.cleanups = append(q.cleanups, func() { f(q) })
	for n := len(q.cleanups); n > 0; n = len(q.cleanups) {
		next := q.cleanups[n-1]
		q.cleanups = slices.Delete(q.cleanups, n-1, n)
		var done sync.WaitGroup
		done.Go(func() { // a goroutine of its own, which FailNow may end
			defer func() {
				if recover() != nil {
					q.Fail()
				}
			}()
			next()
		})
		done.Wait()
	}
	if q.Failed() {
		return errFailed
	}
	return nil
}

func (q *quiet) Fail() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.failed = true
}

func (q *quiet) Failed() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.failed
}

func (q *quiet) Cleanup(f func()) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.cleanups = append(q.cleanups, f)
}

func (q *quiet) FailNow()              { q.Fail(); runtime.Goexit() }
func (q *quiet) Error(...any)          { q.Fail() }
func (q *quiet) Errorf(string, ...any) { q.Fail() }
func (q *quiet) Fatal(...any)          { q.FailNow() }
func (q *quiet) Fatalf(string, ...any) { q.FailNow() }
func (q *quiet) SkipNow()              { q.skipped = true; runtime.Goexit() }
func (q *quiet) Skip(...any)           { q.SkipNow() }
func (q *quiet) Skipf(string, ...any)  { q.SkipNow() }
func (q *quiet) Skipped() bool         { return q.skipped }
func (q *quiet) Log(...any)            {}
func (q *quiet) Logf(string, ...any)   {}
func (q *quiet) Helper()               {}
