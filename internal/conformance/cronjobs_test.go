package conformance

import (
	"testing"

	"github.com/jobsim/jobsim/internal/conformance/round"
	"github.com/jobsim/jobsim/internal/conformance/scenario"
)

// TestCronJobs runs random CronJob scenarios of several days in jobsim, and under Kubernetes' CronJob
// and Job controllers.
func TestCronJobs(t *testing.T) {
	total := &coverage{counts: map[string]int{}}
	for _, name := range append(scenario.CronFeatureNames(), scenario.CronOutcomeNames()...) {
		total.counts[name] = 0
	}
	playAll(t, round.Seeds("cron scenario", *round.CronScenarios), maxFailures, func(t *testing.T, seed uint64) bool {
		return judgeCron(t, scenario.GenerateCron(seed, round.Drawn(), round.LeftOut()...), total)
	})
	t.Log(total.table())
}

// judgeCron runs a CronJob scenario in jobsim and in Kubernetes, and reports whether the traces match.
func judgeCron(t *testing.T, s *scenario.Scenario, total *coverage) bool {
	real, diff := compare(t, s, nil)
	total.addNames(real, append(s.Features, real.CronOutcomes()...))
	if diff == "" {
		return true
	}
	showSmall(t, "TestCronJobs", s, diff, func(s *scenario.Scenario) string { _, diff := compare(t, s, nil); return diff })
	return false
}
