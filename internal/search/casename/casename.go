// Package casename parses the name of a case, such as "drain@1s+oom@2m:pod=2+ignore-sigterm". It also
// holds the names and traits of the built-in failures.
package casename

import (
	"slices"
	"strings"
)

// A Part is a disruption, such as "oom@2m:pod=2", or a single word, such as "ignore-sigterm".
type Part struct {
	Text, Name, When string      // as in "oom@2m:pod=2", "oom" and "2m"
	Qualifiers       []Qualifier // the settings after the time, in order
}

// A Qualifier is a setting of a disruption, such as "pod=2".
type Qualifier struct {
	Text, Key, Value string // as in "pod=2", "pod" and "2"
}

// Parse splits a name into one or more parts. Package explore checks whether they are valid.
func Parse(name string) (parts []Part) {
	for text := range strings.SplitSeq(name, "+") {
		fields := strings.Split(text, ":")
		part := Part{Text: text}
		part.Name, part.When, _ = strings.Cut(fields[0], "@")
		for _, field := range fields[1:] {
			key, value, _ := strings.Cut(field, "=")
			part.Qualifiers = append(part.Qualifiers, Qualifier{field, key, value})
		}
		parts = append(parts, part)
	}
	return parts
}

// Has reports whether a part of the case has one of the given names.
func Has(caseName string, names ...string) bool {
	return slices.ContainsFunc(Parse(caseName), func(p Part) bool { return slices.Contains(names, p.Name) })
}
