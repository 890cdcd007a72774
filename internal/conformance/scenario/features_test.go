package scenario

import (
	"testing"

	"github.com/stretchr/testify/require"

	_ "github.com/jobsim/jobsim/internal/conformance/round" // the flags of all tests
)

// A test run fails if a feature appears in too few scenarios, so every feature needs a minimum probability.
func TestFeaturesAreDrawnOftenEnoughToBeCounted(t *testing.T) {
	for _, f := range features {
		require.GreaterOrEqual(t, f.percent, 8, f.name)
	}
}
