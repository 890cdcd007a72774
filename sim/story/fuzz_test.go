package story_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/story"
)

// elsewhere matches ".." and absolute paths, with which a fuzzed story could read files outside its directory.
var elsewhere = regexp.MustCompile(`\.\.|(^|[\s=,])/`)

// FuzzStory checks that a story is either rejected with a message, or survives a round trip through String
// and plays without a panic.
func FuzzStory(f *testing.F) {
	for _, pattern := range []string{"testdata/*.story", "../../examples/lessons/*.story"} {
		files, err := filepath.Glob(pattern)
		require.NoError(f, err)
		require.NotEmpty(f, files)
		for _, name := range files {
			data, err := os.ReadFile(name)
			require.NoError(f, err)
			for _, part := range strings.SplitAfter(string(data), "\n\n# ") { // short seeds are mutated more thoroughly
				f.Add(part)
			}
		}
	}
	f.Fuzz(func(t *testing.T, text string) {
		s, err := story.Parse("in", []byte(text))
		if err != nil {
			require.NotEmpty(t, err.Error())
			return
		}
		again, err := story.Parse("in", []byte(s.String()))
		require.NoError(t, err)
		assert.Equal(t, s.String(), again.String())
		if elsewhere.MatchString(text) || len(s.Steps) > 20 {
			return
		}
		dir := t.TempDir()
		if err := s.Check(dir); err != nil {
			require.NotEmpty(t, err.Error())
		}
		ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
		defer cancel()
		_, err = s.Play(ctx, &story.Session{Dir: dir})
		var panicked *sim.PanicError
		assert.False(t, errors.As(err, &panicked), "%v", panicked)
	})
}
