package whatif

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestAWorkloadWithoutChanceGetsNoOtherSeed(t *testing.T) {
	countClusters := func(mayChangeSeed bool) (n int) {
		in := doing(pay, workload.Outcome{After: time.Second, ExitCode: 1})
		in.MayChangeSeed = mayChangeSeed
		in.Config.Steps = []sim.Step{{Do: func(*sim.Cluster) error { n++; return nil }}}
		assert.False(t, explored(t, in, "drain").undisturbed().completes())
		return n
	}
	assert.Equal(t, countClusters(false), countClusters(true))
}
