package document

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestQuotingHint(t *testing.T) {
	const nearby = "; the parser stopped here, but the mistake may be on a nearby line"
	for _, c := range []struct{ text, wantEnd string }{
		{"spec:\n  schedule: */30 * * * *\n", `starts with a star, as in "*/5 * * * *"`},
		{"a: 1\n---\nspec:\n  schedule: * * * * *\n", `starts with a star, as in "*/5 * * * *"`},
		{"schedule: * * * * *\n", `starts with a star, as in "*/5 * * * *"`},
		{"spec:\n  schedule: @hourly\n", `starts with @, as in "@daily"`},
		{"spec:\n  files: *.txt\n  schedule: * * * * *\n", "alphabetic or numeric character" + nearby},
		{"a: &s x\nb: {schedule: *s, c: @}\n", "cannot start any token" + nearby},
	} {
		var failure *SyntaxError
		for _, failure = range Read([]byte(c.text)) {
			if failure != nil {
				break
			}
		}
		require.NotNil(t, failure, c.text)
		message := failure.Err.Error()
		assert.Equal(t, c.wantEnd, message[max(0, len(message)-len(c.wantEnd)):], c.text)
	}
}
