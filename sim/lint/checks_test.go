package lint

import (
	"os"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestReferenceGivesTheSeverityOfEachRule(t *testing.T) {
	page, err := os.ReadFile("../../docs/reference/lint.md")
	require.NoError(t, err)
	for _, c := range checks {
		assert.True(t, regexp.MustCompile(`(?i)\n#### `+string(c.rule)+`\n\n\*\*`+string(c.severity)+`\.`).Match(page), "%s is %s", c.rule, c.severity)
	}
}
