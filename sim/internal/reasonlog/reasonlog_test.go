package reasonlog

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim"
)

// In the table, each word is one sync, each letter is a Reason, and "-" means no Reasons. A lowercase letter
// is an ongoing state, and an uppercase letter is a one-time action. A "!" marks a sync that failed.
func TestAStateIsShownOnce(t *testing.T) {
	for _, test := range []struct{ syncs, want, why string }{
		{"a a a", "a - -", "as long as it lasts"},
		{"a - a", "a - a", "again once a sync in between found it over"},
		{"a b a", "a b a", "or found another one in its place"},
		{"a ab ab", "a b -", "each by itself"},
		{"ab b ab", "ab - a", "and when only one was over"},
		{"A A - A", "A A - A", "an act each time that it is done"},
		{"aA aA A", "aA A A", "also together with a state"},
		{"A! A! A!", "A - -", "unless it fails again"},
		{"A! AB! A!", "A AB A", "as before"},
		{"A! A A!", "A A A", "and not where it was done in between"},
	} {
		var e Log
		var shown []string
		for i, sync := range strings.Fields(test.syncs) {
			at := time.Duration(i)
			e.Add(at, reasonsOf(sync), strings.HasSuffix(sync, "!"))
			shown = append(shown, textOf(e.list, at))
		}
		assert.Equal(t, test.want, strings.Join(shown, " "), test.why)
	}
}

func reasonsOf(sync string) (reasons []jobsim.Reason) {
	for _, letter := range strings.Trim(sync, "-!") {
		reasons = append(reasons, jobsim.Reason{Text: string(letter), Standing: letter >= 'a'})
	}
	return reasons
}

// textOf returns the text of the last explanation if it was logged at the given time, or "-" otherwise.
func textOf(list []Explanation, at time.Duration) string {
	if len(list) == 0 || list[len(list)-1].At != at {
		return "-"
	}
	var b strings.Builder
	for _, r := range list[len(list)-1].Reasons {
		b.WriteString(r.String())
	}
	return b.String()
}
