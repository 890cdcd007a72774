package simtest

import (
	"sync"
	"testing"

	"github.com/jobsim/jobsim/internal/casetest"
)

// maxLogged is how many simulations a failed test logs. A test that loops over many seeds, or a
// benchmark, must not keep every cluster in memory.
const maxLogged = 10

// A report returns the seed and the explanation of one simulation.
type report func() (seed uint64, explanation string)

var (
	mu     sync.Mutex
	latest = map[string][]*report{} // by the name of a running test
)

// logOnFailure logs a report at the end of the test if the test has failed. It keeps only the last
// maxLogged reports before the failure.
func logOnFailure(t testing.TB, r report) {
	t.Helper()
	if casetest.IsRecorded(t) { // a search reports its failing case itself
		return
	}
	mu.Lock()
	defer mu.Unlock()
	kept := latest[t.Name()]
	if len(kept) == maxLogged {
		if t.Failed() {
			return
		}
		// A cleanup function cannot be removed, so the oldest report is set to nil, which frees its cluster.
		oldest := kept[0]
		*oldest = nil
		kept = kept[1:]
	}
	latest[t.Name()] = append(kept, &r)
	t.Cleanup(func() {
		t.Helper()
		mu.Lock()
		delete(latest, t.Name())
		mu.Unlock()
		wasDropped := r == nil
		if !wasDropped && t.Failed() {
			seed, explanation := r()
			t.Logf("jobsim, seed %d:\n%s", seed, explanation)
		}
	})
}
