package round

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// Play runs n random test cases: it calls test in a subtest for each seed that Seeds(kind, n) returns. It logs the
// command that repeats a failure, and stops at the first failure unless the -red flag is set.
func Play(t *testing.T, kind string, n int, test func(t *testing.T, seed uint64)) {
	dir, err := os.Getwd() // go test runs each test in its package's directory
	require.NoError(t, err)
	for _, seed := range Seeds(kind, n) {
		if t.Run(Name(seed), func(t *testing.T) { test(t, seed) }) {
			continue
		}
		t.Logf("to repeat it: go test ./%s -run %s -scenario %s", filepath.Base(dir), t.Name(), Name(seed))
		Note(t, Name(seed))
		if *Red == "" {
			return
		}
	}
}

// Note appends a line that identifies a failure, such as a scenario's seed, to the file named by the -red flag. It
// does nothing if the flag is not set.
func Note(t *testing.T, failure string) {
	if *Red == "" {
		return
	}
	f, err := os.OpenFile(*Red, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	require.NoError(t, err)
	_, err = fmt.Fprintln(f, failure)
	require.NoError(t, err)
	require.NoError(t, f.Close())
}
