package round

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// Play calls judge in a subtest for each of n seeds of the given kind. It logs how to repeat a failure, and
// stops at the first one unless the -red flag is set.
func Play(t *testing.T, kind string, n int, judge func(t *testing.T, seed uint64)) {
	dir, err := os.Getwd() // go test runs each test in its package's directory
	require.NoError(t, err)
	for _, seed := range Seeds(kind, n) {
		if t.Run(Name(seed), func(t *testing.T) { judge(t, seed) }) {
			continue
		}
		t.Logf("to repeat it: go test ./%s -run %s -scenario %s", filepath.Base(dir), t.Name(), Name(seed))
		Note(t, Name(seed))
		if *Red == "" {
			return
		}
	}
}

// Note writes a failure, such as the seed of a scenario, into the file that the flag -red names.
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
