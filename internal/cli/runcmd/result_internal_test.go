package runcmd

import (
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/cli/cmdoutput"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// Streaming the result field by field gives the same JSON and YAML as encoding it all at once.
func TestResultInParts(t *testing.T) {
	c, err := sim.New(sim.Config{Workload: workload.Fail()})
	require.NoError(t, err)
	require.NoError(t, c.Create(job.New("pi", "perl")))
	require.NoError(t, c.RunFor(time.Minute))
	whole := struct {
		Seed    uint64          `json:"seed"`
		End     time.Time       `json:"end"`
		Objects []jobsim.Object `json:"objects"`
		Events  []jobsim.Object `json:"events"`
	}{math.MaxUint64, c.Now(), c.Objects(pod.Kind, ""), []jobsim.Object{}}
	fields := []resultField{
		{name: "seed", value: whole.Seed},
		{name: "end", value: whole.End},
		{name: "objects", items: slices.Values(whole.Objects)},
		{name: "events", items: slices.Values(whole.Events)},
	}

	var want, got strings.Builder
	require.NoError(t, cmdoutput.WriteJSON(&want, whole))
	require.NoError(t, writeJSONFields(&got, fields))
	require.NoError(t, writeYAML(&want, "", whole))
	require.NoError(t, writeYAMLFields(&got, fields))
	assert.Equal(t, want.String(), got.String())
}
