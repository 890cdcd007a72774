package sim_test

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim"
)

func TestAPIErrorKeepsItsShape(t *testing.T) {
	c := newCluster(t, sim.Config{})
	got, ok := c.DeletePod("default", "none", nil).(*sim.APIError)
	require.True(t, ok)
	// The conversion compiles only while the fields are these.
	assert.Equal(t, sim.APIError(struct{ Reason, Message string }{"NotFound", `pods "none" not found`}), *got)
	assert.Equal(t, got.Message, got.Error())
	assert.Equal(t, got.Reason, got.StatusReason())
	assert.False(t, got.Is(errors.ErrUnsupported))
}
