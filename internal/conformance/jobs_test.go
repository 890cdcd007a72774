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

// maxFailures is how many divergences one worker shows before it stops; with the
// flag -red, which is for a program, maxRed.
const maxFailures, maxRed = 3, 20

// TestJobs plays random scenarios in jobsim and in Kubernetes.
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

// judge plays a scenario on both sides and reports whether they agree.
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

// coverage counts what the scenarios touched.
type coverage struct {
	mu     sync.Mutex
	played int
	counts map[string]int
	scenario.Figures
}

func newCoverage() *coverage {
	c := &coverage{counts: map[string]int{}}
	for _, name := range append(scenario.FeatureNames(), scenario.OutcomeNames()...) {
		c.counts[name] = 0 // so that an untouched one shows
	}
	return c
}

func (c *coverage) add(s *scenario.Scenario, real *scenario.Trace) {
	c.addNames(real, append(s.Features, real.Outcomes()...))
}

// addNames counts a scenario by what it touched.
func (c *coverage) addNames(real *scenario.Trace, names []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.played++
	c.Figures.Add(real)
	for _, name := range names {
		c.counts[name]++
	}
}

// A round in which features are counted has as many scenarios at least, and each
// feature in at least so many of a thousand: each is drawn in 70, so that chance
// alone makes none too rare (40 are five standard deviations less). So it is with
// more than ten pods, which a third has.
const countedFrom, rarest, rarestLarge = 2000, 40, 280

// checkFeatures fails where a feature is in too few scenarios.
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

// lenient are the ways in which a scenario passes other than at once and whole, and in how many of a
// thousand each may be taken.
var lenient = []struct {
	outcome string
	most    int
}{
	{scenario.OnlyCounted, 3},
	{scenario.Raced, 50},
}

// checkLeniency fails where one of these is taken too often. A round of fewer than countedFrom
// scenarios is allowed as many as one of that length.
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
