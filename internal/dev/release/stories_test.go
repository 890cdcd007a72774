package release

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestStoriesOfTheLastReleasePlay(t *testing.T) {
	today := checkout(t)
	released := unpack(t, today, lastRelease)
	for _, folder := range []string{"examples/lessons", "sim/testdata", "sim/story/testdata"} {
		assert.Contains(t, today.run(t, "go", "run", "./examples/jobsim", "play", filepath.Join(released, folder)), "ok ", folder)
	}
}
