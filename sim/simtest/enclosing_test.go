package simtest

import (
	"flag"
	"runtime"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/search/casetest"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
)

// enclose calls test with a recorder as its t, and returns the recorder.
func enclose(t *testing.T, test func(outer testing.TB)) *casetest.Recorder {
	outer := casetest.NewRecorder(t.Context(), t)
	outer.Call(func() { test(outer) })
	outer.Close()
	return outer
}

func TestExploreWatchesTheEnclosingTest(t *testing.T) {
	const stops = "stopped, because an assertion failed on the enclosing test's t"
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(2)) // cases that have begun may still fail
	for name, test := range map[string]struct {
		backoffLimit int32
		fail         func(testing.TB)
		hadFailed    bool
		flaggedCase  string
		want         string
	}{
		"Fail":       {fail: testing.TB.Fail, want: "^jobsim: the search " + stops + ".*$"},
		"FailNow":    {fail: testing.TB.FailNow, want: "^jobsim: the search " + stops + ".*$"},
		"a replay":   {fail: testing.TB.Fail, flaggedCase: "fail@1s", want: "^jobsim: the search " + stops + ".*$"},
		"it holds":   {backoffLimit: 6, want: `^jobsim: Ran all \d+ cases: none failed`},
		"had failed": {backoffLimit: 6, hadFailed: true, want: `(?s)cannot see assertions.*Ran all \d+ cases`},
	} {
		t.Run(name, func(t *testing.T) {
			require.NoError(t, flag.Set("jobsim.case", test.flaggedCase))
			defer flag.Set("jobsim.case", "")
			failures := 0
			outer := enclose(t, func(outer testing.TB) {
				if test.hadFailed {
					outer.Fail()
				}
				Explore(outer, payJob().WithBackoffLimit(test.backoffLimit), nil, func(_ testing.TB, r sim.Result) {
					if r.Status != job.Complete {
						failures++
						test.fail(outer)
					}
				})
			})
			assert.Regexp(t, test.want, outer.Messages())
			assert.LessOrEqual(t, failures, 3)
		})
	}
}

func TestOneWorkerNamesTheCaseThatFailedTheEnclosingTest(t *testing.T) {
	outer := enclose(t, func(outer testing.TB) {
		Search(outer, explore.Search{Workers: 1}, func(t testing.TB, trial *explore.Trial) {
			Run(t, New(t, trial.Config(sim.Config{}), payJob()))
			assert.NotEqual(outer, "oom@1s", trial.Case())
		})
	})
	assert.Contains(t, outer.Messages(), "the search stopped in case oom@1s, because")
}
