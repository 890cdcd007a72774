package casetest

import (
	"regexp"
	"strings"
)

// MaxFailures is the number of distinct failures that a report lists.
const MaxFailures = 8

// varyingParts matches the parts of a message that differ between two cases with the same bug.
var varyingParts = regexp.MustCompile(strings.Join([]string{
	`\d{4}[-/]\d\d[-/]\d\dT?`,                        // a date
	`\d\d:\d\d(:\d\d(\.\d+)?)?`,                      // a time of day
	`m=[+-][\d.]+`,                                   // a reading of the monotonic clock
	`\b(\d+(\.\d+)?(h|ms|m|s|µs|ns))+\b`,             // a duration
	`(?i:[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12})`, // a UUID
	`-[bcdfghjklmnpqrstvwxz2456789]{5}\b`,            // the end of a name that Kubernetes has generated
	`\b0x[0-9a-f]+|goroutine \d+`,                    // parts of a stack trace
	`\d{5,}/\d{3,}\b`,                                // the end of a folder of t.TempDir
	`[\w+/-]{22,}=\B`,                                // base64
}, "|"))

var (
	word = regexp.MustCompile(`[A-Za-z0-9]+`)
	// plainWord matches words such as "sha256", "OOMKilled" and "pageToken".
	plainWord = regexp.MustCompile(`^([A-Z]{0,4}[a-z]{2,})*[A-Z]{0,12}\d{0,4}$`)
	// hexWord matches a short hash.
	hexWord    = regexp.MustCompile(`^[0-9a-f]{6,}$`)
	longNumber = regexp.MustCompile(`\d{5,}`)
)

// Gist returns a string that is equal for the messages of one bug. It leaves out times, and the words that look like
// generated names or keys. Numbers of up to four digits stay, because "0 sent" and "2 sent" are different bugs.
func Gist(message string) string {
	const mask = "*"
	const shortestKey = 8
	message = varyingParts.ReplaceAllString(message, mask)
	return word.ReplaceAllStringFunc(message, func(w string) string {
		isKey := len(w) >= shortestKey && !plainWord.MatchString(w)
		if isKey || hexWord.MatchString(w) {
			return mask
		}
		return longNumber.ReplaceAllString(w, mask)
	})
}
