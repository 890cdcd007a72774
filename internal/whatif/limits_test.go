package whatif

import (
	"flag"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

var twoLimitSample = flag.Uint64("two-limit-jobs", slow.Sample(8, 30), "the number of random Jobs with both limits on retries that a property test checks")

// randomJobWithTwoLimits returns the Job for a seed. It has both backoffLimit and backoffLimitPerIndex.
func randomJobWithTwoLimits(seed uint64) *job.Job {
	r := rand.New(rand.NewPCG(seed, 4))
	indexes := pick[int32](r, 1, 2, 3, 4, 6)
	j := pay.WithCompletionMode(job.Indexed).WithCompletions(indexes).WithParallelism(pick(r, 1, indexes, indexes)).
		WithRestartPolicy(pick(r, pod.RestartNever, pod.RestartNever, pod.RestartOnFailure)).
		WithBackoffLimit(pick[int32](r, 0, 1, 2, 3, 6, 10, 100)).WithBackoffLimitPerIndex(pick[int32](r, 0, 1, 1, 2, 6))
	j.Spec.MaxFailedIndexes = pick(r, nil, nil, new(int32(0)))
	return j
}

// If raising the limit that a weakness names does not remove the weakness, raising only the other limit does not either.
func TestBlamedLimitIsOneWhoseChangeHelps(t *testing.T) {
	const ample = 1000
	blamed := map[string]int{}
	for seed := range *twoLimitSample {
		j := randomJobWithTwoLimits(seed)
		raised := map[string]*job.Job{"spec.backoffLimit": j.WithBackoffLimit(ample), "spec.backoffLimitPerIndex": j.WithBackoffLimitPerIndex(ample)}
		for kind, failures := range map[Kind][]string{FewRetries: {"drain", "fail"}, LateDependency: {"dependency"}} {
			weaknessOf := func(j *job.Job) *Weakness { return assessed(t, taking(j, time.Minute), failures...).Weakness(kind) }
			w := weaknessOf(j)
			if w == nil {
				continue
			}
			blamed[w.Field]++
			if weaknessOf(raised[w.Field]) == nil {
				continue
			}
			for path, other := range raised {
				assert.True(t, path == w.Field || weaknessOf(other) != nil, "seed %d: %v names %s, but only %s helps", seed, kind, w.Field, path)
			}
		}
	}
	assert.Len(t, blamed, 2, "each limit must be named for some Job")
}

// A requirement needs more retries for an outage. They stand in for the retries after a drain only if the limit is the same.
func TestEachWeaknessRaisesItsOwnLimit(t *testing.T) {
	j := pay.WithCompletionMode(job.Indexed).WithCompletions(4).WithParallelism(4).WithBackoffLimit(3).WithBackoffLimitPerIndex(1)
	const total, perIndex = job.ReasonBackoffLimitExceeded, job.ReasonFailedIndexes
	for name, test := range map[string]struct {
		job           *job.Job
		drain, outage string // the reasons with which the Job fails
		kind          Kind
		want          string
	}{
		"the same limit": {job: j, drain: total, outage: total, kind: FewRetries, want: "spec.backoffLimit: 24"},
		"another limit":  {job: j, drain: total, outage: perIndex, kind: FewRetries, want: "spec.backoffLimit: 8"},
		"no time to outlast the outage": {
			job: j.WithBackoffLimit(6).WithActiveDeadlineSeconds(120), drain: total, outage: perIndex,
			kind: LateDependency, want: "spec.backoffLimitPerIndex: 2",
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := reportOf(taking(test.job, time.Minute), failing("drain@1s", test.drain), failing("dependency@0s", test.outage))
			r.Breaking = []Kind{FewRetries, LateDependency}
			candidates, _ := r.remedies(Weakness{Kind: test.kind})
			assert.Equal(t, test.want, candidates[0].change())
		})
	}
}
