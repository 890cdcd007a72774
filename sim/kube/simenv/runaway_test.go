package simenv

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/jobsim/jobsim/sim/workload"
)

// churn creates n Jobs, and deletes each of them unfinished. They are suspended, so that they cost no pods.
func (k task) churn(n int) {
	for i := range n {
		j := taskJob(fmt.Sprint("pay-", i))
		j.Spec.Suspend, j.Labels = new(true), map[string]string{"attempt": fmt.Sprint(i)}
		k.create(j)
		k.remove(j.Name, background)
	}
}

// noticesOf returns the facts in each notice about many Jobs that a search of s prints.
func noticesOf(t *testing.T, s *Scenario) (notices []string, report string, failed bool) {
	output := stderrOf(t, func() {
		var err error
		report, failed, err = s.explore(t)
		require.NoError(t, err)
	})
	for _, rest := range strings.Split(output, "jobsim: "+t.Name()+" has many Jobs ")[1:] {
		notice, _, hasAdvice := strings.Cut(rest, "\n"+runawayAdvice+"\n")
		assert.True(t, hasAdvice, output)
		notices = append(notices, notice)
	}
	return notices, report, failed
}

func TestNoticeOfManyJobs(t *testing.T) {
	const notice = `^in case none, after \S+ of virtual time\.\n  The case has had 100 Jobs \(99 deleted unfinished\)\. The latest is Job pay-99\.$`
	churns := func(n int) func(task) error {
		return func(k task) error {
			k.churn(n - 1)
			return k.outcomeOf(taskJob("pay-99"), errBroken)
		}
	}
	for name, test := range map[string]struct {
		scenario *Scenario
		change   func(*Scenario)
		want     string // a pattern for the only notice, or "" if there is none
	}{
		"an operator":      {scenario: asOperator(churns(100)), want: notice},
		"a function":       {scenario: asFunction(churns(101)), want: notice},
		"one Job fewer":    {scenario: asFunction(churns(99))},
		"its own Progress": {scenario: asFunction(churns(100)), change: func(s *Scenario) { s.Search.Progress = func(int) {} }},
		"Start without Result": {
			scenario: asOperator(churns(100)),
			change: func(s *Scenario) {
				operator := s.Operator
				s.Operator, s.Result, s.Start = nil, nil, func(t testing.TB, c *Case) { go operator(t, c) }
			},
			want: notice,
		},
		"the Jobs of a CronJob": {
			scenario: reporting(func(k task) { k.schedule("* * * * *", false) }),
			change: func(s *Scenario) {
				s.Result, s.For, s.Config.Workload = nil, 100*time.Minute+30*time.Second, workload.Succeed()
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := test.scenario
			s.Search.Case = undisturbedCase
			if test.change != nil {
				test.change(s)
			}
			notices, report, failed := noticesOf(t, s)
			assert.False(t, failed, report)
			if test.want == "" {
				assert.Empty(t, notices)
			} else if assert.Len(t, notices, 1) {
				assert.Regexp(t, test.want, notices[0])
			}
		})
	}
}

func TestOnlyARunWithFarMoreJobsGetsAnotherNotice(t *testing.T) {
	for extra, want := range map[int]int{99: 1, 100: 2} {
		s := reporting(func(k task) {
			n := 100
			phase := k.await(k.create(taskJob("work")), func(j *batchv1.Job) bool {
				if *j.Spec.Suspend {
					n = 100 + extra
				}
				return false
			})
			k.churn(n)
			k.report(phase)
		}, "suspend")
		s.Search.Case = "suspend@10s"
		notices, report, _ := noticesOf(t, s)
		require.Len(t, notices, want, report)
		assert.Regexp(t, "(?s)in case none,.* has had 100 Jobs", notices[0])
		if want == 2 {
			assert.Regexp(t, "(?s)in case suspend@10s,.* has had 201 Jobs", notices[1])
		}
	}
}

func TestASlowCaseCountsItsJobs(t *testing.T) {
	for jobs, want := range map[int]string{
		10:  "",
		11:  "  The case has had 11 Jobs (10 deleted unfinished). The latest is Job pay-9.\n",
		100: "  The case has had 100 Jobs (99 deleted unfinished). The latest is Job pay-98.\n" + runawayAdvice + "\n",
	} {
		var x *exploration
		var notice string
		s := asFunction(func(k task) error {
			err := k.outcomeOf(taskJob("first"), errBroken)
			k.remove("first", background) // it has finished
			k.churn(jobs - 1)
			notice = slowNotice(t, x)
			return err
		})
		s.Search.Case = undisturbedCase
		x, err := newExploration(t, *s)
		require.NoError(t, err)
		_, err = x.Search.Explore(t.Context())
		require.NoError(t, err)
		_, got, _ := strings.Cut(notice, "(status 200).\n")
		assert.Equal(t, want, got, notice)
	}
}

func TestAStallWhileJobsAreCreated(t *testing.T) {
	const ticksOfAStall = int(time.Minute / tickInterval)
	for name, test := range map[string]struct {
		jobs      int
		pause     time.Duration // from the last Job to the end of the stall
		isRunaway bool
	}{
		"a flood":               {jobs: 500, pause: time.Second, isRunaway: true},
		"a slow flood":          {jobs: 11, pause: 4 * time.Second, isRunaway: true},
		"few Jobs":              {jobs: 10, pause: time.Second},
		"a flood that ended":    {jobs: 40, pause: 6 * time.Second},
		"40 Jobs, then a mutex": {jobs: 40, pause: 55 * time.Second},
	} {
		var created atomic.Int64
		w := watchdog{countedJobs: func() jobCount { return jobCount{created: int(created.Load()), latest: "pay-x"} }}
		ticks := make(chan time.Time)
		go func() {
			began, lastJobTick := time.Now(), ticksOfAStall-int(test.pause/tickInterval)
			for i := 1; i <= ticksOfAStall; i++ {
				created.Store(int64(test.jobs * min(i, lastJobTick) / lastJobTick))
				ticks <- began.Add(time.Duration(i) * tickInterval)
			}
		}()
		err := w.wait(nil, ticks)
		if test.isRunaway {
			const format = "virtual time has stood still at about 0s for 1m of real time, while Jobs keep being created. " +
				"The case has had %d Jobs. The latest is Job pay-x.\n%s"
			assert.EqualError(t, err, fmt.Sprintf(format, test.jobs, runawayAdvice), name)
		} else {
			assert.ErrorContains(t, err, "These goroutines keep it from advancing", name)
			assert.NotContains(t, err.Error(), runawayAdvice, name)
		}
	}
}

func TestTheWatchdogCountsTheJobsOfTheRun(t *testing.T) {
	s := asFunction(func(k task) error { return k.outcomeOf(taskJob("pay"), errBroken) })
	s.Search.Case = undisturbedCase
	x, err := newExploration(t, *s)
	require.NoError(t, err)
	_, err = x.Search.Explore(t.Context())
	require.NoError(t, err)
	assert.Equal(t, jobCount{created: 1, latest: "pay"}, x.watchdog.countedJobs())
}

func TestJobsThatKeepChanging(t *testing.T) {
	// repeats runs one Job after the other, and names each after the time.
	var runTime time.Duration
	repeats := func(k task) error {
		for k.ctx.Err() == nil {
			k.create(taskJob(fmt.Sprint("pay-", time.Now().Unix())))
			time.Sleep(runTime)
		}
		return nil
	}
	withoutResult := func(work func(task) error) *Scenario {
		s := asOperator(work)
		s.Result = nil
		return s
	}
	for name, test := range map[string]struct {
		as        func(func(task) error) *Scenario
		runTime   time.Duration
		hasAdvice bool
	}{
		"a function":  {as: asFunction, runTime: 130 * time.Minute, hasAdvice: true},
		"an operator": {as: asOperator, runTime: 130 * time.Minute, hasAdvice: true},
		"no result":   {as: withoutResult, runTime: 130 * time.Minute, hasAdvice: true},
		"ten Jobs":    {as: withoutResult, runTime: 150 * time.Minute},
	} {
		runTime = test.runTime
		s := test.as(repeats)
		s.Search.Case, s.Config.Workload = undisturbedCase, workload.MustParseRun(fmt.Sprint("succeed after ", runTime))
		report, failed, err := s.explore(t)
		require.NoError(t, err)
		assert.True(t, failed, report)
		assert.Contains(t, report, "set Scenario.For", name)
		assert.Equal(t, test.hasAdvice, strings.Contains(report, "The case has had more than 10 Jobs."), "%s: %s", name, report)
		assert.Equal(t, test.hasAdvice, strings.Contains(report, "does not find its earlier Job"), "%s: %s", name, report)
	}
}

// The fixed twin follows the advice to compare only the fields that the code sets.
func TestReplacingAJobWhoseSpecSeemsToDiffer(t *testing.T) {
	replaces := func(isCurrent func(want, stored *batchv1.Job) bool) *Scenario {
		s := asOperator(func(k task) error {
			for range 100 { // the bound spares the test a flood
				want, stored := taskJob("pay"), k.create(taskJob("pay"))
				if isCurrent(want, stored) {
					break
				}
				_ = k.Client.Delete(k.ctx, stored, client.PropagationPolicy("Background"))
			}
			return k.outcomeOf(taskJob("pay"), errBroken)
		})
		s.Search.Case = undisturbedCase
		return s
	}
	notices, _, _ := noticesOf(t, replaces(func(want, stored *batchv1.Job) bool {
		return equality.Semantic.DeepEqual(want.Spec.Template.Spec, stored.Spec.Template.Spec)
	}))
	assert.Len(t, notices, 1)

	notices, report, failed := noticesOf(t, replaces(func(want, stored *batchv1.Job) bool {
		return want.Spec.Template.Spec.Containers[0].Image == stored.Spec.Template.Spec.Containers[0].Image
	}))
	assert.Empty(t, notices)
	assert.False(t, failed, report)
}
