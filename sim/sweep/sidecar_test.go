package sweep_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/sweep"
)

// The formula knows no pod deadline, and would take a sidecar that exits for an init container.
func TestExactOddsAllowForSidecarsAndPodDeadlines(t *testing.T) {
	for name, test := range map[string]struct {
		settings, run string
		hasSidecar    bool
		want          float64
	}{
		"a deadline that the pod meets":  {settings: "template.spec.activeDeadlineSeconds=60", run: "succeed after 30s", want: 1},
		"a deadline that the pod misses": {settings: "template.spec.activeDeadlineSeconds=20", run: "succeed after 30s", want: 0},
		"a sidecar that may fail":        {run: "50% fail after 30s else succeed after 30s", hasSidecar: true, want: 0.5},
	} {
		s := scenarioOf(t, "backoffLimit=0 "+test.settings, test.run)
		if test.hasSidecar {
			specOf(&s).Template.Spec.InitContainers = []pod.Container{{Name: "proxy", Image: "proxy:1", RestartPolicy: new(pod.RestartAlways)}}
		}
		exact := pointOf(t, sweep.Sweep{Scenario: s, Runs: 1}).Exact
		require.NotNil(t, exact, name)
		assert.Equal(t, test.want, *exact, name)
	}
}
