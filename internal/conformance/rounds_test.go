package conformance

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/jobsim/jobsim/internal/conformance/round"
	"github.com/jobsim/jobsim/internal/conformance/scenario"
)

// playAll calls judge for each seed, with one worker per processor. A worker stops when its number of
// failures reaches enough.
func playAll(t *testing.T, seeds []uint64, enough int, judge func(t *testing.T, seed uint64) bool) {
	t.Run("play", func(t *testing.T) {
		workers := runtime.GOMAXPROCS(0)
		for worker := range workers {
			t.Run(fmt.Sprintf("worker %d", worker), func(t *testing.T) {
				t.Parallel()
				failures := 0
				for i := worker; i < len(seeds) && failures < enough; i += workers {
					if !judge(t, seeds[i]) {
						failures++
					}
				}
			})
		}
	})
}

// showSmall shrinks a failing scenario, then fails the test with the result and a command that reproduces it.
// test is the name of the test. compare returns the diff for a scenario, or "" if it passes.
func showSmall(t *testing.T, test string, s *scenario.Scenario, diff string, compare func(*scenario.Scenario) string) {
	t.Logf("scenario %s differs; looking for a smaller one", round.Name(s.Seed))
	small := scenario.Shrink(s, func(s *scenario.Scenario) bool { return compare(s) != "" })
	if again := compare(small); again != "" {
		diff = again
	} else { // the failure is not reproducible, so show the original scenario
		small = s
	}
	repeat := fmt.Sprintf("go test -run %s -scenario %s -without %q", test, round.Name(small.Seed), strings.Join(small.Without, ";"))
	if len(small.With) > 0 {
		repeat += fmt.Sprintf(" -with %q", strings.Join(small.With, ";"))
	}
	t.Errorf("%s\n%s\nto repeat: %s", small, diff, repeat)
}
