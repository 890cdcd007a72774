package podrules_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/k8s/podrules"
)

func TestExpand(t *testing.T) {
	values := map[string]string{"A": "1", "B": "2", "EMPTY": "", "REF": "$(A) $$", "a.b-c": "3"}
	lookup := func(name string) (string, bool) {
		value, ok := values[name]
		return value, ok
	}
	for _, c := range []struct{ why, text, want string }{
		{"an empty text", "", ""},
		{"several references", "x$(A)$(B)-$(A)y", "x12-1y"},
		{"an empty value", "x$(EMPTY)y", "xy"},
		{"a name that no shell accepts", "$(a.b-c)", "3"},
		{"a value is not expanded again", "$(REF)", "$(A) $$"},
		{"an unknown name", "$(date) $(A)", "$(date) 1"},
		{"an empty name", "$()", "$()"},
		{"spaces belong to the name", "$( A )", "$( A )"},
		{"an escaped reference", "$$(A)", "$(A)"},
		{"an escape before a reference", "$$$(A)", "$1"},
		{"two escapes", "$$$$(A)", "$$(A)"},
		{"an escape without a reference", "kill $$", "kill $"},
		{"an escape in an unknown reference", "$(echo $$)", "$(echo $$)"},
		{"an escape in an unknown reference of two lines", "$(echo\n$$)", "$(echo\n$$)"},
		{"references do not nest", "$(echo $(A)) $(B)", "$(echo $(A)) 2"},
		{"shell arithmetic", "$((A)) $(($(A)+$(B)))", "$((A)) $(($(A)+2))"},
		{"shell variables", "$A ${A} $", "$A ${A} $"},
		{"an unclosed reference", "$(A $$", "$(A $"},
		{"an extra parenthesis", "$(A))", "1)"},
	} {
		assert.Equal(t, c.want, podrules.Expand(c.text, lookup), c.why)
	}
}
