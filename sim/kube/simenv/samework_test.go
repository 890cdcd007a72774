package simenv

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// byChance is the exit code of a failure that no disruption causes.
const byChance = 42

var randomLines = []string{"succeed after 10s..40s", "50% exit 42 after 3s..9s else succeed after 10s..40s"}

func randomPayJob(r *rand.Rand) *batchv1.Job {
	j := payJob()
	j.Spec.BackoffLimit = new(r.Int32N(7))
	j.Spec.Completions = new(1 + r.Int32N(3))
	j.Spec.Parallelism = new(1 + r.Int32N(2))
	if r.IntN(3) > 0 {
		j.Spec.CompletionMode = new(batchv1.IndexedCompletion)
	}
	if r.IntN(3) == 0 {
		j.Spec.Template.Spec.RestartPolicy = corev1.RestartPolicyOnFailure
	}
	return j
}

// resultsOfCases searches a function that runs j, and returns the Job's result in each case. The first is undisturbed.
func resultsOfCases(t *testing.T, j *batchv1.Job, cfg sim.Config) (results []sim.Result) {
	s := function("succeed", func(r runner) error {
		if _, err := r.jobs.Create(r.Context(), j.DeepCopy(), metav1.CreateOptions{}); err != nil {
			return err
		}
		return onlyWaits(r)
	}, "drain", "oom", "pull", "delete", "suspend")
	s.Config, s.Search.Budget = cfg, 8
	s.Check = func(_ testing.TB, c *Case) { results = append(results, c.Jobs()...) }
	report, _, err := s.explore(t)
	require.NoError(t, err)
	require.NotEmpty(t, results, report)
	return results
}

// A draw is a run that has ended as its workload said.
type draw struct {
	index    int
	after    time.Duration
	exitCode int
}

func drawsOf(r sim.Result) (draws []draw) {
	for _, run := range r.Runs {
		if run.Exited && (run.ExitCode == 0 || run.ExitCode == byChance) {
			draws = append(draws, draw{run.Index, run.End - run.Start, run.ExitCode})
		}
	}
	return draws
}

// fixedWorkload returns a workload without chance that gives each index its draw. It returns nil if an index has several.
func fixedWorkload(draws []draw) workload.Workload {
	outcomes := map[int]workload.Outcome{}
	for _, d := range draws {
		outcomes[d.index] = workload.Outcome{After: d.after, ExitCode: int32(d.exitCode)}
	}
	if len(outcomes) < len(draws) {
		return nil
	}
	return workload.Func(func(a workload.Attempt) workload.Outcome { return outcomes[a.Index] })
}

func TestCasesHaveTheOutcomesOfTheUndisturbedRun(t *testing.T) {
	var compared, withFailures int
	for seed := range uint64(8) {
		j := randomPayJob(rand.New(rand.NewPCG(seed, 0)))
		cfg := sim.Config{Seed: seed, Workload: workload.MustParseRun(randomLines[seed%2])}
		results := resultsOfCases(t, j, cfg)
		if results[0].Status != job.Complete { // another case may then reach later runs
			continue
		}
		undisturbed := drawsOf(results[0])
		if slices.ContainsFunc(undisturbed, func(d draw) bool { return d.exitCode != 0 }) {
			withFailures++
		}
		for _, r := range results[1:] {
			require.Subset(t, undisturbed, drawsOf(r), "seed %d: %v", seed, r)
		}
		if cfg.Workload = fixedWorkload(undisturbed); cfg.Workload == nil {
			continue
		}
		fixed := resultsOfCases(t, j, cfg)
		require.Len(t, results, len(fixed), "seed %d", seed)
		for i, r := range results {
			compared++
			require.Equal(t, fixed[i].Status, r.Status, "seed %d: %v", seed, r)
			require.Equal(t, fixed[i].Runs, r.Runs, "seed %d: %v", seed, r)
		}
	}
	assert.Greater(t, compared, 10)
	assert.Positive(t, withFailures)
}
