package field

import (
	"net/netip"
	"regexp"
	"strings"
)

const (
	searchLabelPattern = "_?[a-z0-9]([-_a-z0-9]*[a-z0-9])?"
	searchPattern      = searchLabelPattern + `(\.` + searchLabelPattern + ")*"
	sysctlSegment      = "[a-z0-9]([-_a-z0-9]*[a-z0-9])?"
)

var (
	configKey = newFormat(func(s string) bool { return isMadeOf(s, inName, inName) }, "[-._a-zA-Z0-9]+",
		"a valid config key must consist of alphanumeric characters, '-', '_' or '.'", "key.name", "KEY_NAME", "key-name")
	searchDomain = newFormat(regexp.MustCompile("^"+searchPattern+"$").MatchString, searchPattern,
		"a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '_', '-' or '.',"+
			" and must start and end with an alphanumeric character", "example.com")
	sysctlName   = regexp.MustCompile("^(" + sysctlSegment + `[\./])*` + sysctlSegment + "$")
	leadingZeros = regexp.MustCompile(`(^|[.:])0+([0-9a-fA-F])`)
)

// IsConfigKey returns the reasons why value is not a valid ConfigMap or Secret key.
func IsConfigKey(value string) []string {
	msgs := append(tooLong(value, maxSubdomainLen, "characters"), configKey.check(value)...)
	switch {
	case value == ".", value == "..":
		msgs = append(msgs, "must not be '"+value+"'")
	case strings.HasPrefix(value, ".."):
		msgs = append(msgs, "must not start with '..'")
	}
	return msgs
}

// IsSubdomainPrefix is like [IsDNS1123Subdomain], but allows a trailing hyphen.
func IsSubdomainPrefix(value string) []string { return isSubdomainName(value, true) }

// IsSearchDomain returns the reasons why value is not a valid DNS search domain. Underscores are
// allowed.
func IsSearchDomain(value string) []string {
	return append(tooLong(value, maxSubdomainLen, "characters"), searchDomain.check(value)...)
}

// IsSysctlName returns the reasons why value is not a valid kernel parameter name.
func IsSysctlName(value string) []string {
	if len(value) > maxSubdomainLen || !sysctlName.MatchString(value) {
		return []string{"must have at most 253 characters and match regex " + sysctlName.String()}
	}
	return nil
}

// IsIP returns the reasons why value is not a valid IP address (upstream: IsValidIPForLegacyField,
// with strict validation).
func IsIP(value string) []string {
	addr, strictErr := netip.ParseAddr(value)
	lenient, err := netip.ParseAddr(leadingZeros.ReplaceAllString(value, "$1$2"))
	switch {
	case err != nil || lenient.Zone() != "":
		return []string{"must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)"}
	case strictErr != nil:
		return []string{"must not have leading 0s"}
	case addr.Is4In6():
		return []string{"must not be an IPv4-mapped IPv6 address"}
	}
	return nil
}
