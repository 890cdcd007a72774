package verdicts

import (
	"regexp"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	"sigs.k8s.io/controller-runtime/pkg/event"

	"github.com/jobsim/jobsim/sim/kube/simenv"
	"github.com/jobsim/jobsim/sim/workload"
)

const day = 24 * time.Hour

// wantsJob creates the Job whenever it finds none. stillWantsJob does so after the result.
func wantsJob(r *round) string { return r.ensure("a") }
func stillWantsJob(r *round)   { r.ensure("a") }

// expiring returns an operator that would repeat a Job whose end it has missed. The Job has the TTL d.
func expiring(d time.Duration, after func(*round)) operator {
	return operator{only: "ttl", step: wantsJob, after: after, job: ttl(d)}
}

// and returns o with a change to its scenario.
func (o operator) and(change func(*simenv.Scenario)) operator {
	o.with = change
	return o
}

func wantSuccess(s *simenv.Scenario) {
	s.Check = func(t testing.TB, c *simenv.Case) {
		isDone, err := s.Result(t.Context(), c.Client)
		assert.True(t, isDone)
		assert.NoError(t, err)
	}
}

// assertReplays runs the first replay command in the report of a search, if that search has run.
func assertReplays(t *testing.T, report, want string) {
	if report == "" {
		return
	}
	command := regexp.MustCompile(`-run '(.*)' -args (\S+)`).FindStringSubmatch(report)
	require.NotNil(t, command)
	assert.Regexp(t, "(?s)"+want, runChild(t, command[1], command[2]))
}

func TestLongTTL(t *testing.T) {
	const repeats, excused = "Job created again, as in past-ttl\n", "Ran all 3 cases: none failed.*usually gives"
	hourly := expiring(time.Hour, stillWantsJob)
	report := search(t, "bug/hourly", "Ran all 4 cases: 1 failed.*"+repeats+`.*on purpose, add "ttl" to Search.Skip`, hourly)
	assert.NotContains(t, report, "usually gives")
	assertReplays(t, report, "Case past-ttl fails.*created again at 1h1m")
	search(t, "fixed/hourly", excused, expiring(time.Hour, nil))
	search(t, "fixed/daily", excused, expiring(day, nil))
	search(t, "bug/small-budget", repeats, hourly.and(func(s *simenv.Scenario) { s.Search.Budget = 2 }))
	search(t, "bug/short-cases", repeats, hourly.and(func(s *simenv.Scenario) { s.For = 5 * time.Minute }))
	hourly.work = workload.MustParseRun("succeed after 30m")
	search(t, "bug/slow-job", repeats, hourly)
	hourly.only = "ttl pull"
	search(t, "fixed/on-purpose", "", hourly.and(func(s *simenv.Scenario) { s.Search.Skip = []string{"ttl"} }))

	polling := func(every time.Duration, after func(*round)) operator {
		o := expiring(time.Hour, func(r *round) { r.again = every; after(r) })
		o.step = func(r *round) string { r.again = every; return wantsJob(r) }
		o.events.DeleteFunc = func(event.DeleteEvent) bool { return false }
		return o
	}
	search(t, "bug/polls", repeats, polling(10*time.Second, stillWantsJob))
	search(t, "bug/polls-slowly", repeats, polling(290*time.Second, stillWantsJob))
	search(t, "bug/polls-rarely-after-the-result", repeats, polling(time.Minute, func(r *round) {
		r.again = 25 * time.Minute
		stillWantsJob(r)
	}))
	search(t, "fixed/polls", excused, polling(10*time.Second, func(*round) {}))
	search(t, "fixed/deletes-the-resource", excused, expiring(3*time.Hour, func(r *round) {
		if stillWantsJob(r); r.finishedFor(2 * time.Hour) {
			r.remove(&r.ConfigMap)
		}
	}).and(wantSuccess))

	// Only a repeat after a success fails the test.
	const warns = "none failed.*case past-ttl.*Case past-ttl: .*"
	search(t, "warns/panics", warns+"panicked", expiring(time.Hour, func(r *round) { _ = r.get("a").Name[0] }))
	search(t, "warns/takes-success-back", warns+"reported the failure", expiring(time.Hour, func(r *round) {
		if r.get("a") == nil {
			r.Data["phase"] = failed
		}
	}))
	rejects := expiring(time.Hour, stillWantsJob)
	rejects.step = func(r *round) string {
		if wantsJob(r) == running {
			return running
		}
		return failed
	}
	search(t, "warns/retries-a-failure", warns+"created again",
		rejects.and(func(s *simenv.Scenario) { s.AcceptError = func(error) bool { return true } }))
}

func TestTTLThatIsSetAfterTheResult(t *testing.T) {
	setsTTL := func(r *round) {
		if j := r.get("a"); j != nil && j.Spec.TTLSecondsAfterFinished == nil {
			ttl(time.Hour)(j)
			try(r.Client.Update(r.ctx, j))
		}
	}
	o := operator{only: "ttl", step: wantsJob, after: setsTTL}
	search(t, "fixed/remembers", "no TTL of its own", o)
	o.after = func(r *round) { setsTTL(r); stillWantsJob(r) }
	search(t, "bug/repeats", "Job created again, as in past-ttl", o)
}

func TestTTLOverADay(t *testing.T) {
	const long = day + time.Second
	report := search(t, "warns/untried", "was not tried.*set Scenario.For to 25h", expiring(long, stillWantsJob))
	assert.NotContains(t, report, "usually gives")
	search(t, "fixed/tried", "usually gives", expiring(long, nil).and(func(s *simenv.Scenario) {
		s.For, s.Search.Budget = 25*time.Hour, 2
	}))
}

func TestUndoneTTL(t *testing.T) {
	// tidy returns an operator that restores the TTL d.
	tidy := func(d time.Duration, step func(*round) string) operator {
		return operator{only: "ttl", job: ttl(d), step: func(r *round) string {
			if j := r.get("a"); j != nil && *j.Spec.TTLSecondsAfterFinished == 0 {
				ttl(d)(j)
				try(r.Client.Update(r.ctx, j))
			}
			return step(r)
		}}
	}
	const repeats = "Job created again, as in ttl@0s\n.*had undone"
	withoutResult := func(s *simenv.Scenario) { s.Result = nil }
	o := tidy(time.Minute, wantsJob)
	assertReplays(t, search(t, "bug/restores", repeats, o), repeats)
	search(t, "bug/without-result", repeats, o.and(withoutResult))
	o.direct = true
	search(t, "bug/reads-directly", repeats, o)
	o.job = func(j *batchv1.Job) { ttl(time.Minute)(j); j.Finalizers = []string{"example.com/result"} }
	search(t, "fixed/finalizer", "", o)
	search(t, "fixed/restores", "", tidy(time.Minute, sound).and(wantSuccess))
	search(t, "warns/waits", "reports no result.*had undone",
		tidy(time.Minute, func(r *round) string { return r.once("a", running) }))

	o = tidy(time.Hour, wantsJob)
	search(t, "fixed/hourly", "Ran all 2 cases.*usually gives", o)
	o.after = stillWantsJob
	search(t, "bug/hourly", "Job created again, as in past-ttl", o)

	search(t, "bug/replaces-the-job", repeats, operator{only: "ttl", job: ttl(time.Minute), step: func(r *round) string {
		if j := r.get("a"); j != nil && *j.Spec.TTLSecondsAfterFinished == 0 {
			r.remove(j)
		}
		return wantsJob(r)
	}})
	o = operator{only: "ttl", job: ttl(time.Minute), step: func(r *round) string {
		if j := r.get("a"); j != nil && j.Spec.TTLSecondsAfterFinished != nil {
			j.Spec.TTLSecondsAfterFinished = nil
			try(r.Client.Update(r.ctx, j))
		}
		return wantsJob(r)
	}}
	search(t, "warns/allows-no-ttl", "no TTL of its own", o)
	search(t, "warns/allows-no-ttl-without-result", "created again.*only a warning", o.and(withoutResult))
}

func TestEarliestFault(t *testing.T) {
	impatient := func(afterFailure func(*round)) operator {
		o := operator{only: "evict@30s", job: ttl(time.Minute)}
		o.step = func(r *round) string {
			if j := r.get("a"); j != nil && j.Status.Failed > 0 {
				return failed
			}
			return wantsJob(r)
		}
		o.after = func(r *round) {
			if r.Data["phase"] == failed {
				afterFailure(r)
			}
		}
		return o
	}
	const falseFailure = "false failure, as in evict@30s\n.*reported the failure.*"
	search(t, "bug/then-repeats", falseFailure+"was created again", impatient(stillWantsJob))
	search(t, "bug/then-panics", falseFailure+"panicked", impatient(func(*round) { panic("no pod") }))
	report := search(t, "bug/alone", falseFailure, impatient(func(*round) {}))
	assert.NotContains(t, report, "also")

	sameWork := func(j *batchv1.Job) { j.Spec.Template.Spec.Containers[0].Args = nil }
	search(t, "bug/duplicate-first", "Job created twice, as in.*reported success",
		operator{only: "evict@30s", job: sameWork, step: func(r *round) string {
			if j := r.get("a"); j != nil && j.Status.Failed > 0 {
				r.ensure("a-2")
				return done
			}
			return wantsJob(r)
		}})
	o := expiring(time.Minute, stillWantsJob)
	search(t, "bug/true-success-first", "Job created again, as in none", o.and(func(s *simenv.Scenario) { s.AllJobs = true }))
	o.step = func(r *round) string { wantsJob(r); return done }
	search(t, "bug/false-success-first", "false success, as in none.*was created again", o)
	search(t, "bug/repeat-first", "Job created again, as in none", expiring(time.Minute, func(r *round) {
		if wantsJob(r) == running {
			r.Data["phase"] = failed
		}
	}))
}

func TestTwoAssertions(t *testing.T) {
	o := operator{only: "fail-always@0s", step: sound}
	search(t, "bug/both", "was repeated.*was exported", o.and(func(s *simenv.Scenario) {
		s.Check = func(t testing.TB, _ *simenv.Case) {
			t.Error("The export was repeated.")
			t.Error("Nothing was exported.")
		}
	}))
}

func TestLastWrites(t *testing.T) {
	// counts writes ten numbers while the Job has the phase.
	counts := func(phase string) func(*round) {
		return func(r *round) {
			if n, _ := strconv.Atoi(r.Data["count"]); wantsJob(r) == phase && n < 10 {
				r.Data["count"] = strconv.Itoa(n + 1)
			}
		}
	}
	const create = `21m\S+  create jobs/a: 201 Created\n`
	search(t, "bug/writes-before", create, expiring(20*time.Minute, counts(done)))
	search(t, "bug/writes-after", create, expiring(20*time.Minute, counts(running)))
}
