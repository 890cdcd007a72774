package manifest

import (
	"bytes"
	"fmt"
	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/pod"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/input/document"
)

// Read rejects input that is crafted to exhaust time or memory.
func TestLimits(t *testing.T) {
	slow.Test(t)
	laughs := "a: &a [lol, lol, lol, lol, lol, lol, lol, lol, lol, lol]\n"
	merges := "a: &a {x: 1}\n"
	for i := range 9 {
		before, name := string(rune('a'+i)), string(rune('b'+i))
		laughs += fmt.Sprintf("%s: &%s [%s]\n", name, name, strings.TrimSuffix(strings.Repeat("*"+before+", ", 10), ", "))
		merges += fmt.Sprintf("%s: &%s {<<: [%s]}\n", name, name, strings.TrimSuffix(strings.Repeat("*"+before+", ", 10), ", "))
	}
	for _, c := range []struct{ in, want, why string }{
		{laughs, "document contains excessive aliasing", "a billion laughs"},
		{merges, "document contains excessive aliasing", "the same with merges"},
		{"a: " + strings.Repeat("[", 600) + strings.Repeat("]", 600), "exceeded max depth of 500", "YAML that nests"},
		{"a: " + strings.Repeat("[", 20_000), "exceeded max depth of 500", "YAML that nests without end"},
		{strings.Repeat("- ", 30_000) + "a", "exceeded max depth of 500", "YAML that nests in block style"},
		{`{"a": ` + strings.Repeat("[", 600) + strings.Repeat("]", 600) + "}", "exceeded max depth of 500", "JSON that nests"},
		{strings.Repeat(`{"a":`, 1_000_000), "exceeded max depth", "JSON that nests without end"},
		{strings.Repeat("- 1\n", 600_000), "too many values in one document: limit is 40000, and 1 more for each 25 bytes", "a list of scalars in YAML"},
		{`{"a": [` + strings.Repeat("1,", 1_000_001) + "1]}", "too many values in one document: limit is 40000, and 1 more for each 18 bytes", "and in JSON"},
		{strings.Repeat("---\n", 110_000), "too many documents: limit is 100000", "empty documents"},
		{strings.Repeat("{}\n", 110_000), "too many documents: limit is 100000", "and of JSON"},
		{strings.Repeat(" ", document.MaxBytes+1), "request entity too large: limit is 33554432", "a file that is too large"},
	} {
		_, err := Read("in", []byte(c.in))
		assert.ErrorContains(t, err, c.want, c.why)
	}
}

func TestLimitOnErrors(t *testing.T) {
	var b bytes.Buffer
	b.WriteString("apiVersion: v1\nkind: Pod\nmetadata: {name: a}\nspec:\n")
	for i := range 250 {
		fmt.Fprintf(&b, "  x%d: 1\n", i)
	}
	_, err := Read("in", b.Bytes())
	require.Len(t, err, maxErrors+1)
	assert.True(t, strings.HasSuffix(err.Error(), "\nin:104: Pod a: too many errors: 150 more"))
}

// The limits allow a large but ordinary file, here with 5,000 pods.
func TestLimitsLeaveRoom(t *testing.T) {
	var b bytes.Buffer
	for i := range 5000 {
		fmt.Fprintf(&b, "---\napiVersion: v1\nkind: Pod\nmetadata: {name: a%d, labels: &l {a: b}, annotations: *l}\n", i)
	}
	r, err := Read("in", b.Bytes())
	require.NoError(t, err)
	assert.Len(t, Of[*pod.Pod](r), 5000)
}

// Read stops early once a file has produced too many errors.
func TestLimitOnAllErrors(t *testing.T) {
	for _, text := range []string{
		strings.Repeat("{\"a\": 1}\n", 5000),
		`{"apiVersion": "v1", "kind": "List", "items": [` + strings.Repeat("{},", 5000) + "{}]}",
		strings.Repeat("---\n{apiVersion: v1, kind: Jbo}\n", 5000),
		strings.Repeat("---\n{apiVersion: example.com/v1, kind: Jbo}\n", 5000),
	} {
		_, err := Read("in", []byte(text))
		require.Len(t, err, maxErrors+1)
		assert.True(t, strings.HasSuffix(err.Error(), "\nin: too many errors: the remaining input was not read"))
	}
}

// Each list element of the wrong type is reported with its own line number, up to a limit of 100 errors.
func TestLimitOnErrorsInAList(t *testing.T) {
	text := "apiVersion: v1\nkind: Pod\nmetadata: {name: a}\nspec:\n  containers:\n  - name: main\n    command:\n" + strings.Repeat("    - 1\n", 150)
	_, err := Read("in", []byte(text))
	require.Len(t, err, maxErrors+1)
	lines := strings.Split(err.Error(), "\n")
	assert.True(t, strings.HasPrefix(lines[0], "in:8: Pod a: json: cannot unmarshal number"), lines[0])
	assert.True(t, strings.HasPrefix(lines[99], "in:107: Pod a: json: cannot unmarshal number"), lines[99])
	assert.Equal(t, "in:107: Pod a: too many errors: 50 more", lines[100])
}

// Errors are sorted by line. An error in a YAML alias is reported at the line of its anchor.
func TestErrorsAreInTheOrderOfTheirLines(t *testing.T) {
	_, err := Read("in", []byte("apiVersion: v1\nkind: Pod\nmetadata: {name: a}\nspec:\n  containers:\n  - name: &n 1\n    image: 2\n    command: [*n]\n"))
	var lines []string
	for _, line := range strings.Split(err.Error(), "\n") {
		lines = append(lines, strings.SplitAfterN(line, ":", 3)[1])
	}
	assert.Equal(t, []string{"6:", "6:", "7:"}, lines)
}
