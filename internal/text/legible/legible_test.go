package legible

import (
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/assert"
)

func TestLine(t *testing.T) {
	for _, c := range []struct{ in, want, why string }{
		{"flaky", "flaky", "most names"},
		{`a "b" \n`, `a "b" \n`, "what is printed stays, quotes and backslashes too"},
		{"x\nerror: forged", `x\nerror: forged`, "a name does not begin a line"},
		{"\x1b[31mred\r", `\x1b[31mred\r`, "nor does it colour the terminal, or write over the line"},
		{"a\u202eb\u2028c", `a\u202eb\u2028c`, "nor does it turn the writing round"},
		{"\xffé", `\xffé`, "a byte that is no UTF-8"},
		{"日本", "日本", "what other languages write stays"},
		{strings.Repeat("é", 1000), strings.Repeat("é", 250) + "… (1000 bytes left out) …" + strings.Repeat("é", 250), "the middle of what is long is left out, between two characters"},
	} {
		assert.Equal(t, c.want, Line(c.in), c.why)
	}
	assert.Equal(t, "a\nb\\t", Escape("a\nb\t", "\n"))
}

func TestItems(t *testing.T) {
	list := strings.Split(strings.Repeat("x", 102), "")
	assert.Equal(t, list[:100], Items(list[:100], 100))
	assert.Equal(t, "and 2 more", Items(list, 100)[100])
	assert.Equal(t, "0 pods, 1 pod, 2 pods", Count(0, "pod")+", "+Count(int64(1), "pod")+", "+Count(2, "pod"))
}

func FuzzLine(f *testing.F) {
	f.Add("a\x1b[31m\n\xff")
	f.Fuzz(func(t *testing.T, text string) {
		line := Line(text)
		assert.True(t, utf8.ValidString(line))
		assert.Equal(t, line, Escape(line, ""), "what is legible stays")
		assert.LessOrEqual(t, len(line), 10*(MaxText+50))
	})
}

func TestShortList(t *testing.T) {
	for items, want := range map[string]string{"": "", "a": "a", "a b": "a and b", "a b c": "a, b and 1 more", "a b c d": "a, b and 2 more"} {
		assert.Equal(t, want, ShortList(strings.Fields(items), 2))
	}
}
