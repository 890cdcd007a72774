package simtest_test

import (
	"flag"
	"fmt"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/workload"
)

// printing is a test that collects what it would print.
type printing struct {
	testing.TB
	out             string
	failed, skipped bool
	cleanups        []func()
}

func (p *printing) Log(args ...any)                   { p.out += fmt.Sprintln(args...) }
func (p *printing) Error(args ...any)                 { p.Log(args...); p.failed = true }
func (p *printing) Errorf(format string, args ...any) { p.Error(fmt.Sprintf(format, args...)) }
func (p *printing) Fatal(args ...any)                 { p.Error(args...); p.FailNow() }
func (p *printing) FailNow()                          { runtime.Goexit() }
func (p *printing) Fatalf(format string, args ...any) { p.Fatal(fmt.Sprintf(format, args...)) }
func (p *printing) Skip(args ...any)                  { p.Log(args...); p.skipped = true; runtime.Goexit() }
func (p *printing) Cleanup(f func())                  { p.cleanups = append(p.cleanups, f) }

func printed(t *testing.T, test func(testing.TB)) *printing {
	p := &printing{TB: t}
	var done sync.WaitGroup
	done.Go(func() { test(p) })
	done.Wait()
	for _, f := range p.cleanups {
		f()
	}
	return p
}

func explored(t *testing.T, j *job.Job, check func(testing.TB, sim.Result), disruptions ...explore.Disruption) *printing {
	return printed(t, func(t testing.TB) {
		simtest.Explore(t, j, workload.MustParseRun("succeed after 2m"), check, disruptions...)
	})
}

func completes(t testing.TB, r sim.Result) { require.Equal(t, job.Complete, r.Status) }

func TestExplorePasses(t *testing.T) {
	p := explored(t, job.New("pay", "pay:1"), completes)
	assert.False(t, p.failed, p.out)
	assert.Regexp(t, `^jobsim: Ran all \d+ cases: none failed.\n$`, p.out)
}

func TestExploreReportsTheSmallestFailureAndReplaysIt(t *testing.T) {
	j := job.New("pay", "pay:1").WithBackoffLimit(0)
	p := explored(t, j, completes, explore.Named("suspend", "drain")...)
	assert.True(t, p.failed)
	for _, want := range []string{
		"The smallest is drain@1s. At 1s, a node is drained (pod pay-",
		`set Search.Skip to []string{"drain"}.`, "call simtest.Search for that",
		"go test github.com/jobsim/jobsim/sim/simtest -run '^" + t.Name() + "$' -args -jobsim.case=drain@1s\n",
		"Job pay failed after 1s: BackoffLimitExceeded", `actual  : "Failed"`,
	} {
		assert.Contains(t, p.out, want)
	}

	require.NoError(t, flag.Set("jobsim.case", "drain@1s"))
	defer flag.Set("jobsim.case", "")
	assert.Contains(t, explored(t, j, completes).out, "Case drain@1s fails.")
	assert.Equal(t, "jobsim: Ran only case drain@1s, which passes.\n", explored(t, job.New("pay", "pay:1"), completes).out)
}

func TestExploreLetsTheCheckJudgeARunThatNeverEnds(t *testing.T) {
	ends := func(t testing.TB, r sim.Result) { assert.NotEqual(t, sim.JobRunning, r.Status) }
	lasting := explore.Named("fail-always", "hang", "bad-image")
	assert.Contains(t, explored(t, job.New("pay", "pay:1"), ends, lasting...).out, "The smallest is hang@0s.")
	assert.False(t, explored(t, job.New("pay", "pay:1").WithActiveDeadlineSeconds(3600), ends, lasting...).failed)
}

func TestExploreReportsAnInvalidJob(t *testing.T) {
	p := explored(t, job.New("Pay", "pay:1"), completes)
	assert.True(t, p.failed)
	assert.Contains(t, p.out, `The Job "Pay" is invalid`)
}

func TestACheckCanAskForConsequences(t *testing.T) {
	once := func(t testing.TB, _ sim.Result) {
		assert.False(t, simtest.Outcome(t).Has(explore.WorkRepeated), "twice")
	}
	assert.False(t, explored(t, job.New("pay", "pay:1"), once, explore.Named("oom")...).failed)
	assert.Regexp(t, `(?s)The smallest is lose-node@1s.*twice`, explored(t, job.New("pay", "pay:1"), once, explore.Named("lose-node")...).out)
	assert.Contains(t, printed(t, func(t testing.TB) { simtest.Outcome(t) }).out, "needs the t that simtest.Explore passes")
}

func TestEndlessRetriesEndAtALimit(t *testing.T) {
	slow.Test(t)
	p := explored(t, job.New("a", "a").WithBackoffLimit(1<<30), func(testing.TB, sim.Result) {}, explore.Named("fail-always")...)
	assert.False(t, p.failed)
	assert.Contains(t, p.out, "1 case, such as fail-always@0s, stopped while a Job could still end.")
}

func TestSearchKeepsTheDocumentsOfAManifest(t *testing.T) {
	for name, want := range map[string]time.Duration{
		"none":     11*time.Minute + time.Second,
		"drain@2m": 22*time.Minute + time.Second, // the Cluster document has no spare node
	} {
		simtest.Search(t, explore.Search{Case: name}, func(t testing.TB, trial *explore.Trial) {
			c := simtest.Run(t, simtest.LoadInto(t, trial.Config(sim.Config{}), "testdata/slow.yaml"))
			assert.Equal(t, want, c.Result("default", "slow").Duration)
		})
	}
}

func runsPay(t testing.TB, trial *explore.Trial) {
	simtest.Run(t, simtest.New(t, trial.Config(sim.Config{}), job.New("pay", "pay:1")))
}

func TestASearchThatDisruptsNothingDoesNotPass(t *testing.T) {
	skipsOthers := func(t testing.TB, trial *explore.Trial) {
		if trial.Case() != "none" {
			t.Skip("not ready")
		}
		runsPay(t, trial)
	}
	for _, c := range []struct {
		search  explore.Search
		run     func(testing.TB, *explore.Trial)
		skipped bool
		want    string
	}{
		{explore.Search{Budget: 1}, runsPay, false, "Search.Budget of 1"},
		{explore.Search{Disruptions: explore.Named("cron-down")}, runsPay, false, "No case tried cron-down"},
		{explore.Search{}, func(t testing.TB, trial *explore.Trial) { simtest.New(t, trial.Config(sim.Config{})) }, false, "must create a Job"},
		{explore.Search{}, func(t testing.TB, _ *explore.Trial) { t.Fatal("no database") }, false, "no database"},
		{explore.Search{}, func(t testing.TB, _ *explore.Trial) { t.Skip("not ready") }, true, "not ready"},
		{explore.Search{}, skipsOthers, true, "not ready"},
	} {
		p := printed(t, func(t testing.TB) { simtest.Search(t, c.search, c.run) })
		assert.Equal(t, c.skipped, p.skipped, p.out)
		assert.Equal(t, !c.skipped, p.failed, p.out)
		assert.Contains(t, p.out, c.want)
	}
}

func TestAReplayNeedsOneSearchWithTheCase(t *testing.T) {
	defer flag.Set("jobsim.case", "")
	for name, want := range map[string]string{"hang@0s": "Case hang@0s fails.", "hang@1h": `jobsim: -jobsim.case: case "hang@1h"`} {
		require.NoError(t, flag.Set("jobsim.case", name))
		p := printed(t, func(t testing.TB) {
			simtest.Explore(t, job.New("pay", "pay:1"), workload.Default(), func(testing.TB, sim.Result) {})
			simtest.Explore(t, job.New("pay", "pay:1"), workload.Default(), completes, explore.Lasting()...)
		})
		assert.True(t, p.failed)
		assert.Contains(t, p.out, want)
		assert.Equal(t, name == "hang@1h", strings.Contains(p.out, "jobsim: -jobsim.case"))
	}
}

func TestSearchCleansUpAfterEachCase(t *testing.T) {
	var calls []string
	simtest.Search(t, explore.Search{Disruptions: explore.Named("pull"), Workers: 1}, func(t testing.TB, trial *explore.Trial) {
		t.Cleanup(func() { calls = append(calls, "clean up") })
		calls = append(calls, trial.Case())
		runsPay(t, trial)
	})
	assert.Equal(t, []string{"none", "clean up", "pull@0s", "clean up"}, calls)
}

func TestExploreRecordsRunsAndDetectsEndlessRetries(t *testing.T) {
	codes := &job.PodFailurePolicyOnExitCodes{Operator: "In", Values: []int32{1}}
	ignore := job.PodFailurePolicyRule{Action: job.ActionIgnore, OnExitCodes: codes}
	hasRuns := func(t testing.TB, r sim.Result) { assert.NotEmpty(t, r.Runs) }
	p := explored(t, job.New("pay", "pay:1").WithPodFailurePolicy(ignore), hasRuns, explore.Named("fail-always")...)
	assert.Equal(t, "jobsim: Ran all 2 cases: none failed.\n", p.out)
}
