package document

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestListsAreReadInParts(t *testing.T) {
	for _, c := range []struct {
		in    string
		parts bool
		why   string
	}{
		{"kind: List\nitems:\n- a: 1\n  b:\n  - 2\n- a: |\n    - x\n\n  b: 3\n- c\nmetadata:\n  x: y\n", true, "as kubectl prints it"},
		{"kind: List\nitems:\n  - a: 1\n    b: 2\n  - a: 3\n", true, "as people write it"},
		{"kind: List\nitems:\n- a: \"x\n\n- b\"\n- a: 3\n", false, "a line within quotes begins as an item does"},
		{"kind: List\nitems:\n- &x a\n- b: 1\n- *x\n", false, "an alias from one part to another"},
		{"kind: List\nitems:\n- a: 1\n  b: [\n- c: 1\n", false, "a part is broken"},
		{"a: |\n\nitems:\n- a: 1\n- a: 1\n", true, "after an empty text"},
		{"a: 'x\n\nitems:\n- a: 1\n- a: 1'\n", false, "all of it is a text"},
		{"items:\n- a: 1\n- a: 1\n", false, "no line before it"},
	} {
		for _, lineEnd := range []string{"\n", "\r\n"} {
			doc := stretch{line: 5, data: []byte(strings.ReplaceAll(c.in, "\n", lineEnd))}
			list := parseList(doc, 4)
			if assert.Equal(t, c.parts, list != nil, "%s, %q", c.why, lineEnd); list != nil {
				whole, err := (&yamlReader{}).read(doc, 0)
				require.Nil(t, err)
				assert.Equal(t, whole, list, "%s, %q", c.why, lineEnd)
			}
		}
	}
}

// FuzzList checks that parsing a List in chunks gives the same result as parsing it all at once.
func FuzzList(f *testing.F) {
	f.Add("kind: List", "- a: 1\n  b:\n  - 2\n- a: |\n    - x\n  b: 3\n- c", "metadata: {}")
	f.Add("a: |\n  b", "  - a: 'x\n\n  - y'\n  # z\n  - {b: 1,\n  c: [2]}\n  -\n  - d", "x: &a 1\ny: *a")
	f.Add("kind: List\r", "- a: 'x\r\n\r\n  y'\r\n- b: |\r\n    c\r", "metadata: {}\r")
	f.Add("? a", "- &a b\n- c\n- *a\n- !!str 1\n- \"\n- \"", "")
	f.Fuzz(func(t *testing.T, head, items, tail string) {
		for _, lineEnd := range []string{"\n", "\r\n"} {
			doc := stretch{line: 1, data: []byte(head + "\nitems:" + lineEnd + items + "\n" + tail)}
			if documents, _ := split(doc.data); len(documents) != 1 {
				return
			}
			if list := parseList(doc, 4); list != nil {
				whole, err := (&yamlReader{}).read(doc, 0)
				require.Nil(t, err)
				require.Equal(t, whole, list)
			}
		}
	})
}
