package workload

import (
	"fmt"
	"strconv"
	"strings"
)

// A word is a token of a one-line workload: a bare word, a comma, or a quoted string.
type word struct {
	text   string
	quoted bool
}

func splitLine(line string) ([]word, error) {
	var words []word
	for {
		line = strings.TrimLeft(line, " \t\r\n")
		if line == "" || len(words) > maxWords {
			return words, nil
		}
		if line[0] == '\'' { // as in a shell, the string ends at the next single quote
			text, rest, ended := strings.Cut(line[1:], "'")
			if !ended {
				return nil, fmt.Errorf("%s: a text must end with a quote", line)
			}
			words, line = append(words, word{text, true}), rest
			continue
		}
		size := strings.IndexAny(line, " \t\r\n,\"")
		switch {
		case size < 0:
			size = len(line)
		case size == 0 && line[0] == ',':
			size = 1
		case size == 0:
			quoted, err := strconv.QuotedPrefix(line)
			if err != nil {
				return nil, fmt.Errorf("%s: a text must end with a quote", line)
			}
			text, _ := strconv.Unquote(quoted) // QuotedPrefix has validated it
			words, line = append(words, word{text, true}), line[len(quoted):]
			continue
		}
		words = append(words, word{text: line[:size]})
		line = line[size:]
	}
}
