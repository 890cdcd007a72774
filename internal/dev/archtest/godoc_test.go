package archtest

import (
	"os/exec"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/dev/host"
)

// If a package embeds error in a struct, or declares a variable with that type, go doc takes error for a type of the
// package. It then lists no function that returns (T, error) under T.
func TestGoDocShowsConstructors(t *testing.T) {
	host.NeedGo(t)
	sources(t) // so that go test does not reuse the result after a change
	for _, c := range []struct{ pkg, typ, constructor string }{
		{"sim", "Cluster", "New"}, {"sim/forecast", "Forecast", "Read"}, {"sim/story", "Story", "Parse"},
	} {
		out, err := exec.CommandContext(t.Context(), "go", "doc", module+"/"+c.pkg, c.typ).CombinedOutput()
		require.NoError(t, err, "%s", out)
		assert.Contains(t, string(out), "\nfunc "+c.constructor+"(", "Give each field of type error a name, and let variables infer that type.")
	}
}
