package podrules

import "regexp"

// token matches the escape $$ and a reference. A name is any text up to the next ")".
var token = regexp.MustCompile(`\$\$|\$\([^)]*\)`)

// Expand returns text with each $(NAME) replaced by the value that lookup returns, and each $$
// replaced by $. If lookup returns false, the whole reference stays as it is, including any $$ in
// it. An inserted value is not expanded again.
func Expand(text string, lookup func(name string) (string, bool)) string {
	return token.ReplaceAllStringFunc(text, func(match string) string {
		if match == "$$" {
			return "$"
		}
		name := match[len("$(") : len(match)-len(")")]
		if value, ok := lookup(name); ok {
			return value
		}
		return match
	})
}
