// Package slow marks the tests that take seconds, such as those with large inputs or thousands
// of runs. They run in .ci/run, and not in a plain go test.
package slow

import (
	"os"
	"testing"
)

// Test skips the test unless the environment variable JOBSIM_SLOW is set.
func Test(t *testing.T) {
	t.Helper()
	if os.Getenv("JOBSIM_SLOW") == "" {
		t.Skip("slow; set JOBSIM_SLOW=1 to run it")
	}
}

// Sample returns the size of a property test's sample: full if JOBSIM_SLOW is set, and otherwise quick.
func Sample(quick, full uint64) uint64 {
	if os.Getenv("JOBSIM_SLOW") == "" {
		return quick
	}
	return full
}
