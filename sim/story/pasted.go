package story

import "strings"

// Pasted converts a command as it is written for a Unix shell to the single line that a [Story]
// file stores. It drops a leading "$ ", joins lines that end in a backslash, and splits off a
// comment, which starts at an unquoted word that begins with #. If the input ends in a backslash,
// the command is incomplete and the boolean result is true. In that case, append a line feed and
// the next line to the input, and call Pasted again.
//
// [Parse] and [Session.Do] do not apply these rules.
func Pasted(text string) (command, comment string, more bool) {
	if len(text) > maxLine { // Session.Do reports the overlong line
		return strings.ReplaceAll(text, "\n", " "), "", false
	}
	if text = strings.TrimLeft(text, " \t"); text == "$" || strings.HasPrefix(text, "$ ") {
		text = text[1:]
	}
	var b strings.Builder
	var quote byte
	betweenWords := true
	for i := 0; i < len(text); i++ {
		c := text[i]
		switch {
		case c == '\\' && quote != '\'':
			rest, continued := strings.CutPrefix(strings.TrimLeft(text[i+1:], " \t"), "\n")
			if rest == "" && !continued {
				return "", "", true
			}
			if continued && betweenWords {
				rest = strings.TrimLeft(rest, " \t")
			}
			if continued {
				i = len(text) - len(rest) - 1
				continue
			}
			b.WriteString(text[i : i+2])
			i, betweenWords = i+1, false
			continue
		case c == '#' && betweenWords:
			return strings.TrimSpace(b.String()), text[i:], false
		case c == quote:
			quote = 0
		case quote == 0 && (c == '"' || c == '\''):
			quote = c
		}
		b.WriteByte(c)
		betweenWords = quote == 0 && (c == ' ' || c == '\t')
	}
	return strings.TrimSpace(b.String()), "", false
}
