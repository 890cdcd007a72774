package shell

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

// .ci/scheduled also runs this test with a parser that accepts an unclosed here-document.
func TestUnclosedHereDocuments(t *testing.T) {
	const unclosed = "line 1 of the script: unclosed here-document `END`"
	for script, want := range map[string]string{
		"cat >f <<END\n  a\n  END\nupload f\n": unclosed,
		"cat >f <<END\n  a\nEND\nupload f\n":   "",
		"cat <<'END'\na\nEND \n":               unclosed,
		"cat <<'END'\na\nEND":                  "",
		"cat <<-END | psql\n  a\n  END\n":      unclosed,
		"cat <<-END | psql\n\ta\n\tEND\n":      "",
		"cat <<END":                            unclosed,
		"cat <<END\nEND":                       "",
		"cat <<END\na \\":                      unclosed,
		"cat <<A\na\nA\ncat <<END\nb":          "line 4 of the script: unclosed here-document `END`",
		"cat <<<END # <<A":                     "",
		"echo $((1<<2)) '<<END'":               "",
	} {
		got, isCertain := syntaxError(script)
		assert.Equal(t, want, got, script)
		assert.False(t, isCertain, script)
	}
}
