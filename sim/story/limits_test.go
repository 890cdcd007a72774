package story_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/sim/story"
)

// Parse rejects invalid, oversized or deeply nested input with an error message of limited length.
func TestLimits(t *testing.T) {
	for _, c := range []struct{ text, want, why string }{
		{strings.Repeat("a\n", 5000), "in:101: too many errors: the remaining input was not read", "a file of invalid commands"},
		{strings.Repeat("run\n", 200_000), "in:100001: too many commands: limit is 100000", "too many commands"},
		{strings.Repeat(" ", 40<<20), "in: request entity too large: limit is 33554432", "a file that is too large"},
		{strings.Repeat("x", 1<<20), "bytes left out", "a long line"},
		{"get " + strings.Repeat("a ", 1<<20), "in:1: kubectl: the line is too long: limit is 131072 bytes", "many words"},
		{strings.Repeat("at 1s within 1s ", 1000) + "get pods", "in:1: at: too many nested at and within commands: limit is 8", "at and within nested too deeply"},
		{strings.Repeat("at 1s| ", 1000) + "get pods", "limit is 8", "at nested too deeply, with a | after each time"},
		{"cluster at=0001-01-01T00:00:00Z", "must be later than 0001-01-01T00:00:00Z", "the zero time"},
	} {
		_, err := story.Parse("in", []byte(c.text))
		assert.ErrorContains(t, err, c.want, c.why)
		assert.Less(t, len(err.Error()), 20_000, c.why)
	}
}
