package inventory

import (
	"encoding/json"
	"regexp"
	"strings"

	"github.com/jobsim/jobsim"
)

// This file tells package lint which fields of an object were placeholders, such as ${TAG}.

// PlaceholderAnnotation marks an object in which package manifest has replaced placeholders.
const PlaceholderAnnotation = "jobsim.dev/placeholders"

// PlaceholdersOf returns the values that were replaced, by the paths of their fields, or nil if there are none.
func PlaceholdersOf(m *jobsim.ObjectMeta) (written map[string]string) {
	_ = json.Unmarshal([]byte(m.Annotations[PlaceholderAnnotation]), &written) // most objects lack it
	return written
}

var (
	// angled matches a name in angle brackets.
	angled  = regexp.MustCompile(`<[A-Za-z]([\w .:/-]*\w)?>`)
	nonWord = regexp.MustCompile(`\W`)
)

// HasPlaceholder reports whether a name or a label's value holds a placeholder, such as $NAME, <NAME> or {{ .name }}.
func HasPlaceholder(value string) bool { return strings.ContainsAny(WithoutAngles(value), "${") }

// WithoutAngles rewrites each placeholder of the form <NAME> as ${NAME}. It keeps <nil> and <no value>, which a
// Go template prints for a missing value.
func WithoutAngles(text string) string {
	if !strings.Contains(text, "<") { // this saves a copy of nearly every value of a manifest
		return text
	}
	return angled.ReplaceAllStringFunc(text, func(match string) string {
		if match == "<nil>" || match == "<no value>" {
			return match
		}
		return "${" + nonWord.ReplaceAllString(match[1:len(match)-1], "_") + "}"
	})
}
