package demo

import (
	"os"
	"reflect"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/load"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestComparingTypesWithUnexportedFields(t *testing.T) {
	options := cmp.Options{
		cmp.AllowUnexported(job.PodSummary{}),
		cmpopts.EquateEmpty(),
		cmp.FilterPath(func(p cmp.Path) bool { return p.Last().String() == ".Err" }, cmpopts.EquateErrors()),
		cmpopts.IgnoreUnexported(sim.Config{}, sim.BoundError{}, workload.Outcome{}, workload.Attempt{}),
		cmpopts.IgnoreFields(sim.Config{}, "Workload"),
		cmpopts.IgnoreFields(workload.Outcome{}, "Next"),
		cmpopts.IgnoreFields(workload.Attempt{}, "Rand"),
	}
	first, same, other := valuesOfARun(t, 1), valuesOfARun(t, 1), valuesOfARun(t, 2)
	for i, value := range first {
		assert.Panics(t, func() { cmp.Diff(value, same[i]) }, "%T needs no option", value)
		assert.Empty(t, cmp.Diff(value, same[i], options), "%T", value)
		assert.NotEmpty(t, cmp.Diff(value, other[i], options), "%T", value)
	}
}

func TestComparingReportsAndInputs(t *testing.T) {
	exporter := cmp.Exporter(func(reflect.Type) bool { return true })
	input := func(name string) any {
		in, err := load.Files("../manifests/" + name)
		require.NoError(t, err)
		return in
	}
	report := func(disruption string) any {
		r, err := explore.Search{Disruptions: explore.Named(disruption), Run: func(trial *explore.Trial) error {
			c, err := sim.New(trial.Config(sim.Config{}))
			if err == nil {
				err = c.Create(job.New("pi", "perl"))
			}
			if err == nil {
				_, err = trial.Finish()
			}
			return err
		}}.Explore(t.Context())
		require.NoError(t, err)
		return r
	}
	for name, test := range map[string]struct{ value, same, other any }{
		"an input":                 {input("resilient.yaml"), input("resilient.yaml"), input("job-oneshot.yaml")},
		"an input with a Workload": {input("flaky.yaml"), input("flaky.yaml"), input("pi-never.yaml")},
		"a report":                 {report("drain"), report("drain"), report("hang")},
	} {
		assert.Panics(t, func() { cmp.Diff(test.value, test.same) }, "%s needs no option", name)
		assert.Empty(t, cmp.Diff(test.value, test.same, exporter), name)
		assert.False(t, cmp.Equal(test.value, test.other, exporter), name)
	}
}

// valuesOfARun returns a value of each type, from a Job with that many pods.
func valuesOfARun(t *testing.T, pods int32) []any {
	var attempt workload.Attempt
	var outcome workload.Outcome
	config := sim.Config{Nodes: []sim.Node{{Name: "a"}}, MaxTime: time.Duration(pods) * time.Minute}
	config.Workload = workload.Func(func(a workload.Attempt) workload.Outcome {
		attempt, outcome = a, workload.After(time.Duration(pods)*time.Hour, workload.Succeed()).Run(a)
		return outcome
	})
	c := simtest.New(t, config, job.New("pi", "perl").WithCompletionMode(job.Indexed).WithCompletions(pods).WithParallelism(pods))
	var bound *sim.BoundError
	require.ErrorAs(t, c.Run(), &bound)
	var summary job.PodSummary
	for _, p := range c.Pods("default") {
		summary.Add(p)
	}
	outcome.Err = os.ErrClosed
	return []any{summary, config, bound, outcome, attempt}
}
