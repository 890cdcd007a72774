package cmdinput

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/jobsim/jobsim/internal/text/legible"
)

// These limit the work for a message that quotes a huge input.
const (
	maxMessageBytes = 64 << 10
	maxMatches      = 200
)

// An excerpt is another program's message, of which a report shows only the parts that have been kept.
type excerpt struct {
	message string
	isKept  []bool // for each byte
}

// newExcerpt returns an excerpt that keeps the matches of phrase.
func newExcerpt(message string, phrase *regexp.Regexp) excerpt {
	message = legible.Short(message, maxMessageBytes)
	e := excerpt{message: message, isKept: make([]bool, len(message))}
	for _, at := range phrase.FindAllStringIndex(message, maxMatches) {
		e.keep(at[0], at[1])
	}
	return e
}

func (e excerpt) keep(start, end int) {
	for i := start; i < end; i++ {
		e.isKept[i] = true
	}
}

var nonSpaces = regexp.MustCompile(`\S+`)

// keepSentences keeps the public parts of the text from start on. It compares pairs of words, because a weak password
// can equal a single word of a template.
func (e excerpt) keepSentences(start int, public publicText) {
	text := e.message[start:]
	if public.has(`"` + text + `"`) {
		e.keep(start, len(e.message))
	}
	words := nonSpaces.FindAllStringIndex(text, maxMatches)
	if first := nonSpaces.FindString(text); first != "" && public.has(`"`+first+" %") { // it starts a format of printf
		e.keep(start, start+words[0][1])
	}
	for i := 1; i < len(words); i++ {
		if from, to := words[i-1][0], words[i][1]; public.has(text[from:to]) {
			e.keep(start+from, start+to)
		}
	}
}

// separator matches the punctuation between two phrases.
var separator = regexp.MustCompile(`^\s*([():;,]\s*){0,2}$`)

// String returns the kept parts on one line, with an ellipsis for the text between and after them.
func (e excerpt) String() string {
	var shown strings.Builder
	for start, end := 0, 0; start < len(e.message); start = end {
		for end < len(e.message) && e.isKept[end] == e.isKept[start] {
			end++
		}
		switch part := e.message[start:end]; {
		case e.isKept[start] || separator.MatchString(part):
			shown.WriteString(part)
		case start > 0:
			shown.WriteString(" ... ")
		}
	}
	return cmp.Or(strings.Join(strings.Fields(shown.String()), " "), "its message is left out, because it may quote a secret")
}

// publicText is text that a report may quote. Each of its words and symbols stands between spaces, so that a search
// ignores the layout and never matches a part of a word.
type publicText string

var (
	wordOrSymbol = regexp.MustCompile(`[\pL\pN_]+|\S`)
	// stringEscapes undoes the escapes in a template's strings.
	stringEscapes = strings.NewReplacer(`\"`, `"`, `\n`, " ", `\t`, " ", `\\`, `\`)
)

func newPublicText(text string) publicText {
	return publicText(" " + strings.Join(wordOrSymbol.FindAllString(stringEscapes.Replace(text), -1), " ") + " ")
}

func (p publicText) has(text string) bool {
	return strings.Contains(string(p), string(newPublicText(text)))
}
