package cli

import (
	"io"
	"math"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// The result is written in parts, and is what the encoders make of the whole.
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
	require.NoError(t, writeJSON(&want, whole))
	require.NoError(t, writeJSONFields(&got, fields))
	require.NoError(t, writeYAML(&want, "", whole))
	require.NoError(t, writeYAMLFields(&got, fields))
	assert.Equal(t, want.String(), got.String())
}

// heapAtWrites notes the most memory that is in use while something is written.
type heapAtWrites struct{ writes, bytes, most uint64 }

func (h *heapAtWrites) Write(p []byte) (int, error) {
	if h.writes%100 == 0 {
		h.most = max(h.most, heapInUse())
	}
	h.writes++
	h.bytes += uint64(len(p))
	return len(p), nil
}

func heapInUse() uint64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&stats)
	return stats.HeapAlloc
}

// What is printed of many pods is never in memory as a whole.
func TestMemoryOfLongOutput(t *testing.T) {
	slow.Test(t)
	manifest := strings.Replace(good, "backoffLimit: 0", "parallelism: 200", 1)
	inDirectory(t, strings.Replace(manifest, "  template:\n", "  template:\n    metadata: {annotations: {a: "+strings.Repeat("x", 50_000)+"}}\n", 1))
	for _, flags := range []string{"-o json", "-o yaml", "-- get pods -o json", "-- get pods -o yaml"} {
		var out heapAtWrites
		before := heapInUse()
		args := strings.Fields("run in.yaml --do succeed " + flags)
		require.Zero(t, Run(t.Context(), args, strings.NewReader(""), &out, io.Discard), flags)
		assert.Greater(t, out.bytes, uint64(10e6), flags)
		assert.Less(t, out.most, before+out.bytes/2, flags)
	}
}
