package field

import (
	"fmt"
	"strings"
	"unicode"
)

// These are the maximum name lengths that the API server accepts, in bytes.
const (
	maxLabelLen     = 63  // a DNS label, a label value, or the name part of a label key
	maxSubdomainLen = 253 // a DNS subdomain
)

// format is a syntax rule for strings, such as DNS labels, with the API server's error message.
type format struct {
	pattern  string
	words    string
	examples string
	// matches reports whether a string has the format. It is equivalent to the pattern but much
	// faster, which matters because every created object is validated.
	matches func(string) bool
}

func newFormat(matches func(string) bool, pattern, words string, examples ...string) format {
	shown := ""
	if len(examples) > 0 {
		shown = "e.g. '" + strings.Join(examples, "',  or '") + "', "
	}
	return format{pattern, words, shown, matches}
}

func (f format) message() string {
	return f.words + " (" + f.examples + "regex used for validation is '" + f.pattern + "')"
}

// check returns the format's error message, or nil if value has the format.
func (f format) check(value string) []string {
	if f.matches(value) {
		return nil
	}
	return []string{f.message()}
}

const (
	dnsLabelPattern = "[a-z0-9]([-a-z0-9]*[a-z0-9])?"
	namePattern     = "([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]"
)

var (
	dnsLabel = newFormat(isDNSLabel, dnsLabelPattern,
		"a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-',"+
			" and must start and end with an alphanumeric character",
		"my-name", "123-abc")
	dnsSubdomain = newFormat(isDNSSubdomain, dnsLabelPattern+`(\.`+dnsLabelPattern+")*",
		"a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.',"+
			" and must start and end with an alphanumeric character",
		"example.com")
	qualifiedName = newFormat(isName, namePattern,
		"must consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character",
		"MyName", "my.name", "123-abc")
	labelValue = newFormat(isLabelValue, "("+namePattern+")?",
		"a valid label must be an empty string or consist of alphanumeric characters, '-', '_' or '.',"+
			" and must start and end with an alphanumeric character",
		"MyValue", "my_value", "12345")
	httpHeaderName = newFormat(isHTTPHeaderName, "[-A-Za-z0-9]+", "a valid HTTP header must consist of alphanumeric characters or '-'", "X-Header-Name")
	httpPath       = newFormat(isHTTPPath, `[A-Za-z0-9/\-._~%!$&'()*+,;=:]+`, "Invalid path")
)

// tooLong returns the error for a value of more than limit bytes. unit is "bytes" or "characters",
// because upstream's messages use both words.
func tooLong(value string, limit int, unit string) []string {
	if len(value) <= limit {
		return nil
	}
	return []string{fmt.Sprintf("must be no more than %d %s", limit, unit)}
}

// IsDNS1123Label returns the reasons why value is not an RFC 1123 label, the format of container
// names, namespaces and hostnames.
func IsDNS1123Label(value string) []string {
	msgs := tooLong(value, maxLabelLen, "characters")
	switch {
	case dnsLabel.matches(value):
		return msgs
	case dnsSubdomain.matches(value):
		return append(msgs, "must not contain dots")
	}
	return append(msgs, dnsLabel.message())
}

// IsDNS1123Subdomain returns the reasons why value is not an RFC 1123 subdomain, the format of Job,
// Pod and Node names.
func IsDNS1123Subdomain(value string) []string {
	return isDNS1123Subdomain(value, "characters")
}

func isDNS1123Subdomain(value, unit string) []string {
	return append(tooLong(value, maxSubdomainLen, unit), dnsSubdomain.check(value)...)
}

// IsQualifiedName returns the reasons why value is not a name with an optional prefix, such as
// example.com/name. Label keys, finalizers and condition types have this format.
func IsQualifiedName(value string) []string {
	prefix, name, hasPrefix := strings.Cut(value, "/")
	if !hasPrefix {
		name = value
	}
	if strings.Contains(name, "/") {
		return []string{"a valid label key " + qualifiedName.message() +
			" with an optional DNS subdomain prefix and '/' (e.g. 'example.com/MyName')"}
	}
	var msgs []string
	if hasPrefix {
		msgs = prefixed("prefix part ", isQualifiedPrefix(prefix))
	}
	return append(msgs, prefixed("name part ", isQualifiedNamePart(name))...)
}

func isQualifiedPrefix(prefix string) []string {
	if prefix == "" {
		return []string{mustBeNonEmpty}
	}
	return isDNS1123Subdomain(prefix, "bytes")
}

func isQualifiedNamePart(name string) []string {
	msgs := tooLong(name, maxLabelLen, "bytes")
	if name == "" {
		msgs = append(msgs, mustBeNonEmpty)
	}
	return append(msgs, qualifiedName.check(name)...)
}

const mustBeNonEmpty = "must be non-empty"

func prefixed(prefix string, msgs []string) []string {
	for i := range msgs {
		msgs[i] = prefix + msgs[i]
	}
	return msgs
}

// IsLabelValue returns the reasons why value is not a valid label value.
func IsLabelValue(value string) []string {
	return append(tooLong(value, maxLabelLen, "bytes"), labelValue.check(value)...)
}

// IsHTTPHeaderName returns the reasons why value is not a valid HTTP header name.
func IsHTTPHeaderName(value string) []string { return httpHeaderName.check(value) }

// IsEnvVarName returns the reasons why value is not a valid environment variable name. Since
// Kubernetes 1.34, all printable ASCII characters except "=" are allowed (KEP-4369).
func IsEnvVarName(value string) []string {
	if value == "" {
		return []string{"environment variable name " + mustBeNonEmpty}
	}
	bad := func(r rune) bool { return r > unicode.MaxASCII || !unicode.IsPrint(r) || r == '=' }
	if strings.ContainsFunc(value, bad) {
		return []string{"a valid environment variable name must consist only of printable ASCII characters other than '='"}
	}
	return nil
}

// isPathSegment returns the reasons why name is not a valid URL path segment. If prefix is true, a
// suffix will be appended to the name later.
func isPathSegment(name string, prefix bool) []string {
	if !prefix && (name == "." || name == "..") {
		return []string{"may not be '" + name + "'"}
	}
	var msgs []string
	for _, bad := range []string{"/", "%"} {
		if strings.Contains(name, bad) {
			msgs = append(msgs, "may not contain '"+bad+"'")
		}
	}
	return msgs
}

// DomainPrefixedPath checks that value is a domain, a slash and a path, as in
// acme.io/foo.
func (e *Errors) DomainPrefixedPath(p Path, value string) {
	if value == "" {
		e.Required(p, "")
		return
	}
	host, path, _ := strings.Cut(value, "/")
	if host == "" || path == "" {
		e.Invalid(p, value, `must be a domain-prefixed path (such as "acme.io/foo")`)
		return
	}
	e.InvalidEach(p, host, IsDNS1123Subdomain(host))
	e.InvalidEach(p, path, httpPath.check(path))
}
