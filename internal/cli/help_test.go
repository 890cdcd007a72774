//go:build unix

package cli

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/cmdutil"
)

// WrapHelp refills a paragraph only if it is too wide for the terminal. It wraps indented lines one by one, and never
// joins them.
func TestWrapHelp(t *testing.T) {
	s := cmdutil.Screen{Terminal: true, Width: 40}
	assert.Equal(t, `A paragraph that has a line wider than
the terminal is broken anew.

This one
is not.

  a list keeps its lines
  but for one which is so long that it
    has to be broken
`, s.WrapHelp(`A paragraph that has a line wider than the terminal
is broken anew.

This one
is not.

  a list keeps its lines
  but for one which is so long that it has to be broken
`))
}
