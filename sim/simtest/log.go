package simtest

import (
	"sync"
	"testing"

	"github.com/jobsim/jobsim/internal/search/casetest"
)

// maxLogged is how many simulations a failed test logs. A test that loops over many seeds, or a
// benchmark, must not keep every cluster in memory.
const maxLogged = 10

// A reportFunc returns the seed and the explanation of one simulation.
type reportFunc func() (seed uint64, explanation string)

var (
	reportsMu     sync.Mutex
	reportsByTest = map[string][]*reportFunc{} // by the name of a running test
)

// logOnFailure arranges for the report of a simulation to be logged when the test ends, if the test has
// failed. To limit memory, a test keeps at most maxLogged reports. A further report replaces the oldest
// one, unless the test has already failed.
func logOnFailure(t testing.TB, report reportFunc) {
	t.Helper()
	if casetest.IsRecorded(t) { // t belongs to one case of a search, and the search reports failures itself
		return
	}
	reportsMu.Lock()
	defer reportsMu.Unlock()
	kept := reportsByTest[t.Name()]
	if len(kept) == maxLogged {
		if t.Failed() { // keep the reports that led up to the failure
			return
		}
		// Drop the oldest report. Its cleanup function cannot be unregistered, so clear the variable
		// that the function has captured. The report's cluster can then be garbage collected.
		oldest := kept[0]
		*oldest = nil
		kept = kept[1:]
	}
	reportsByTest[t.Name()] = append(kept, &report) // a pointer, so that a later call can clear report
	t.Cleanup(func() {
		t.Helper()
		reportsMu.Lock()
		delete(reportsByTest, t.Name())
		reportsMu.Unlock()
		wasDropped := report == nil
		if !wasDropped && t.Failed() {
			seed, explanation := report()
			t.Logf("jobsim, seed %d:\n%s", seed, explanation)
		}
	})
}
