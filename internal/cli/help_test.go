//go:build unix

package cli

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/cmdutil"
)

// Help in a narrow terminal breaks paragraphs and the texts of flags, and leaves lists as they are.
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
