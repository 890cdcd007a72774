package verdicts

import (
	"context"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	batchv1 "k8s.io/api/batch/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/rand"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/kube/simenv"
	"github.com/jobsim/jobsim/sim/workload"
)

// every returns a function that calls start once in each interval after the result. start reports whether it is done.
func every(interval time.Duration, start func(*round) bool) func(*round) {
	return func(r *round) {
		if n, _ := strconv.Atoi(r.Data["repeats"]); r.finishedFor(time.Duration(n+1)*interval) && start(r) {
			r.Data["repeats"] = strconv.Itoa(n + 1)
		}
	}
}

func replacesJob(r *round) bool {
	r.remove(r.newJob("a"))
	try(r.Client.Create(r.ctx, r.newJob("a")))
	return true
}

// addsJob creates a Job with a generated name.
func addsJob(r *round) bool {
	j := r.newJob("a")
	j.Name, j.GenerateName = "", "a-"
	try(r.Client.Create(r.ctx, j))
	return true
}

// wantsJobs keeps n identical Jobs, which run one after another.
func wantsJobs(n int) func(*round) string {
	return func(r *round) string {
		var jobs batchv1.JobList
		try(r.Client.List(r.ctx, &jobs))
		for _, j := range jobs.Items {
			if phaseOf(&j) != done {
				return phaseOf(&j)
			}
		}
		if len(jobs.Items) < n && addsJob(r) {
			return running
		}
		return done
	}
}

func TestSchedules(t *testing.T) {
	const repeats, excused = "Job created again, as in past-ttl\n", "none failed.*usually gives"
	search(t, "fixed/replaces", excused, expiring(day, every(6*time.Hour, replacesJob)))
	search(t, "fixed/interval-is-ttl", excused, expiring(time.Hour, every(time.Hour, replacesJob)))
	search(t, "fixed/interval-is-longer", excused, expiring(time.Hour, every(62*time.Minute, replacesJob)))
	search(t, "fixed/jitter", excused, expiring(8*time.Hour, func(r *round) {
		jitter := 10 * time.Minute
		if r.get("a") != nil { // as if the control run had drawn more
			jitter = time.Hour
		}
		every(8*time.Hour+jitter, replacesJob)(r)
	}))
	search(t, "bug/forgets-in-between", repeats, expiring(time.Hour, func(r *round) { stillWantsJob(r); every(2*time.Hour, replacesJob)(r) }))
	search(t, "bug/needs-the-expiry", repeats+`.*add "ttl" to Search.Skip`, expiring(time.Hour, every(time.Hour, func(r *round) bool {
		return r.get("a") == nil && replacesJob(r)
	})))

	o := expiring(3*time.Hour, every(50*time.Minute, addsJob))
	o.step = wantsJobs(1)
	search(t, "fixed/keeps", excused, o)
	o.step, o.after = wantsJobs(3), func(r *round) { wantsJobs(3)(r) }
	search(t, "bug/identical-jobs", repeats, o)

	// The schedule of Job a does not excuse a repeat of Job b.
	o = expiring(3*time.Hour, every(time.Hour, replacesJob))
	o.step = func(r *round) string { return both(r.ensure("a"), r.ensure("b")) }
	search(t, "fixed/second-job", excused, o)
	o.after = func(r *round) { r.ensure("b"); every(time.Hour, replacesJob)(r) }
	search(t, "bug/second-job", repeats+".*Job b had finished", o)

	// A Job may differ from run to run.
	labeled := func(step func(*round)) func(*round) {
		return func(r *round) {
			r.job = func(j *batchv1.Job) { ttl(time.Hour)(j); j.Labels = map[string]string{"id": r.Data["id"]} }
			step(r)
		}
	}
	o = expiring(time.Hour, labeled(every(time.Hour, replacesJob)))
	o.step = func(r *round) string {
		if r.Data["id"] == "" {
			r.Data["id"] = rand.String(8)
		}
		labeled(stillWantsJob)(r)
		return wantsJob(r)
	}
	search(t, "fixed/random-label", excused, o)
	o.after = labeled(stillWantsJob)
	search(t, "bug/random-label", repeats, o)
}

func TestShortSchedule(t *testing.T) {
	const advice = `Job created again, as in none.*on purpose, set Scenario.For to .*add "ttl" to Search.Skip`
	o := expiring(day, every(15*time.Minute, replacesJob))
	o.only = "ttl evict"
	search(t, "bug/unaware", advice, o)
	search(t, "bug/only-skips", advice, o.and(func(s *simenv.Scenario) { s.Search.Skip = []string{"ttl"} }))
	search(t, "fixed/follows-the-advice", "", o.and(func(s *simenv.Scenario) {
		s.For, s.Search.Skip = 10*time.Minute, []string{"ttl"}
	}))
}

// The operator runs a Job three times, and reports after the last round.
func TestRoundsBeforeTheReport(t *testing.T) {
	rounds := func(nameOf func(round string) string) operator {
		// With a stale cache, one finished Job could pass for all three rounds.
		return operator{only: "fail-always", direct: true, step: func(r *round) string {
			name := nameOf(r.Data["round"])
			if r.Data[name] == done {
				r.remove(r.newJob(name))
				delete(r.Data, name)
				r.Data["round"] += "i"
				return running
			}
			if phase := r.run(name); phase != done || r.Data["round"] == "ii" {
				return phase
			}
			return running
		}}
	}
	report := search(t, "bug/one-name", "Job created again, as in none.*put the number of the round in the Job's name", rounds(func(string) string { return "a" }))
	assert.NotContains(t, report, "Scenario.For", "a case with Result goes on after For")
	search(t, "fixed/round-in-the-name", "", rounds(func(round string) string { return "a-i" + round }))
}

// The operator wants one run a day, ten minutes after its start. It corrects the schedule every 110 minutes,
// which is soon after the end of a run.
func TestScheduleThatKeepsMoving(t *testing.T) {
	schedules := func(countsFromNow bool, change func(*simenv.Scenario)) operator {
		main := func(t testing.TB, c *simenv.Case) {
			cron := &batchv1.CronJob{ObjectMeta: meta("c")}
			cron.Spec.JobTemplate.Spec = new(round).newJob("a").Spec
			for from := time.Now(); t.Context().Err() == nil; time.Sleep(110 * time.Minute) {
				if countsFromNow {
					from = time.Now()
				}
				cron.Spec.Schedule = from.UTC().Add(10 * time.Minute).Format("4 15 * * *")
				cron.ResourceVersion = ""
				if err := c.Client.Update(t.Context(), cron); apierrors.IsNotFound(err) {
					exitOn(t, c.Client.Create(t.Context(), cron))
				}
			}
		}
		hasSucceeded := func(ctx context.Context, c client.Client) (bool, error) {
			var cron batchv1.CronJob
			err := c.Get(ctx, key("c"), &cron)
			return cron.Status.LastSuccessfulTime != nil, err
		}
		return operator{work: workload.MustParseRun("succeed after 95m"), with: func(s *simenv.Scenario) {
			*s = simenv.Scenario{Config: s.Config, Search: explore.Search{Case: "none"}, Operator: main, Result: hasSucceeded}
			change(s)
		}}
	}
	const cause = "keeps rewriting spec.schedule of CronJob c.*not from the current time.*on purpose, set Scenario.For"
	search(t, "bug/from-now", cause, schedules(true, func(*simenv.Scenario) {}))
	search(t, "bug/without-result", cause, schedules(true, withoutResult))
	search(t, "fixed/from-the-start", "", schedules(false, func(*simenv.Scenario) {}))
	search(t, "fixed/on-purpose", "", schedules(true, func(s *simenv.Scenario) { s.Result, s.For = nil, 225*time.Minute }))
}
