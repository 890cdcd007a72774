package explore_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/workload"
)

// harmless returns disruptions with those names that do nothing at each moment of the scenario.
func harmless(names ...string) []explore.Disruption {
	var list []explore.Disruption
	for _, name := range names {
		nothing := func(*sim.Cluster, explore.Target) error { return nil }
		list = append(list, explore.Disruption{Name: name, Text: name + " happens", On: explore.EachMoment, Do: nothing})
	}
	return list
}

// refusedBefore returns a harmless disruption that the cluster refuses before the time at.
func refusedBefore(name string, at time.Duration) explore.Disruption {
	d := harmless(name)[0]
	d.Do = func(c *sim.Cluster, _ explore.Target) error {
		if c.Elapsed() < at {
			return &sim.APIError{}
		}
		return nil
	}
	return d
}

// visits returns a Run function without Jobs that reaches the moment m1 at 1s, m2 at 2s, and so on. It
// then returns the result of verdict, if that is not nil.
func visits(moments int, verdict func(*explore.Trial) error) func(*explore.Trial) error {
	return func(trial *explore.Trial) error {
		c, err := sim.New(trial.Config(sim.Config{}))
		if err != nil {
			return err
		}
		for i := range moments {
			if err := errors.Join(c.RunFor(time.Second), trial.Reach(explore.Moment{Name: fmt.Sprint("m", i+1)})); err != nil {
				return err
			}
		}
		if verdict == nil {
			return nil
		}
		return verdict(trial)
	}
}

// failsIn returns a verdict that fails the named cases.
func failsIn(cases ...string) func(*explore.Trial) error {
	return func(trial *explore.Trial) error {
		if slices.Contains(cases, trial.Case()) {
			return errors.New("lost")
		}
		return nil
	}
}

func caseNames(results []explore.Result) []string {
	return names(&explore.Report{Results: results})
}

func TestWhichCasesASearchRuns(t *testing.T) {
	skipsFirst := func(trial *explore.Trial) error {
		if trial.Case() == "a@m1" {
			trial.Skip()
		}
		return nil
	}
	for _, c := range []struct {
		name            string
		search          explore.Search
		results, missed string
		exhaustive      bool
	}{
		{
			name:    "a budget of one runs the undisturbed case",
			search:  explore.Search{Budget: 1, Disruptions: harmless("a"), Run: visits(2, nil)},
			results: "none",
		},
		{
			name:    "each disruption is first tried at the first moment",
			search:  explore.Search{Budget: 3, Disruptions: harmless("b", "a"), Run: visits(5, nil)},
			results: "none b@m1 a@m1",
		},
		{
			name:    "each disruption is then tried at the last moment",
			search:  explore.Search{Budget: 5, Disruptions: harmless("a", "b"), Run: visits(5, nil)},
			results: "none a@m1 a@m5 b@m1 b@m5",
		},
		{
			name:    "the budget is one case short",
			search:  explore.Search{Budget: 3, Disruptions: harmless("a"), Run: visits(3, nil)},
			results: "none a@m1 a@m3",
		},
		{
			name:    "the budget just suffices",
			search:  explore.Search{Budget: 7, Disruptions: harmless("a"), Run: visits(6, nil)},
			results: "none a@m1 a@m2 a@m3 a@m4 a@m5 a@m6", exhaustive: true,
		},
		{
			name:    "a refused disruption is tried again before the others",
			search:  explore.Search{Budget: 3, Disruptions: append(harmless("a"), refusedBefore("b", 5*time.Second)), Run: visits(5, nil)},
			results: "none a@m1 b@m5", missed: "b@m1",
		},
		{
			name:    "shorter cases are listed first",
			search:  explore.Search{Depth: 2, Disruptions: harmless("a"), Run: visits(3, nil)},
			results: "none a@m1 a@m2 a@m3 a@m1+a@m2 a@m1+a@m3 a@m2+a@m3", exhaustive: true,
		},
		{
			name:    "the depth exceeds the moments",
			search:  explore.Search{Depth: 9, Disruptions: harmless("a"), Run: visits(2, nil)},
			results: "none a@m1 a@m2 a@m1+a@m2", exhaustive: true,
		},
		{
			name:    "the depths share one budget",
			search:  explore.Search{Depth: 2, Budget: 5, Disruptions: harmless("a"), Run: visits(3, nil)},
			results: "none a@m1 a@m2 a@m3 a@m1+a@m2",
		},
		{
			name:    "some budget is left for the last depth",
			search:  explore.Search{Depth: 3, Budget: 6, Disruptions: harmless("a"), Run: visits(3, nil)},
			results: "none a@m1 a@m2 a@m3 a@m1+a@m2 a@m1+a@m2+a@m3",
		},
		{
			name:    "a refused second disruption uses up the budget",
			search:  explore.Search{Depth: 2, Budget: 6, Disruptions: []explore.Disruption{refusedBefore("b", 3*time.Second), harmless("a")[0]}, Run: visits(3, nil)},
			results: "none b@m3 a@m1 a@m2 a@m3", missed: "b@m1 b@m2 a@m1+b@m2",
		},
		{
			name:    "a failing case is not extended",
			search:  explore.Search{Depth: 2, Disruptions: harmless("a"), Run: visits(3, failsIn("a@m1"))},
			results: "none a@m1 a@m2 a@m3 a@m2+a@m3", exhaustive: true,
		},
		{
			name:    "a skipped case is not extended",
			search:  explore.Search{Depth: 2, Disruptions: harmless("a"), Run: visits(3, skipsFirst)},
			results: "none a@m2 a@m3 a@m2+a@m3", exhaustive: true,
		},
		{
			name:    "a refused case is not extended",
			search:  explore.Search{Depth: 2, Disruptions: []explore.Disruption{refusedBefore("b", 2*time.Second)}, Run: visits(2, nil)},
			results: "none b@m2", missed: "b@m1", exhaustive: true,
		},
		{
			name:    "a second disruption comes later than the first",
			search:  explore.Search{Depth: 2, Disruptions: harmlessOn(explore.BeforeEachPod), Run: finishes(sim.Config{}, job.New("pay", "x").WithCompletions(2))},
			results: "none a@0s a@2m1s a@0s+a@2m1s", exhaustive: true,
		},
		{
			name:    "the default depth is one",
			search:  explore.Search{Disruptions: harmlessOn(explore.BeforeEachPod), Run: finishes(sim.Config{}, job.New("pay", "x").WithCompletions(2))},
			results: "none a@0s a@2m1s", exhaustive: true,
		},
		{
			name:    "a named case runs alone",
			search:  explore.Search{Case: "a@m2", Depth: 2, Disruptions: harmless("a"), Run: visits(3, nil)},
			results: "a@m2",
		},
		{
			name:    "a case that ignores SIGTERM follows soon",
			search:  explore.Search{Budget: 4, Disruptions: explore.Named("delete"), Run: finishes(sim.Config{}, job.New("pay", "x"))},
			results: "none delete@1s delete@1s+ignore-sigterm delete@2m1s",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := mustExplore(t, c.search)
			assert.Equal(t, c.results, strings.Join(names(r), " "))
			assert.Equal(t, c.missed, strings.Join(caseNames(r.Missed), " "))
			assert.Equal(t, c.exhaustive, r.Exhaustive)
		})
	}
}

func TestTheSeedSelectsTheSample(t *testing.T) {
	thirdCases := map[string]bool{}
	for seed := range uint64(20) {
		r := mustExplore(t, explore.Search{Seed: seed, Budget: 4, Disruptions: harmless("a"), Run: visits(5, nil)})
		require.Len(t, r.Results, 4)
		thirdCases[r.Results[2].Case] = true
	}
	assert.Equal(t, map[string]bool{"a@m2": true, "a@m3": true, "a@m4": true}, thirdCases)
}

func TestSmallestFailure(t *testing.T) {
	for _, c := range []struct {
		name   string
		search explore.Search
		want   string
	}{
		{"no failure", explore.Search{Run: visits(3, nil)}, ""},
		{"the first in the report", explore.Search{Run: visits(3, failsIn("a@m3", "a@m2"))}, "a@m2"},
		{"a named case that fails", explore.Search{Case: "a@m3", Run: visits(3, failsIn("a@m3"))}, "a@m3"},
		{"a named case that passes", explore.Search{Case: "a@m3", Run: visits(3, nil)}, ""},
		{"a failure whose disruption was refused", explore.Search{Run: visits(3, failsIn("b@m1"))}, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			c.search.Disruptions = append(harmless("a"), refusedBefore("b", time.Hour))
			smallest := ""
			if r := mustExplore(t, c.search); r.Smallest != nil {
				smallest = r.Smallest.Case
			}
			assert.Equal(t, c.want, smallest)
		})
	}
}

func TestProgressCountsEveryRun(t *testing.T) {
	pay, other := job.New("pay", "x"), job.New("other", "x")
	for _, c := range []struct {
		name    string
		objects []jobsim.Object
		want    []int
	}{
		{"one Job", []jobsim.Object{pay}, []int{1, 2}},
		{"a second undisturbed run checks the names of several Jobs", []jobsim.Object{pay, other}, []int{1, 2, 3, 4}},
	} {
		t.Run(c.name, func(t *testing.T) {
			var calls []int
			progress := func(done int) { calls = append(calls, done) }
			mustExplore(t, explore.Search{Disruptions: explore.Named("pull"), Progress: progress, Run: finishes(sim.Config{}, c.objects...)})
			assert.Equal(t, c.want, calls)
		})
	}
}

func TestOneWorkerRunsOnTheCallersGoroutine(t *testing.T) {
	search := explore.Search{Workers: 1, Disruptions: harmless("a"), Run: visits(1, func(trial *explore.Trial) error {
		if trial.Case() != "none" {
			panic("stop")
		}
		return nil
	})}
	assert.PanicsWithValue(t, "stop", func() { _, _ = search.Explore(t.Context()) })
}

func TestCancelingStartsNoFurtherCase(t *testing.T) {
	for _, c := range []struct {
		name, during string
		want         []string
	}{
		{"during the undisturbed run", "none", []string{"none"}},
		{"during a later case", "a@m1", []string{"none", "a@m1"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			var ran []string
			r, err := explore.Search{Workers: 1, Disruptions: harmless("a"), Run: visits(3, func(trial *explore.Trial) error {
				ran = append(ran, trial.Case())
				if trial.Case() == c.during {
					cancel()
				}
				return nil
			})}.Explore(ctx)
			assert.Nil(t, r)
			assert.ErrorIs(t, err, context.Canceled)
			assert.Equal(t, c.want, ran)
		})
	}
}

func TestInvalidSearches(t *testing.T) {
	run := visits(1, nil)
	const negative = "explore: Search.Depth, Budget and Workers must not be negative"
	invalid := func(name string) string {
		return fmt.Sprintf("explore: disruption %q must have a Do function, and a unique name of lower-case letters, digits and hyphens", name)
	}
	for _, c := range []struct {
		name   string
		search explore.Search
		want   string
	}{
		{"negative depth", explore.Search{Run: run, Depth: -1}, negative},
		{"negative budget", explore.Search{Run: run, Budget: -1}, negative},
		{"negative workers", explore.Search{Run: run, Workers: -1}, negative},
		{"no Do function", explore.Search{Run: run, Disruptions: []explore.Disruption{{Name: "a", Text: "a happens"}}}, invalid("a")},
		{"a capital letter", explore.Search{Run: run, Disruptions: harmless("A")}, invalid("A")},
		{"the name of the undisturbed run", explore.Search{Run: run, Disruptions: harmless("none")}, invalid("none")},
		{"the name for ignoring SIGTERM", explore.Search{Run: run, Disruptions: harmless("ignore-sigterm")}, invalid("ignore-sigterm")},
		{
			"an error before Config",
			explore.Search{Run: func(*explore.Trial) error { return errors.New("no file") }},
			"explore: Search.Run did not call Trial.Config\nno file",
		},
		{
			"a moment that is not reached",
			explore.Search{Run: visits(1, failsIn("a@m2")), Disruptions: harmless("a"), Case: "a@m2"},
			`case "a@m2" cannot happen: this run does not reach a moment that the case names, such as a write of an operator` + "\nlost",
		},
		{
			"a time instead of a moment",
			explore.Search{Run: finishes(sim.Config{}, job.New("pay", "x")), Disruptions: harmless("a"), Case: "a@1s"},
			`case "a@1s" cannot happen: this run does not reach a moment that the case names, such as a write of an operator`,
		},
		{
			"a Job that is not there",
			explore.Search{Run: run, Case: "oom@1s"},
			`case "oom@1s" cannot happen: its Job, pod or container is not there at that time`,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, err := c.search.Explore(t.Context())
			assert.EqualError(t, err, c.want)
		})
	}
}

func TestADisruptionNeedsNoText(t *testing.T) {
	disruptions := harmless("a")
	disruptions[0].Text = ""
	assert.Equal(t, []string{"none", "a@m1"}, names(mustExplore(t, explore.Search{Disruptions: disruptions, Run: visits(1, nil)})))
}

func TestTheScenariosOwnErrorFailsTheUndisturbedRun(t *testing.T) {
	broken := sim.Step{At: time.Second, Do: func(*sim.Cluster) error { return errors.New("no disk") }}
	for _, c := range []struct {
		name string
		cfg  sim.Config
		want string
	}{
		{"an invalid workload", sim.Config{Workload: workload.After(-time.Second, workload.Succeed())}, "workload: "},
		{"an invalid limit", sim.Config{MaxTime: -1}, "MaxTime"},
		{"a step that fails", sim.Config{Steps: []sim.Step{broken}}, "at 1s: no disk"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := mustExplore(t, explore.Search{Run: finishes(c.cfg, job.New("pay", "x"))})
			require.Equal(t, []string{"none"}, names(r))
			assert.ErrorContains(t, r.Smallest.Err, c.want)
		})
	}
}

func TestAResultNamesItsDisruptions(t *testing.T) {
	r := mustExplore(t, explore.Search{Case: "b@m1+a@m2", Disruptions: harmless("a", "b"), Run: visits(2, nil)})
	want := explore.Result{Case: "b@m1+a@m2", Disruptions: []string{"b", "a"}, Description: "At 1s, b happens. At 2s, a happens."}
	assert.Equal(t, []explore.Result{want}, r.Results)
}
