package story

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestRewordingsAreDistinctAndFinal(t *testing.T) {
	seen := map[string]bool{}
	for pair := range slices.Chunk(rewordings, 2) {
		assert.Equal(t, pair[1], reworded.Replace(pair[0]), "another phrase hides this one")
		assert.Equal(t, pair[1], reworded.Replace(pair[1]), "the new phrase contains an old one")
		assert.False(t, seen[pair[1]], "two messages would be equal: %s", pair[1])
		seen[pair[1]] = true
	}
}

func TestUntrueStoriesInOldWordsFail(t *testing.T) {
	const dir = "../../internal/cli/testdata/released/f4552f68/stories/"
	for _, c := range []struct{ name, truth, lie string }{
		{"02-never", "20s after the last one", "10s after the last one"},
		{"02-never", "2 failures since", "3 failures since"},
		{"02-never", "counts as failed: in all", "counts as succeeded: in all"},
		{"02-never", "in all 1 succeeded and 2", "in all 2 succeeded and 1"},
		{"05-deadline", "1m0s are allowed", "2m0s are allowed"},
		{"10-cronjob", "2m1.1s after it", "100ms after it"},
		{"errors", "beside 1 others", "beside 2 others"},
		{"errors", "a-00002 is on no node", "a-00001 is on no node"},
		{"errors", "succeed after 5s: Forbidden", "succeed after 5s: Required value"},
	} {
		text, err := os.ReadFile(dir + c.name + ".story")
		require.NoError(t, err)
		for wantFailures, phrase := range []string{c.truth, c.lie} {
			s, err := Parse(c.name, []byte(strings.Replace(string(text), c.truth, phrase, 1)))
			require.NoError(t, err)
			result, err := s.Play(t.Context(), &Session{Dir: dir})
			require.NoError(t, err)
			assert.Len(t, result.Failures, wantFailures, phrase)
		}
	}
}

func TestAStoryInOldWordsPassesOnlyIfItIsTrue(t *testing.T) {
	text, err := os.ReadFile("testdata/reworded/messages.story")
	require.NoError(t, err)
	for _, c := range []struct {
		recorded, edited string
		wantFailures     int
	}{
		{"", "", 0},
		{"1 failure: the next", "1 failure since the latest success: the next", 0},
		{"1 failure: the next", "2 consecutive failures: the next", 1},
		{"2 are wanted", "3 are wanted", 1},
		{"all of 3 indexes", "all of 4 indexes", 1},
		{"it is 42s now", "it is 43s now", 1},
	} {
		require.Contains(t, string(text), c.recorded)
		s, err := Parse("messages", []byte(strings.Replace(string(text), c.recorded, c.edited, 1)))
		require.NoError(t, err)
		result, err := s.Play(t.Context(), &Session{})
		require.NoError(t, err)
		assert.Len(t, result.Failures, c.wantFailures, c.edited)
	}
}

func TestAStallInOldWordsPasses(t *testing.T) {
	text, err := os.ReadFile("testdata/reworded/stall.story")
	require.NoError(t, err)
	s, err := Parse("stall", text)
	require.NoError(t, err)
	result, err := s.Play(t.Context(), &Session{})
	require.NoError(t, err)
	assert.Empty(t, result.Failures)
}
