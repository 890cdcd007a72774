package cmdutil

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestQuote(t *testing.T) {
	assert.Equal(t, "a.yaml", Quote("a.yaml"))
	assert.Equal(t, `'it'\''s here.yaml'`, Quote("it's here.yaml"))
	assert.Equal(t, "''", Quote(""))
}
