package conformance

import (
	"testing"

	"github.com/jobsim/jobsim/internal/conformance/ours"
	"github.com/jobsim/jobsim/internal/conformance/round"
	"github.com/jobsim/jobsim/internal/conformance/scenario"
	"github.com/jobsim/jobsim/sim/kube/controller"
)

// adapterShare is how many scenarios of TestJobs there are for one of TestAdapter.
const adapterShare = 10

// TestAdapter plays random scenarios with jobsim's controller for API servers
// (sim/kube/controller) in the place of Kubernetes' own: it gets as far through clients,
// informers and a real registry as the simulated cluster does without them.
func TestAdapter(t *testing.T) {
	playAll(t, round.Seeds("adapter", *round.Scenarios/adapterShare), maxFailures, func(t *testing.T, seed uint64) bool {
		compare := func(s *scenario.Scenario) string {
			_, diff := compareWith(t, s, nil, &controller.Controller{Jobs: ours.Controller(s.Limits)})
			return diff
		}
		s := scenario.GenerateWith(seed, round.Drawn(), round.LeftOut()...)
		diff := compare(s)
		if diff != "" {
			showSmall(t, "TestAdapter", s, diff, compare)
		}
		return diff == ""
	})
}
