package sim

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
)

// A pod that came before its Job is not remembered for ever, whether the Job comes or not.
func TestImportForgetsEarlyPods(t *testing.T) {
	from, err := New(Config{})
	require.NoError(t, err)
	require.NoError(t, from.Create(job.New("pi", "perl:5.34")))
	require.NoError(t, from.RunFor(time.Millisecond))
	for _, jobComes := range []bool{false, true} {
		c, err := New(Config{WatchLag: map[Component]time.Duration{ComponentJobController: time.Second}})
		require.NoError(t, err)
		_, err = Import(c, from.Pods("default")[0])
		require.NoError(t, err)
		require.Len(t, c.imports.early, 1)
		if jobComes {
			_, err = Import(c, from.Job("default", "pi"))
			require.NoError(t, err)
		}
		require.NoError(t, c.Run())
		require.Len(t, c.Pods("default"), count(jobComes))
		require.Empty(t, c.imports.early)
	}
}
