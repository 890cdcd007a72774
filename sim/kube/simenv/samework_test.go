package simenv

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim/workload"
)

func TestDisruptionKeepsARandomRunTime(t *testing.T) {
	s := function("succeed", func(r runner) error { return r.poll("pay", 3, finished) }, "drain", "oom", "pull", "delete")
	runs, lengths := 0, map[time.Duration]bool{}
	s.Config.Workload = workload.Func(func(a workload.Attempt) workload.Outcome {
		o := workload.Outcome{After: a.Rand.Duration(20*time.Second, time.Minute)}
		if a.Replica > 1 {
			runs++
		}
		lengths[o.After] = true
		return o
	})
	report, failed, err := s.explore(t)
	require.NoError(t, err)
	assert.False(t, failed, report)
	assert.Positive(t, runs, "the runs of replacements")
	assert.Len(t, lengths, 1)
}
