package laws

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/dev/ordinary"
)

// The kubelets reuse their memory for later pods, and so does a cluster after Reset.
func TestAJobEndsAsItDoesAloneWhateverRanBeforeIt(t *testing.T) {
	const limit = 2 * time.Hour
	for seed, later := range jobs(300) {
		earlier := ordinary.Draw(seed + 1)
		earlier.Name = "earlier"
		want := figures(runAlone(t, later, limit))

		cfg := ordinary.Config(earlier, later)
		c := newCluster(t, cfg)
		runIn(t, c, earlier, limit)
		require.Equal(t, want, figures(runIn(t, c, later, limit)), "seed %d:\n%s\nafter\n%s", seed, later, earlier)
		require.NoError(t, c.Reset(cfg))
		require.Equal(t, want, figures(runIn(t, c, later, limit)), "seed %d:\n%s\nafter Reset and\n%s", seed, later, earlier)
	}
}
