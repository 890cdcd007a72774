package whatif

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/workload"
)

// randomScenario returns Jobs and CronJobs whose names and namespaces often are equal. With distinct
// set, it returns the same objects with names and namespaces of their own.
func randomScenario(seed uint64, distinct bool) []jobsim.Object {
	r := rand.New(rand.NewPCG(seed, 1))
	var objects []jobsim.Object
	for i, place := range r.Perm(8)[:3] {
		name, namespace, isCron := []string{"a", "b"}[place/4], []string{"blue", "green"}[place%2], place%4 >= 2
		if distinct {
			name, namespace = fmt.Sprint("z", 9-i), fmt.Sprint("team", 9-i)
		}
		j := job.New(name, pick(r, "quick", "slow")).WithBackoffLimit(pick[int32](r, 0, 1, 6)).
			WithRestartPolicy(pick(r, pod.RestartNever, pod.RestartOnFailure))
		var o jobsim.Object = pick(r, j, j.WithActiveDeadlineSeconds(420))
		if isCron {
			o = cronjob.New(name, pick(r, "*/10 * * * *", "*/15 * * * *"), o.(*job.Job)).
				WithConcurrencyPolicy(pick(r, cronjob.AllowConcurrent, cronjob.ForbidConcurrent, cronjob.ReplaceConcurrent))
		}
		o.GetObjectMeta().Namespace = namespace
		objects = append(objects, o)
	}
	return objects
}

func TestNamesChangeNoVerdict(t *testing.T) {
	cfg := sim.Config{Nodes: []sim.Node{{Name: "a"}, {Name: "b"}}, Workload: workload.Func(func(a workload.Attempt) workload.Outcome {
		return workload.Outcome{After: map[string]time.Duration{"quick": 40 * time.Second, "slow": 4 * time.Minute}[a.Image]}
	})}
	search := explore.Search{Disruptions: explore.Named("oom", "delete", "pull", "hang", "cron-down")}
	for seed := range *randomJobs {
		objects, renamed := randomScenario(seed, false), randomScenario(seed, true)
		for i := range objects {
			var verdicts [2][]string
			var first *Report
			for n, list := range [][]jobsim.Object{renamed, objects} {
				var err error
				first, err = Input{Config: cfg, Objects: list, Index: i, HasWorkload: true}.Explore(t.Context(), search, nil)
				require.NoError(t, err)
				for _, c := range first.Cases {
					verdicts[n] = append(verdicts[n], fmt.Sprint(c.Failures, c.Summary))
				}
			}
			assert.Equal(t, verdicts[0], verdicts[1], "seed %d, object %d", seed, i)
			assert.NotEmpty(t, first.Failure("oom").Worst, "seed %d, object %d was not disrupted", seed, i)

			undisturbed, name := first.Cases[0], first.Name
			if first.Kind == cronjob.Kind {
				name = fmt.Sprint(name, "-", undisturbed.scheduledTime.Unix()/60)
			}
			plain := simtest.New(t, cfg, objects...)
			require.NoError(t, plain.RunFor(time.Hour))
			want := plain.Result(first.Namespace, name)
			assert.Equal(t, want.Duration, undisturbed.took, "seed %d, object %d", seed, i)
			assert.Equal(t, want.Explanation, undisturbed.Explanation, "seed %d, object %d", seed, i)
		}
	}
}

func TestAGoTestSeesTheSameConsequences(t *testing.T) {
	for seed := range *randomJobs / 2 {
		in := randomInput(rand.New(rand.NewPCG(seed, 0)))
		in.Config.Seed = 0
		disruptions := explore.Named("oom", "drain", "lose-node", "hang", "fail-always")
		r, err := in.Explore(t.Context(), explore.Search{Disruptions: disruptions}, nil)
		require.NoError(t, err)
		var want, got []string
		for _, c := range r.Cases {
			want = append(want, fmt.Sprint(c.Consequences, c.Explanation))
		}
		simtest.Explore(t, in.Objects[0].(*job.Job), in.Config.Workload, func(t testing.TB, r sim.Result) {
			got = append(got, fmt.Sprint(simtest.Outcome(t).Consequences, r.Explanation))
		}, disruptions...)
		assert.Subset(t, want, got, "seed %d", seed) // whatif has further cases
		assert.Greater(t, len(got), 10)
	}
}
