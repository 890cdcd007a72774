package explore_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/workload"
)

// byChance is the exit code of a failure that no disruption causes.
const byChance = 42

// randomWorkloads fail and succeed after times that tell their runs apart.
var randomWorkloads = []workload.Workload{
	workload.MustParseRun("succeed after 1m..20m"),
	workload.MustParseRun("30% exit 42 after 1m..5m else succeed after 1m..20m"),
	workload.Func(func(a workload.Attempt) workload.Outcome {
		o := workload.Outcome{After: time.Minute + a.Rand.Exponential(5*time.Minute)}
		if a.Rand.Chance(0.3) {
			o.ExitCode = byChance
		}
		return o
	}),
}

func randomJob(r *rand.Rand) *job.Job {
	j := job.New("etl", "app:1").WithBackoffLimit(r.Int32N(5)).WithCompletions(1 + r.Int32N(3)).WithParallelism(1 + r.Int32N(2))
	if r.IntN(2) == 0 {
		j.Spec.CompletionMode = new(job.Indexed)
	}
	if r.IntN(3) == 0 {
		j = j.WithRestartPolicy(pod.RestartOnFailure)
	}
	if r.IntN(3) == 0 {
		j.Spec.PodReplacementPolicy = new(job.ReplaceFailed)
	}
	if r.IntN(4) == 0 {
		j = j.WithInitContainer("init", "app:1")
	}
	return j
}

// A piece is the work of one container for one index.
type piece struct {
	index     int
	container string
}

// A draw is a run that has ended as its workload said.
type draw struct {
	piece
	workload.Outcome
}

func drawsOf(r explore.Result) (draws []draw) {
	for _, run := range r.Outcomes[0].Result.Runs {
		if run.Exited && (run.ExitCode == 0 || run.ExitCode == byChance) {
			draws = append(draws, draw{piece{run.Index, run.Container}, workload.Outcome{After: run.End - run.Start, ExitCode: int32(run.ExitCode)}})
		}
	}
	return draws
}

// matches allows for the whole seconds in the status of a pod whose node was lost.
func (d draw) matches(other draw) bool {
	return d.piece == other.piece && d.ExitCode == other.ExitCode && (d.After-other.After).Abs() <= time.Second
}

// fixedWorkload returns a workload without chance that gives each piece its draw. It returns nil if a piece has several.
func fixedWorkload(draws []draw) workload.Workload {
	outcomes := map[piece]workload.Outcome{}
	for _, d := range draws {
		outcomes[d.piece] = d.Outcome
	}
	if len(outcomes) < len(draws) {
		return nil
	}
	return workload.Func(func(a workload.Attempt) workload.Outcome { return outcomes[piece{a.Index, a.Container}] })
}

func TestCasesHaveTheOutcomesOfTheUndisturbedRun(t *testing.T) {
	var compared, withFailures int
	for seed := range slow.Sample(20, 40) {
		r := rand.New(rand.NewPCG(seed, 0))
		j, cfg := randomJob(r), sim.Config{Seed: seed, Workload: randomWorkloads[r.IntN(len(randomWorkloads))]}
		search := explore.Search{Disruptions: append(explore.Transient(), explore.Named("dependency")...), Budget: 30, Depth: 2, Seed: seed}
		search.Run = finishes(cfg, j)
		results := mustExplore(t, search).Results
		if results[0].Outcomes[0].Result.Status != job.Complete { // another case may then reach later runs
			continue
		}
		undisturbed := drawsOf(results[0])
		if slices.ContainsFunc(undisturbed, func(d draw) bool { return d.ExitCode != 0 }) {
			withFailures++
		}
		cfg.Workload = fixedWorkload(undisturbed)
		for _, result := range results[1:] {
			name := fmt.Sprintf("seed %d, case %s", seed, result.Case)
			for _, d := range drawsOf(result) {
				require.True(t, slices.ContainsFunc(undisturbed, d.matches), "%s: %v exits with %d after %v", name, d.piece, d.ExitCode, d.After)
			}
			if cfg.Workload == nil {
				continue
			}
			compared++
			fixed := mustExplore(t, explore.Search{Disruptions: search.Disruptions, Case: result.Case, Run: finishes(cfg, j)}).Results[0]
			require.Equal(t, fixed.Outcomes[0].Consequences, result.Outcomes[0].Consequences, name)
			require.Equal(t, fixed.Outcomes[0].Result.Runs, result.Outcomes[0].Result.Runs, name)
		}
	}
	assert.Greater(t, compared, 100)
	assert.Greater(t, withFailures, 1)
}

func TestOnlyAFailureThatUsesARetryFailsAJobWithoutRetries(t *testing.T) {
	once, lucky := job.New("once", "app:1").WithBackoffLimit(0), 0
	for seed := range uint64(10) {
		cfg := sim.Config{Seed: seed, Workload: workload.MustParseRun("30% fail after 5m else succeed after 5m")}
		failing := map[string]bool{}
		results := mustExplore(t, explore.Search{Disruptions: explore.Named("pull", "suspend", "drain"), Run: finishes(cfg, once)}).Results
		if results[0].Outcomes[0].Has(explore.Fails) {
			continue
		}
		for _, r := range results[1:] {
			failing[r.Disruptions[0]] = failing[r.Disruptions[0]] || r.Outcomes[0].Has(explore.Fails)
		}
		lucky++
		assert.Equal(t, map[string]bool{"pull": false, "suspend": false, "drain": true}, failing, "seed %d", seed)
	}
	assert.Greater(t, lucky, 3)
}

func TestAPullThatFailsByChanceIsDrawnForEachTry(t *testing.T) {
	for seed := range uint64(10) {
		cfg := sim.Config{Seed: seed, Workload: workload.MustParseRun("50% imageCannotBePulled else succeed after 5m")}
		for _, r := range mustExplore(t, explore.Search{Disruptions: explore.Named("pull"), Run: finishes(cfg, job.New("etl", "app:1"))}).Results {
			assert.Empty(t, r.Outcomes[0].Consequences, "seed %d, case %s", seed, r.Case)
		}
	}
}
