package whatif

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
)

var propertySample = flag.Uint64("fixed-jobs", slow.Sample(2, 6), "the number of random Jobs that a property test checks; .ci/scheduled checks 200")

// A fixedJob is a random Job or CronJob whose containers have a fixed run time.
type fixedJob struct {
	Input
	pods    int32
	seconds int32 // of an undisturbed run
}

// randomFixedJob returns the Job for a seed. With an even seed, its deadline is close to the time that
// the Job needs after a failure.
func randomFixedJob(seed uint64) fixedJob {
	r := rand.New(rand.NewPCG(seed, 2))
	run := pick[int32](r, 5, 45, 300, 900, 1800) + r.Int32N(30)
	pods := pick[int32](r, 1, 1, 1, 1, 1, 1, 1, 1, 2, 2, 3, pick[int32](r, 4, 8))
	width := pick(r, pods, (pods+1)/2)
	seconds := run * ((pods + width - 1) / width)
	j := pay.WithCompletions(pods).WithParallelism(width).WithCompletionMode(pick(r, job.NonIndexed, job.Indexed)).
		WithBackoffLimit(pick[int32](r, 0, 1, 10, 10, 10, 10)).WithRestartPolicy(pick(r, pod.RestartNever, pod.RestartOnFailure))
	j.Spec.PodReplacementPolicy = pick(r, nil, new(job.ReplaceFailed))
	if seed%2 == 0 {
		j = j.WithActiveDeadlineSeconds(int64(seconds + run + pick[int32](r, 0, 300, 600, 600) + r.Int32N(120)))
	}
	var o jobsim.Object = j
	if r.IntN(2) == 0 {
		o = cronjob.New("pay", pick(r, "0 * * * *", "0 3 * * *", "0 0,1 * * *", "0,20 0 * * *"), j).
			WithConcurrencyPolicy(pick(r, cronjob.AllowConcurrent, cronjob.ForbidConcurrent, cronjob.ReplaceConcurrent))
	}
	return fixedJob{Input: taking(o, time.Duration(run)*time.Second), pods: pods, seconds: seconds}
}

func TestAJobThatMeetsCompletesSurvivesAFailureAtAnyTime(t *testing.T) {
	const triesPerJob = 36
	failures := explore.Transient()
	passed, tried := 0, 0
	for seed := range *propertySample {
		j := randomFixedJob(seed)
		r, err := j.Explore(t.Context(), explore.Search{Disruptions: failures, Budget: 10_000}, nil)
		require.NoError(t, err)
		r.Require("completes", false)
		if !r.Exhaustive || len(r.Broken) > 0 {
			continue
		}
		passed++
		random := rand.New(rand.NewPCG(seed, 3))
		for i := range triesPerJob {
			in := j.Input
			in.Config.Start = sim.DefaultStart.Add(time.Duration(random.IntN(24*60)) * time.Minute) // any run of a CronJob
			name := fmt.Sprintf("%s@%ds:pod=%d%s", failures[i%len(failures)].Name, random.Int32N(j.seconds+2),
				1+random.Int32N(j.pods), pick(random, "", "+ignore-sigterm"))
			one, err := in.Explore(t.Context(), explore.Search{Case: name}, nil)
			if err != nil {
				require.ErrorContains(t, err, "cannot happen")
				continue
			}
			tried++
			assert.True(t, one.Cases[0].completes(), "seed %d, start %s, case %s: %s", seed, in.Config.Start, name, one.Cases[0].Summary)
		}
	}
	t.Logf("%d of %d Jobs passed, and survived %d failures", passed, *propertySample, tried)
	assert.GreaterOrEqual(t, 3*passed, int(*propertySample))
	assert.Greater(t, tried, passed*triesPerJob/2)
}

func TestAllProposalsTogetherRemoveTheWeaknessesAndPassLint(t *testing.T) {
	removable := []Kind{FewRetries, TightDeadline, BlocksLaterRuns}
	search := explore.Search{Disruptions: explore.All()}
	found := map[Kind]int{}
	seeds := []uint64{168} // more retries make the deadline tight, but only for a rare failure
	for seed := range slow.Sample(0, *propertySample) {
		seeds = append(seeds, seed)
	}
	for _, seed := range seeds {
		in := randomFixedJob(seed).Input
		in.Extra = explore.Extra()
		r, err := in.Explore(t.Context(), search, nil)
		require.NoError(t, err)
		require.NoError(t, r.Assess(t.Context()))
		require.NoError(t, r.Propose(t.Context()))
		if len(r.Proposals) == 0 && !slices.ContainsFunc(removable, r.hasWeakness) {
			continue
		}
		changes := changesOf(r.Proposals)
		hasLintError, err := r.causesLintError(t.Context(), r.Proposals)
		require.NoError(t, err)
		assert.False(t, hasLintError, "seed %d, after %q", seed, changes)

		after, err := in.exploreWith(t.Context(), search, r.Proposals)
		require.NoError(t, err)
		require.NotNil(t, after, "seed %d: %q make the manifest invalid", seed, changes)
		require.NoError(t, after.Assess(t.Context()))
		for _, kind := range removable {
			assert.False(t, after.hasWeakness(kind), "seed %d, after %q: %s", seed, changes, kind)
			if r.hasWeakness(kind) {
				found[kind]++
			}
		}
	}
	t.Logf("%d Jobs had these weaknesses before the proposals: %v", len(seeds), found)
	assert.NotEmpty(t, found)
}
