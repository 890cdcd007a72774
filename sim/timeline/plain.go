package timeline

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// longest is the maximum number of characters shown of a name or an explanation.
const longest = 1000

// plain makes a string safe to display. It escapes invalid UTF-8 and unprintable characters, such
// as control and text-direction characters. It replaces line breaks and tabs with spaces, and
// truncates very long strings.
func plain(text string) string {
	var b strings.Builder
	n := 0
	for i, r := range text {
		if n++; n > longest {
			b.WriteString("…")
			break
		}
		switch {
		case r == '\n' || r == '\t' || r == '\r':
			b.WriteByte(' ')
		case r == utf8.RuneError && text[i] != "\uFFFD"[0]:
			fmt.Fprintf(&b, `\x%02x`, text[i])
		case r != ' ' && !unicode.IsGraphic(r):
			fmt.Fprintf(&b, `\u%04x`, r)
		default:
			b.WriteRune(r)
		}
	}
	return b.String()
}

// cut truncates text to n characters. A truncated text ends with mark, such as an ellipsis.
func cut(text string, n int, mark string) string {
	if utf8.RuneCountInString(text) <= n {
		return text
	}
	r := []rune(text)
	return string(r[:max(0, n-utf8.RuneCountInString(mark))]) + mark
}

// cutMiddle shortens a name to n characters by replacing its middle with mark. It keeps the end,
// because generated pod and Job names differ only there.
func cutMiddle(name string, n int, mark string) string {
	r := []rune(name)
	if len(r) <= n {
		return name
	}
	left := max(0, n-utf8.RuneCountInString(mark))
	return string(r[:left/2]) + mark + string(r[len(r)-(left-left/2):])
}

// wrap breaks text into lines. first is the maximum length of the first line, and rest applies to
// the other lines. Words longer than a line are split. measure returns the length of a line.
func wrap(text string, first, rest int, measure func(string) int) []string {
	var lines []string
	line, room := "", first
	end := func() { lines, line, room = append(lines, line), "", rest }
	for _, word := range strings.Fields(text) {
		for word != "" {
			longer := word
			if line != "" {
				longer = line + " " + word
			}
			switch {
			case measure(longer) <= room:
				line, word = longer, ""
			case line != "":
				end()
			default:
				r := []rune(word)
				n := 1
				for n < len(r) && measure(string(r[:n+1])) <= room {
					n++
				}
				line, word = string(r[:n]), string(r[n:])
				end()
			}
		}
	}
	if line != "" || len(lines) == 0 {
		lines = append(lines, line)
	}
	return lines
}
