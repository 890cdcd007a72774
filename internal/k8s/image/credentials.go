package image

import "regexp"

var (
	// userInfo matches the user and password before a host. Unlike a digest, a host has a slash after it.
	userInfo = regexp.MustCompile(`^(\s*\w+://)?.*@([^@]*/)`)
	query    = regexp.MustCompile(`\?.+`)
)

// WithoutCredentials returns the name for a message, with an ellipsis for any user, password or query. A valid name has
// none of those.
func WithoutCredentials(name string) string {
	return query.ReplaceAllString(userInfo.ReplaceAllString(name, "$1...@$2"), "?...")
}
