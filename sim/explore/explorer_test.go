package explore

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
)

func mustParse(t *testing.T, name string, known []Disruption) caseSpec {
	t.Helper()
	h, err := parseCase(name, known)
	require.NoError(t, err)
	return h
}

func TestBudget(t *testing.T) {
	for _, c := range []struct {
		name     string
		budget   int
		baseline trace
		want     int
	}{
		{"given", 1, trace{}, 1},
		{"given above the default", 5000, trace{revisions: 1e6}, 5000},
		{"an empty run", 0, trace{}, 1000},
		{"the largest run with the full default", 0, trace{revisions: 1000}, 1000},
		{"one change more", 0, trace{revisions: 1001}, 999},
		{"ten steps cost one change", 0, trace{revisions: 1000, steps: 10_000}, 500},
		{"ten moments cost one change", 0, trace{revisions: 1000, steps: 5, reached: make([]reachedMoment, 20)}, 998},
		{"two cases for each disruption", 0, trace{revisions: 1e6}, 6},
	} {
		t.Run(c.name, func(t *testing.T) {
			x := newExplorer(t.Context(), Search{Budget: c.budget, Disruptions: Named("oom", "pull", "drain")})
			assert.Equal(t, c.want, x.budget(&Trial{trace: c.baseline}))
		})
	}
}

func TestBudgetForDepth(t *testing.T) {
	for _, c := range []struct {
		name                        string
		left, depth, maxDepth, want int
	}{
		{"single disruptions get all", 10, 1, 4, 10},
		{"an equal share", 9, 2, 4, 3},
		{"rounded up", 10, 2, 4, 4},
		{"the last depth gets the rest", 10, 4, 4, 10},
		{"nothing is left", 0, 2, 4, 0},
	} {
		t.Run(c.name, func(t *testing.T) { assert.Equal(t, c.want, budgetForDepth(c.left, c.depth, c.maxDepth)) })
	}
}

func TestOrderOfCases(t *testing.T) {
	x := newExplorer(t.Context(), Search{Disruptions: Named("oom", "drain")})
	ordered := []string{
		"none",
		"oom@1s:container=a", "oom@1s:container=b", "oom@1s:pod=2", "oom@2s", "oom@1s:nth=2", "oom@1s:job=a", "oom@0s:job=b",
		"drain@0s",
		"oom@1s+oom@3s", "oom@1s+drain@2s",
	}
	for i := 1; i < len(ordered); i++ {
		first := &Trial{caseSpec: mustParse(t, ordered[i-1], x.Disruptions)}
		second := &Trial{caseSpec: mustParse(t, ordered[i], x.Disruptions)}
		assert.Negative(t, x.compareTrials(first, second), ordered[i])
		assert.Positive(t, x.compareTrials(second, first), ordered[i])
	}
}

func TestShrink(t *testing.T) {
	for _, c := range []struct {
		name, failing string
		// The case fails if it has at least these parts.
		needs []string
		want  string
	}{
		{"the first and the last are not needed", "a@m1+b@m2+a@m3", []string{"b"}, "b@m2"},
		{"the middle is not needed", "a@m1+b@m2+c@m3", []string{"a", "c"}, "a@m1+c@m3"},
		{"both are needed", "a@m2+b@m3", []string{"a", "b"}, "a@m2+b@m3"},
		{"the only disruption stays", "a@m2", nil, "a@m2"},
		{"ignoring SIGTERM is not needed", "a@m2+ignore-sigterm", []string{"a"}, "a@m2"},
		{"ignoring SIGTERM is needed", "a@m1+b@m2+ignore-sigterm", []string{"b", ignoreSIGTERM}, "b@m2+ignore-sigterm"},
		{"a moment disappears", "a@m1+b@retry", []string{"b"}, "b@m1"},
		{"a moment disappears while SIGTERM is ignored", "a@m1+b@retry+ignore-sigterm", []string{"b", ignoreSIGTERM}, "b@m1+ignore-sigterm"},
		{"two disruptions move forward", "a@m1+b@m3+c@retry", []string{"b", "c"}, "b@m1+c@m2"},
	} {
		t.Run(c.name, func(t *testing.T) {
			var happened []string
			var disruptions []Disruption
			for _, name := range []string{"a", "b", "c"} {
				disruptions = append(disruptions, Disruption{Name: name, On: EachMoment, Do: func(*sim.Cluster, Target) error {
					happened = append(happened, name)
					return nil
				}})
			}
			x := newExplorer(t.Context(), Search{Disruptions: disruptions, Run: func(trial *Trial) error {
				happened = nil
				if trial.ignoreTerm {
					happened = []string{ignoreSIGTERM}
				}
				_, err := sim.New(trial.Config(sim.Config{}))
				require.NoError(t, err)
				for _, name := range []string{"m1", "m2", "m3"} {
					require.NoError(t, trial.Reach(Moment{Name: name}))
				}
				if slices.Contains(happened, "a") {
					require.NoError(t, trial.Reach(Moment{Name: "retry"}))
				}
				for _, part := range c.needs {
					if !slices.Contains(happened, part) {
						return nil
					}
				}
				return errors.New("lost")
			}})
			failing := x.try(mustParse(t, c.failing, disruptions))
			require.True(t, failing.failsWithAllDisruptions())
			assert.Equal(t, c.want, x.shrink(failing).Case())
		})
	}
}

func TestShrinkingKeepsADisruptionOnItsJob(t *testing.T) {
	first, second := job.New("", "x"), job.New("", "x")
	for _, j := range []*job.Job{first, second} {
		j.GenerateName = "pay-"
		j.Spec.Template.Spec.Containers[0].Name = "pay"
	}
	x := newExplorer(t.Context(), Search{Disruptions: Transient(), Run: func(trial *Trial) error {
		c, err := sim.New(trial.Config(sim.Config{}))
		require.NoError(t, err)
		return errors.Join(c.Create(job.New("mail", "x"), first, second), c.Run())
	}})
	for _, c := range []struct{ name, want string }{
		{"oom@5s:job=mail:pod=2", "oom@1s:job=mail"},
		{"oom@5s:job=pay-", "oom@1s:job=pay-"},
		{"oom@5s:job=pay-:nth=2", "oom@1s:job=pay-:nth=2"},
		{"oom@5s:job=gone", "none"},
	} {
		t.Run(c.name, func(t *testing.T) {
			assert.Equal(t, c.want, x.tryEarliest(mustParse(t, c.name, x.Disruptions)).Case())
		})
	}
}

func TestACaseIsQueuedOnce(t *testing.T) {
	x := newExplorer(t.Context(), Search{})
	first, second := mustParse(t, "oom@1s", All()), mustParse(t, "oom@2s", All())
	assert.Equal(t, []caseSpec{first, second}, x.interleave([][]caseSpec{{first}, {first, second}}))
	assert.Empty(t, x.interleave([][]caseSpec{{second}}))
}

func TestWhichTrialsAreRepeatedWithSIGTERMIgnored(t *testing.T) {
	signaled := func(name string, happened ...string) *Trial {
		return &Trial{caseSpec: mustParse(t, name, All()), trace: trace{sigtermEndedContainer: true}, disruptionLog: happened}
	}
	trials := []*Trial{signaled("drain@1s"), signaled("drain@2s", "It happened."), signaled("drain@2s+ignore-sigterm", "It happened.")}
	repeats := newExplorer(t.Context(), Search{}).casesIgnoringSIGTERM(trials)
	assert.Equal(t, "[drain@2s+ignore-sigterm]", fmt.Sprint(repeats))
}

func TestOnlyTrialsThatMayBeExtendedKeepTheirExtensions(t *testing.T) {
	x := newExplorer(t.Context(), Search{Depth: 2, Run: func(trial *Trial) error {
		trial.revisions = 7
		return nil
	}})
	for depth, want := range map[int]bool{1: true, 2: false} {
		trials, err := x.tryAll([]caseSpec{{}}, depth)
		require.NoError(t, err)
		assert.Zero(t, trials[0].revisions)
		assert.Equal(t, want, trials[0].next != nil, "depth %d", depth)
	}
}
