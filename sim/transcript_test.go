package sim_test

import (
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/story"
)

// TestTranscripts plays the stories in testdata. Each file is one: prose first, then
// commands and what they print. To accept new output, run
//
//	go run ./examples/jobsim play --rewrite sim/testdata
//
// and read what has changed.
func TestTranscripts(t *testing.T) {
	// A guard almost doubles the time of a story, so the quick sample guards only some of them.
	guardEvery, stories := slow.Sample(8, 1), uint64(0)
	require.NoError(t, filepath.WalkDir("testdata", func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		stories++
		isGuarded := stories%guardEvery == 0
		t.Run(path, func(t *testing.T) {
			if d.Name() == "five-hundred-a-sync.story" {
				slow.Test(t) // it has thousands of pods, and the package job tests the same limits
			}
			play(t, path, isGuarded)
		})
		return nil
	}))
}

func play(t *testing.T, path string, isGuarded bool) {
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	read, err := story.Parse(path, text)
	require.NoError(t, err)
	var guards []*sim.Guard
	session := &story.Session{Begun: func(c *sim.Cluster) {
		if isGuarded {
			guards = append(guards, sim.GuardStore(c, func(report string) { t.Error(report) }))
		}
	}}
	result, err := read.Play(context.Background(), session)
	require.NoError(t, err)
	for _, guard := range guards {
		guard.Compare()
	}
	assert.Empty(t, result.Failures, "a command that shows no output must succeed")
	assert.Equal(t, string(text), result.Story.String())
}
