package conformance

import (
	"testing"

	"github.com/jobsim/jobsim/internal/conformance/ours"
	"github.com/jobsim/jobsim/internal/conformance/round"
	"github.com/jobsim/jobsim/internal/conformance/scenario"
	"github.com/jobsim/jobsim/sim/kube/controller"
)

// adapterShare is the ratio of TestJobs scenarios to TestAdapter scenarios.
const adapterShare = 10

// TestAdapter runs random scenarios with sim/kube/controller in place of Kubernetes' Job controller. Working
// through clients, informers and a real registry, it must produce the same trace as the simulated cluster.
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
