package simtest

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
)

func TestLaterRuns(t *testing.T) {
	const done, failed, noJob = job.Complete, job.Failed, job.ConditionType("")
	type statuses = []job.ConditionType
	for _, c := range []struct {
		name, schedule string
		policy         cronjob.ConcurrencyPolicy
		laterRuns      int
		first, later   time.Duration // how long the runs take
		want           statuses
	}{
		{"one", "@hourly", cronjob.AllowConcurrent, 1, 0, time.Minute, statuses{done}},
		{"more than the history keeps", "@daily", cronjob.AllowConcurrent, 7, 0, 0, statuses{done, failed, done, done, done, done, done}},
		{"the last run outlasts its period", "@hourly", cronjob.ForbidConcurrent, 1, 0, 90 * time.Minute, statuses{done}},
		{"times during the first Job", "@hourly", cronjob.ForbidConcurrent, 1, 150 * time.Minute, 0, statuses{noJob, done, failed}},
	} {
		t.Run(c.name, func(t *testing.T) {
			cron := cronjob.New("pay", c.schedule, payJob().WithBackoffLimit(0))
			cron.Spec.ConcurrencyPolicy = c.policy
			var got statuses
			ExploreProgram(t, Scenario{Job: cron, LaterRuns: c.laterRuns, Search: explore.Search{Case: "none"}}, func(t testing.TB) Program {
				var runs atomic.Int32
				main := func(ctx context.Context) error {
					switch runs.Add(1) {
					case 1:
						return sleep(ctx, c.first)
					case 3:
						return errors.New("the third run fails")
					}
					return sleep(ctx, c.later)
				}
				return Program{main, func(first sim.Result) {
					assert.Equal(t, job.Complete, first.Status)
					for _, r := range LaterRuns(t) {
						got = append(got, r.Status)
					}
				}}
			})
			assert.Equal(t, c.want, got)
		})
	}
}

func TestLaterRunCatchesUp(t *testing.T) {
	for _, c := range []struct {
		name, lockFormat string
		laterRuns        int
		wantFailure      string
	}{
		{"a lock that never expires", "lock", 2, `lock, is killed.*Later runs:\n  Job pay-\d+ completed`},
		{"a lock for each hour", "15", 2, ""},
		{"a lock for each hour, without later runs", "15", 0, "is killed"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := Scenario{Job: cronjob.New("pay", "@hourly", payJob().WithBackoffLimit(0)), LaterRuns: c.laterRuns, WantFailure: c.wantFailure}
			ExploreProgram(t, s, func(t testing.TB) Program {
				var locks sync.Map
				var isDone atomic.Bool
				main := func(ctx context.Context) error {
					Step(ctx, "lock")
					if _, isTaken := locks.LoadOrStore(time.Now().Format(c.lockFormat), true); !isTaken {
						Step(ctx, "work")
						isDone.Store(true)
					}
					return nil
				}
				return Program{main, func(sim.Result) { assert.True(t, isDone.Load()) }}
			})
		})
	}
}

func TestLaterRunsMisuse(t *testing.T) {
	cron := cronjob.New("pay", "@hourly", payJob())
	inCheck := func(t testing.TB) Program { return Program{oneStep, func(sim.Result) { LaterRuns(t) }} }
	assert.Contains(t, record(t, Scenario{Job: payJob(), LaterRuns: 1}, inCheck).Messages(), "it must be 0 for a Job")
	assert.Contains(t, record(t, Scenario{Job: cron, LaterRuns: -1}, inCheck).Messages(), "LaterRuns is -1")
	assert.Contains(t, record(t, Scenario{Job: cron}, inCheck).Messages(), "only if Scenario.LaterRuns is set")
}
