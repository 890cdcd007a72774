package near

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"pgregory.net/rapid"

	_ "github.com/jobsim/jobsim/internal/dev/seed"
)

// TestDistance checks properties of the edit distance on random words, such as its symmetry and its bounds.
func TestDistance(t *testing.T) {
	word := rapid.StringMatching(`[ab]{0,6}`)
	rapid.Check(t, func(t *rapid.T) {
		a, b := word.Draw(t, "a"), word.Draw(t, "b")
		d := distance(a, b)
		assert.Equal(t, d, distance(b, a), "it is the same both ways")
		assert.Equal(t, a == b, d == 0, "only the same word is at 0")
		assert.GreaterOrEqual(t, d, max(len(a), len(b))-min(len(a), len(b)), "each letter too many is a slip")
		assert.LessOrEqual(t, d, max(len(a), len(b)), "no more slips than letters")
		assert.LessOrEqual(t, distance("x"+a, b), d+1, "one slip more at the beginning is at most 1 further away")
		assert.LessOrEqual(t, distance(a+"x", b), d+1, "and so is one at the end")
	})
}
