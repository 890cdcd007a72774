package scenario

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// Figures collects size statistics for the scenarios of a test run. The zero value is ready to use.
type Figures struct {
	pods     []int
	ended    int // number of scenarios in which a Job finished or was removed
	longest  []time.Duration
	withMany int
}

// manyCreated is the minimum number of pods that a scenario must create for the statistics to count it as large.
const manyCreated = 11

// Add adds one scenario to the statistics. t is the trace that the scenario produced in Kubernetes.
func (f *Figures) Add(t *Trace) {
	created := t.Created()
	f.pods = append(f.pods, created)
	if created >= manyCreated {
		f.withMany++
	}
	if slices.ContainsFunc(t.Entries, ends) {
		f.ended++
	}
	last := time.Duration(0)
	if n := len(t.Entries); n > 0 {
		last = t.Entries[n-1].At
	}
	f.longest = append(f.longest, last)
}

// WithMany returns the number of scenarios that created more than ten pods.
func (f *Figures) WithMany() int { return f.withMany }

// ends reports whether the entry records that a Job completed, failed or was removed.
func ends(e Entry) bool {
	return strings.Contains(e.Text, "[Complete=True") || strings.Contains(e.Text, "[Failed=True") || strings.Contains(e.Text, "job removed")
}

// String formats the statistics: pods per scenario, how often a Job ended, and the virtual time that the scenarios
// took.
func (f *Figures) String() string {
	n := len(f.pods)
	if n == 0 {
		return "no scenario\n"
	}
	slices.Sort(f.pods)
	slices.Sort(f.longest)
	none, _ := slices.BinarySearch(f.pods, 1)
	percent := func(part int) float64 { return 100 * float64(part) / float64(n) }
	var b strings.Builder
	fmt.Fprintf(&b, "pods: none in %.1f%%, more than ten in %.1f%%, median %d, most %d\n",
		percent(none), percent(f.withMany), f.pods[n/2], f.pods[n-1])
	fmt.Fprintf(&b, "a Job finished or was removed in %.1f%%\n", percent(f.ended))
	fmt.Fprintf(&b, "virtual time to the last revision: median %s, ninth decile %s, most %s\n",
		f.longest[n/2].Round(time.Second), f.longest[n*9/10].Round(time.Second), f.longest[n-1].Round(time.Second))
	return b.String()
}
