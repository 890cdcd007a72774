package bounded

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// endless is a pipe without an end. It counts what is read of it.
type endless struct{ read int }

func (e *endless) Read(p []byte) (int, error) {
	e.read += len(p)
	return len(p), nil
}

// What has no end is read as far as the limit, and no further.
func TestReadFileIsLimited(t *testing.T) {
	pipe := &endless{}
	_, err := ReadFile("-", pipe, 1000)
	assert.EqualError(t, err, "STDIN: request entity too large: limit is 1000")
	assert.LessOrEqual(t, pipe.read, 1001)

	data, err := ReadFile("-", strings.NewReader(strings.Repeat("x", 1000)), 1000)
	require.NoError(t, err)
	assert.Len(t, data, 1000)

	_, err = ReadFile(filepath.Join(t.TempDir(), "none"), nil, 1000)
	assert.ErrorIs(t, err, os.ErrNotExist)

	_, err = io.ReadAll(Limited(strings.NewReader("12345"), 4))
	assert.EqualError(t, err, "request entity too large: limit is 4")
}
