package setup

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
)

// FuzzCluster checks that a Cluster document is either rejected with a message or simulated without a panic.
func FuzzCluster(f *testing.F) {
	for _, test := range verbTests {
		f.Add(head + test.document)
	}
	files, err := filepath.Glob("../../examples/manifests/*.cluster.yaml")
	require.NoError(f, err)
	for _, name := range files {
		data, err := os.ReadFile(name)
		require.NoError(f, err)
		f.Add(string(data))
	}
	f.Add(head + "podLatency: {scheduling: 1s..1h}\nfaults: [{verb: create, resource: pods, error: Timeout, chance: 0.5}]")
	f.Fuzz(func(t *testing.T, text string) {
		d, err := Parse("in", []byte(text))
		if err != nil {
			require.NotEmpty(t, err.Error())
			return
		}
		if err := d.Check(nil); err != nil {
			require.NotEmpty(t, err.Error())
		}
		c, err := sim.New(d.Config(sim.Config{MaxSteps: 5000, MaxBytes: 20 << 20}))
		if err != nil {
			require.NotEmpty(t, err.Error())
			return
		}
		require.NoError(t, c.Create(job.New("pi", "perl")))
		var panicked *sim.PanicError
		assert.False(t, errors.As(c.RunFor(2*time.Minute), &panicked), "%v", panicked)
	})
}
