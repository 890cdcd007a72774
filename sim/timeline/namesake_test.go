package timeline_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// Creating a new Job with the name of a deleted Job does not change the explanations shown for the deleted Job.
func TestNamesakes(t *testing.T) {
	first := func(again bool) []string {
		p := record(t, sim.Config{Workload: workload.Sequence(workload.Fail(), workload.Succeed())}, job.New("pi", "perl:5.34"), func(c *sim.Cluster) {
			c.At(time.Minute, func(c *sim.Cluster) error {
				return c.DeleteJob("default", "pi", jobsim.PropagateBackground)
			})
			if again {
				busier := job.New("pi", "perl:5.34")
				busier.Spec.Completions = new(int32(9))
				c.At(2*time.Minute, func(c *sim.Cluster) error { return c.Create(busier) })
			}
		})
		var whys []string
		for _, s := range p.Groups[0].Own.Spans {
			whys = append(whys, s.Why)
		}
		for _, m := range p.Groups[0].Own.Marks {
			whys = append(whys, m.Why)
		}
		return whys
	}
	alone := first(false)
	require.NotEmpty(t, alone)
	assert.Equal(t, alone, first(true))
}
