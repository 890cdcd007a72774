package conformance

import (
	"fmt"
	"sort"
	"strings"
	"sync"
	"testing"

	"github.com/jobsim/jobsim/internal/conformance/round"
	"github.com/jobsim/jobsim/internal/conformance/scenario"
)

// maxFailures is the number of differences after which a worker stops. maxRed replaces it under the
// -red flag, whose output is read by a program.
const maxFailures, maxRed = 3, 20

// TestJobs runs random Job scenarios in jobsim and in Kubernetes' controllers, and checks that the traces match.
func TestJobs(t *testing.T) {
	total := newCoverage()
	enough := maxFailures
	if *round.Red != "" {
		enough = maxRed
	}
	playAll(t, round.Seeds("scenario", *round.Scenarios), enough, func(t *testing.T, seed uint64) bool {
		return judge(t, scenario.GenerateWith(seed, round.Drawn(), round.LeftOut()...), total)
	})
	t.Log(total.table())
	total.checkFeatures(t)
	total.checkLeniency(t)
}

// judge runs a scenario in jobsim and in Kubernetes, and reports whether the traces match.
func judge(t *testing.T, s *scenario.Scenario, total *coverage) bool {
	real, diff := compare(t, s, nil)
	total.add(s, real)
	if diff == "" {
		return true
	}
	round.Note(t, round.Name(s.Seed))
	showSmall(t, "TestJobs", s, diff, func(s *scenario.Scenario) string { _, diff := compare(t, s, nil); return diff })
	return false
}

// coverage counts how many scenarios had each feature and each outcome.
type coverage struct {
	mu     sync.Mutex
	played int
	counts map[string]int
	scenario.Figures
}

func newCoverage() *coverage {
	c := &coverage{counts: map[string]int{}}
	for _, name := range append(scenario.FeatureNames(), scenario.OutcomeNames()...) {
		c.counts[name] = 0 // list it in the table even if no scenario has it
	}
	return c
}

func (c *coverage) add(s *scenario.Scenario, real *scenario.Trace) {
	c.addNames(real, append(s.Features, real.Outcomes()...))
}

// addNames counts one scenario with the given features and outcomes.
func (c *coverage) addNames(real *scenario.Trace, names []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.played++
	c.Figures.Add(real)
	for _, name := range names {
		c.counts[name]++
	}
}

// Feature coverage is checked only in runs of at least countedFrom scenarios. Of every 1,000 scenarios,
// at least rarest must have each feature. About 70 are expected, and 40 is five standard deviations
// lower, so chance alone does not fail the check. Likewise, at least rarestLarge must have more than
// ten pods, which a third of all scenarios do.
const countedFrom, rarest, rarestLarge = 2000, 40, 280

// checkFeatures fails the test if a feature appears in too few scenarios.
func (c *coverage) checkFeatures(t *testing.T) {
	if c.played < countedFrom || len(round.LeftOut())+len(round.Drawn()) > 0 {
		return
	}
	for _, name := range scenario.FeatureNames() {
		if n := c.counts[name]; n < c.played*rarest/1000 {
			round.Note(t, "too rare: "+name)
			t.Errorf("%d of %d scenarios have %q", n, c.played, name)
		}
	}
	if n := c.WithMany(); n < c.played*rarestLarge/1000 {
		round.Note(t, "too rare: more than ten pods")
		t.Errorf("%d of %d scenarios have more than ten pods", n, c.played)
	}
}

// lenient lists the relaxed comparisons by which a scenario may pass, each with the maximum number of
// uses per 1,000 scenarios.
var lenient = []struct {
	outcome string
	most    int
}{
	{scenario.OnlyCounted, 3},
	{scenario.Raced, 50},
}

// checkLeniency fails the test if a relaxed comparison was used too often. A run of fewer than
// countedFrom scenarios gets the same allowance as a run of countedFrom.
func (c *coverage) checkLeniency(t *testing.T) {
	if len(round.Drawn()) > 0 {
		return
	}
	for _, l := range lenient {
		if n, most := c.counts[l.outcome], max(c.played, countedFrom)*l.most/1000; n > most {
			round.Note(t, "too often: "+l.outcome)
			t.Errorf("%d of %d scenarios have %s; %d may", n, c.played, l.outcome, most)
		}
	}
}

func (c *coverage) table() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%d scenarios of the run with seed %d touched\n", c.played, *round.Seed)
	b.WriteString(c.Figures.String())
	names := make([]string, 0, len(c.counts))
	for name := range c.counts {
		names = append(names, name)
	}
	sort.Strings(names)
	for _, name := range names {
		fmt.Fprintf(&b, "%7d  %s\n", c.counts[name], name)
	}
	return b.String()
}
