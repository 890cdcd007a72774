package field

import (
	"fmt"
	"regexp"
	"strings"
)

// misspeltSize matches a size such as 512MB or 1 Gi. Its groups are the number, the unit's letter, and the i of a
// binary unit.
var misspeltSize = regexp.MustCompile(`(?i)^(\d{1,18}(?:\.\d{1,9})?) *([kmgtp])(i?)b?$`)

// QuantityHint says what to write instead of text, which is not a valid quantity. name is the name of the resource,
// or a path that ends in it.
func QuantityHint(name, text string) string {
	if strings.HasSuffix(name, "cpu") {
		return "write a number of CPUs, such as 2 or 0.5, or thousandths of a CPU, such as 500m"
	}
	match := misspeltSize.FindStringSubmatch(text)
	if match == nil && (strings.HasSuffix(name, "memory") || strings.HasSuffix(name, "storage")) {
		return "write a number with a unit, such as 512Mi or 1.5Gi" // a number alone would count bytes
	}
	if match == nil {
		return "write a number with an optional unit, such as 2 or 512Mi"
	}
	number, letter, isBinary := match[1], strings.ToUpper(match[2]), match[3] != ""
	if isBinary {
		return fmt.Sprintf("write %s%si", number, letter)
	}
	decimalUnit := strings.Replace(letter, "K", "k", 1)
	return fmt.Sprintf("write %s%s or %[1]s%[3]si", number, decimalUnit, letter)
}
