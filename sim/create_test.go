package sim_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
)

func TestPreparedJob(t *testing.T) {
	j := job.New("work", "app:1")
	require.NoError(t, j.Prepare())
	_, err := sim.RunJob(j, nil)
	assert.ErrorContains(t, err, `Job "work" is already prepared`)
	assert.ErrorAs(t, err, new(*jobsim.InvalidError))

	_, err = sim.RunJob(job.New("work", ""), nil)
	require.Error(t, err)
	assert.NotContains(t, err.Error(), "prepared")
}
