package lint

import (
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/sweep"
	"github.com/jobsim/jobsim/sim/workload"
)

// notInTrials lists the fields that trials ignore, with the reason. An entry covers the fields below it.
var notInTrials = map[string]string{
	"Job.Spec.ActiveDeadlineSeconds":         "trials measure how long the Job takes without its deadline",
	"Job.Spec.Suspend":                       "someone will resume the Job",
	"Job.Spec.Selector":                      "the trial cluster generates a selector",
	"Job.Spec.ManualSelector":                "the trial cluster generates a selector",
	"Job.Spec.Template.Spec.SchedulingGates": "someone will remove the gates",
	"Job.Spec.Template.Spec.NodeName":        "the trial cluster has none of the user's nodes",
	"Job.Spec.Template.Spec.NodeSelector":    "the trial cluster has none of the user's nodes",
	"Job.Spec.Template.Spec.Affinity":        "the trial cluster has none of the user's nodes",
}

// Trials must give the same results as a simulation of the whole Job. A listed field must not change them.
func TestTrialsCoverEveryField(t *testing.T) {
	checker := Checker{Workload: workload.Outcome{After: time.Minute}}
	j := job.New("a", "app")
	plain, err := checker.newSubject(t.Context(), j).runTrials()
	require.NoError(t, err)

	listed := slices.Collect(maps.Keys(notInTrials))
	compared := map[string]bool{}
	changeEachField(reflect.ValueOf(j).Elem(), "Job", func(path string, change func()) {
		change()
		s := checker.newSubject(t.Context(), j)
		trials, err := s.runTrials()
		if i := slices.IndexFunc(listed, func(field string) bool { return strings.HasPrefix(path+".", field+".") }); i >= 0 {
			compared[listed[i]] = true
			require.NoError(t, err, path)
			assert.True(t, reflect.DeepEqual(plain, trials), "%s changes the trials", path)
			return
		}

		trimmed := s.trialJob()
		trimmed.SetDefaults()
		assert.True(t, reflect.DeepEqual(s.job, trimmed), "trials ignore %s", path)

		scenario := sweep.Scenario{Objects: []jobsim.Object{j}, Config: s.trialConfig()}
		whole, wholeErr := sweep.Sweep{Scenario: scenario, Runs: Trials, Worst: Trials}.Run(t.Context())
		require.Equal(t, wholeErr == nil, err == nil, "%s: %v, but the trials return %v", path, wholeErr, err)
		if err == nil { // many of the changes make the Job invalid
			assert.True(t, reflect.DeepEqual(&whole.Points[0].Tally, trials), "with %s, the trials differ from the whole Job", path)
		}
	})
	assert.ElementsMatch(t, listed, slices.Collect(maps.Keys(compared)), "each listed field must exist")
}

// changeEachField changes each field below v in turn, and restores it. It calls visit with the path of the
// field and a function that makes the change. A nil struct or an empty list on the path is filled in first.
func changeEachField(v reflect.Value, path string, visit func(path string, change func())) {
	old := reflect.ValueOf(v.Interface())
	defer v.Set(old)
	if sample := sampleOf(v.Type()); sample.IsValid() {
		visit(path, func() { v.Set(sample) })
		return
	}
	switch v.Kind() {
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		changeEachField(v.Elem(), path, visit)
	case reflect.Slice:
		if v.Len() == 0 {
			v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		}
		changeEachField(v.Index(0), path, visit)
	default:
		for _, name := range []string{"Name", "Key"} { // most structs are invalid without these fields
			if f := v.FieldByName(name); f.Kind() == reflect.String && f.IsZero() {
				f.SetString("a")
			}
		}
		for f, value := range v.Fields() {
			if f.IsExported() {
				changeEachField(value, path+"."+f.Name, visit)
			}
		}
	}
}

// sampleOf returns a value of type t that is not zero. The result is invalid if t has fields to visit.
func sampleOf(t reflect.Type) reflect.Value {
	v := reflect.New(t).Elem()
	switch {
	case t == reflect.TypeFor[time.Time]():
		v.Set(reflect.ValueOf(time.Unix(1e9, 0)))
	case t == reflect.TypeFor[pod.RawJSON]():
		v.Set(reflect.ValueOf(pod.RawJSON("{}")))
	case t == reflect.TypeFor[pod.Port]():
		v.Set(reflect.ValueOf(pod.Port{Number: 2}))
	case t.Kind() == reflect.String:
		v.SetString("2") // valid as a name, a label and a quantity
	case t.Kind() == reflect.Bool:
		v.SetBool(true)
	case v.CanInt():
		v.SetInt(2)
	case t.Kind() == reflect.Map:
		v.Set(reflect.MakeMap(t))
		v.SetMapIndex(sampleOf(t.Key()), sampleOf(t.Elem()))
	default:
		return reflect.Value{}
	}
	return v
}
