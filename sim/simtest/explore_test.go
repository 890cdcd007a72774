package simtest_test

import (
	"flag"
	"fmt"
	"runtime"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/workload"
)

// printing is a test that collects what it would print.
type printing struct {
	testing.TB
	out    string
	failed bool
}

func (p *printing) Log(args ...any)                   { p.out += fmt.Sprintln(args...) }
func (p *printing) Error(args ...any)                 { p.Log(args...); p.failed = true }
func (p *printing) Errorf(format string, args ...any) { p.Error(fmt.Sprintf(format, args...)) }
func (p *printing) Fatal(args ...any)                 { p.Error(args...); p.FailNow() }
func (p *printing) FailNow()                          { runtime.Goexit() }

func explored(t *testing.T, j *job.Job, check func(testing.TB, sim.Result), disruptions ...explore.Disruption) *printing {
	p := &printing{TB: t}
	var done sync.WaitGroup
	done.Go(func() { simtest.Explore(p, j, workload.MustParseRun("succeed after 2m"), check, disruptions...) })
	done.Wait()
	return p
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
		"go test -run '^" + t.Name() + "$' -args -jobsim.case=drain@1s\n",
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
