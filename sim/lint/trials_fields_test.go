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
	"github.com/jobsim/jobsim/internal/dev/eachfield"
	"github.com/jobsim/jobsim/job"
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
	eachfield.Change(reflect.ValueOf(j).Elem(), "Job", func(path string, change func()) {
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
