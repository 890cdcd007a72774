package conformance

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/conformance/kube"
	"github.com/jobsim/jobsim/internal/conformance/ours"
	"github.com/jobsim/jobsim/internal/conformance/round"
	"github.com/jobsim/jobsim/internal/conformance/scenario"
	"github.com/jobsim/jobsim/internal/k8s/correlate"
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
	total.checkLeniency(t)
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

// In this scenario, the controller keeps warning about 13 unexpected Jobs. client-go remembers only nine messages, so it
// combines some of the repeats, which it picks at random. jobsim counts them as repeats (see docs/limits.md).
func TestManyRepeatedMessagesDifferOnlyInTheirEvents(t *testing.T) {
	s := scenario.GenerateCron(0x4047542af77a2a85, nil)
	played, err := ours.Play(s, nil)
	require.NoError(t, err)
	real := kube.Play(t, s, kube.Plan{Like: played})

	assert.Greater(t, removeUnexpectedJobEvents(played), removeUnexpectedJobEvents(real))
	assert.Empty(t, scenario.Diff(real, played))
}

// removeUnexpectedJobEvents removes the UnexpectedJob events from a trace. It returns the sum of their counts, without
// the combined event.
func removeUnexpectedJobEvents(trace *scenario.Trace) (uncombined int32) {
	var others []scenario.Event
	for _, e := range trace.Events {
		switch {
		case e.Kind != "Warning UnexpectedJob":
			others = append(others, e)
		case !strings.HasPrefix(e.Message, correlate.CombinedPrefix):
			uncombined += e.N
		}
	}
	trace.Events = others
	return uncombined
}
