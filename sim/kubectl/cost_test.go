package kubectl_test

import (
	"io"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kubectl"
)

// The cost of a command depends on its output, not on the size of the cluster. With 100 times as many pods,
// these commands make at most about twice as many allocations.
func TestDescribeCostsWhatItShows(t *testing.T) {
	allocations := func(completions int32, args ...string) float64 {
		c, err := sim.New(sim.Config{})
		require.NoError(t, err)
		for _, name := range []string{"pi", "e"} {
			j := job.New(name, "perl")
			j.Spec.Completions, j.Spec.Parallelism = &completions, &completions
			require.NoError(t, c.Create(j))
		}
		require.NoError(t, c.Create(job.New("small", "perl")))
		require.NoError(t, c.Run())
		command := kubectl.Command{Cluster: c, Out: io.Discard, ErrOut: io.Discard}
		return testing.AllocsPerRun(1, func() { require.NoError(t, command.Run(args...)) })
	}
	for _, args := range [][]string{
		{"describe", "job", "pi"},
		{"events", "--for", "job/pi"},
		{"events", "--types=Warning"},
		{"get", "events", "--field-selector=type!=Normal"},
		{"get", "events", "--field-selector=involvedObject.name=pi", "-o", "json"},
		{"get", "job", "pi"},
		{"get", "jobs"},
		{"get", "pods", "-l", "job-name=small"},
		{"logs", "job/small"},
	} {
		assert.Less(t, allocations(2000, args...), 2*allocations(20, args...)+200, "%q", args)
	}
}
