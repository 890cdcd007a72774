package field

import "strings"

func isLower(c byte) bool { return 'a' <= c && c <= 'z' }

func isAlphanumeric(c byte) bool { return isLower(c) || 'A' <= c && c <= 'Z' || '0' <= c && c <= '9' }

func isLowerAlphanumeric(c byte) bool { return isLower(c) || '0' <= c && c <= '9' }

// byteSet is a set of bytes.
type byteSet [256]bool

// setOf returns the set of bytes that satisfy class or appear in further.
func setOf(class func(byte) bool, further string) *byteSet {
	var set byteSet
	for c := range set {
		set[c] = class(byte(c)) || strings.IndexByte(further, byte(c)) >= 0
	}
	return &set
}

var (
	alphanumeric      = setOf(isAlphanumeric, "")
	lowerAlphanumeric = setOf(isLowerAlphanumeric, "")
	inName            = setOf(isAlphanumeric, "-_.")
	inDNSLabel        = setOf(isLowerAlphanumeric, "-")
	inHTTPHeaderName  = setOf(isAlphanumeric, "-")
	inHTTPPath        = setOf(isAlphanumeric, "/-._~%!$&'()*+,;=:")
)

// isMadeOf reports whether s is non-empty, its first and last bytes are in the set ends, and every
// byte is in the set all.
func isMadeOf(s string, ends, all *byteSet) bool {
	if s == "" || !ends[s[0]] || !ends[s[len(s)-1]] {
		return false
	}
	for i := range len(s) {
		if !all[s[i]] {
			return false
		}
	}
	return true
}

func isDNSLabel(s string) bool { return isMadeOf(s, lowerAlphanumeric, inDNSLabel) }

func isDNSSubdomain(s string) bool {
	for label := range strings.SplitSeq(s, ".") {
		if !isDNSLabel(label) {
			return false
		}
	}
	return true
}

func isName(s string) bool { return isMadeOf(s, alphanumeric, inName) }

func isLabelValue(s string) bool { return s == "" || isName(s) }

func isHTTPHeaderName(s string) bool { return isMadeOf(s, inHTTPHeaderName, inHTTPHeaderName) }

func isHTTPPath(s string) bool { return isMadeOf(s, inHTTPPath, inHTTPPath) }
