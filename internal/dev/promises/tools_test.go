package promises

import (
	"context"
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/bounds"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/sched"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/sweep"
	"github.com/jobsim/jobsim/sim/workload"
)

// simtest.RunJob, Run: They give the result of a cluster that is run by hand.
func TestRunJob(t *testing.T) {
	matrix(t, func(s shape) {
		needs(s.life != "cron" && s.event == "calm")
		w, r := s.play(flaky, setup{}), simtest.RunJob(quiet{t}, s.job(), flaky)
		same("the result", fmt.Sprint(r.Duration, r.Pods, len(r.Runs)), fmt.Sprint(w.finished, len(w.pods), len(w.runs)))
		c := simtest.Run(quiet{t}, simtest.New(quiet{t}, sim.Config{Workload: flaky}, s.job()))
		want(reflect.DeepEqual(c.Result("", "work"), r), "Run and RunJob differ")
	})
}

// simtest.Explore: It runs the Job undisturbed and with each transient disruption; Outcome says whether work was
// repeated.
func TestExplore(t *testing.T) {
	matrix(t, func(s shape) {
		needs(s.life != "cron" && s.event == "calm")
		cases, problem := 0, ""
		simtest.Explore(quiet{t}, s.job(), forMain(line("succeed after 1m")), func(t testing.TB, r sim.Result) {
			cases++
			successes := len(slices.DeleteFunc(slices.Clone(r.Runs), func(r sim.ContainerRun) bool { return r.Container != "main" || !r.Exited || r.ExitCode != 0 }))
			missed := s.form != "queue" && s.pod != "two" && successes > s.needed() && !simtest.Outcome(t).Has(explore.WorkRepeated)
			if r.Status != job.Complete || missed {
				problem = r.String()
			}
		})
		want(cases > 5 && problem == "", "%d cases: %s", cases, problem)
	})
}

// sched.Round: Arrived and Left report each pod once.
func TestArrivedAndLeft(t *testing.T) {
	matrix(t, func(s shape) {
		seen := map[string]string{}
		w := s.play(flaky, setup{Config: scheduled(2, func(r *sched.Round, queue []*sched.Pod) {
			for _, p := range r.Arrived() {
				seen[p.String()] += "arrived "
			}
			for _, p := range r.Left() {
				seen[p.String()] += "left"
			}
			firstFit(r, queue)
		})})
		for _, p := range w.pods {
			same(p.Name, seen["default/"+p.Name], "arrived left")
		}
	})
}

// Round.Preempt: The pod gets DisruptionTarget, counts as a failure, and keeps its room until it has stopped.
func TestPreempt(t *testing.T) {
	matrix(t, func(s shape) {
		var victim *sched.Pod
		due, freed := never, never
		w := s.play(forMain(workload.OnTerm(workload.Termination{After: 15 * sec, ExitCode: 1}, line("succeed after 2m"))), setup{Config: scheduled(3, func(r *sched.Round, queue []*sched.Pod) {
			firstFit(r, queue)
			switch {
			case victim == nil && len(queue) > 0:
				victim, due = queue[0], r.Elapsed()+10*sec
				r.WakeAt(due)
			case r.Elapsed() == due:
				ok(r.Preempt(victim))
			case victim != nil && victim.Node() == nil && len(r.Changed()) > 0:
				freed = min(freed, r.Elapsed())
			}
		})})
		same("the room is freed", freed, due+15*sec)
		want(disrupted(w.pods[0]) && w.job.Status.Failed > 0 && strings.Contains(w.result().String(), "preempt"), "%v", w.result())
	})
}

// sweep.Point.Exact: Exact is the true probability of completion.
func TestExact(t *testing.T) {
	matrix(t, func(s shape) {
		needs(s.event == "calm")
		tried, runs := false, float64(slow.Sample(100, 500))
		for _, text := range []string{"30% fail after 10s else succeed after 1m", "30% fail after 5s..30s else succeed after 20s..70s", "30% fail"} {
			sw := sweep.Sweep{Runs: 1, Workers: 1, Scenario: sweep.Scenario{Objects: []jobsim.Object{s.object(s.job().WithBackoffLimit(2))}, Config: sim.Config{Workload: forAll(line(text))}}}
			exact := must(sw.Run(context.Background())).Points[0].Exact
			if exact == nil {
				continue
			}
			tried, sw.Runs, sw.FullSimulator = true, int64(runs), true
			p := must(sw.Run(context.Background())).Points[0].Odds.P
			want(math.Abs(p-*exact) <= 4*math.Sqrt(*exact*(1-*exact)/runs)+0.002, "%s: exact %v, sampled %v", text, *exact, p)
		}
		needs(tried)
	})
}

// bounds.Of: No run goes beyond the bounds.
func TestBounds(t *testing.T) {
	matrix(t, func(s shape) {
		needs(s.event == "calm")
		for _, text := range []string{"40% fail after 10s else succeed after 10s", "40% fail after 1s..30s else succeed after 1s..30s", "succeed after 10s..12s"} {
			j, work := s.job().WithBackoffLimit(2), forAll(line(text))
			var extents []workload.Extent
			for _, c := range slices.Concat(j.Spec.Template.Spec.InitContainers, j.Spec.Template.Spec.Containers) {
				extents = append(extents, must(workload.ExtentOf(work, workload.Attempt{Container: c.Name, Sidecar: c.IsSidecar()})))
			}
			b, err := bounds.Of(j, extents...)
			needs(!errors.As(err, new(*bounds.UnsupportedError)))
			ok(err)
			for seed := range slow.Sample(10, 40) {
				w := s.play(work, setup{Config: sim.Config{Seed: seed}, edit: limit(2)})
				d := w.finished - w.created
				want(d >= b.Earliest.At && (b.Latest.IsEndless || d <= b.Latest.At) && (b.Pods.IsEndless || int64(len(w.pods)) <= b.Pods.Most),
					"%s, seed %d: %v and %d pods; the bounds are %v to %v and %d", text, seed, d, len(w.pods), b.Earliest.At, b.Latest.At, b.Pods.Most)
			}
		}
	})
}
