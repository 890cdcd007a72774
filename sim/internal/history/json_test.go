package history

import (
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestOnlyIndentationIsDropped(t *testing.T) {
	const text, want = "  {\n    \"a\": \"b  c\",\r\n\n      \"d\":  \"\\n  e\"  \n }", "{\n\"a\": \"b  c\",\r\n\n\"d\":  \"\\n  e\"  \n}"
	for cut := range len(text) {
		got, err := io.ReadAll(&unindenter{stream: io.MultiReader(strings.NewReader(text[:cut]), strings.NewReader(""), strings.NewReader(text[cut:]))})
		require.NoError(t, err)
		assert.Equal(t, want, string(got), "the first read ends at byte %d", cut)
	}
}

func TestErrorInJSONNamesTheLineOfItsValue(t *testing.T) {
	const twoPods = "{\n  \"kind\": \"Pod\"\n}\n{\"kind\": \"Pod\"}\n\n  "
	for last, want := range map[string]string{
		"{\n,":                        "value 3, which begins in line 6, is not valid JSON: invalid character ','",
		"{\"kind\": \"a\n  b\"}":      "value 3, which begins in line 6, is not valid JSON: invalid character '\\n'",
		`{"items": 1}`:                "value 3, which begins in line 6: items: must be an array, not a number",
		`{"kind": "Pod", "spec": []}`: "value 3, which begins in line 6: Pod: spec: must be an object, not an array",
		`[]`:                          "this is a JSON array",
	} {
		pods := 0
		r := Reader{Observe: func(Revision) { pods++ }}
		assert.ErrorContains(t, r.Read(iotest.OneByteReader(strings.NewReader(twoPods+last))), want)
		assert.Equal(t, 2, pods)
	}
}
