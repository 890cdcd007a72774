package bounded

import (
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// endless is a reader that never reaches EOF. It counts the bytes read.
type endless struct{ read int }

func (e *endless) Read(p []byte) (int, error) {
	e.read += len(p)
	return len(p), nil
}

// ReadFile rejects an endless input after reading at most one byte past the limit.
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

func TestLargeFileIsNotRead(t *testing.T) {
	name := filepath.Join(t.TempDir(), "five")
	require.NoError(t, os.WriteFile(name, []byte("12345"), 0o600))
	f, err := Open(name)
	require.NoError(t, err)
	defer f.Close()
	_, err = ReadFile(Stdin, f, 4)
	assert.EqualError(t, err, "STDIN: request entity too large: limit is 4")

	_, err = f.Read(make([]byte, 1))
	require.NoError(t, err)
	data, err := ReadFile(Stdin, f, 4)
	require.NoError(t, err)
	assert.Equal(t, "2345", string(data), "only the unread part counts")
}

func TestLargePipeCostsOnlyTheLimit(t *testing.T) {
	const limit = 8 << 20
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	n, err := Limited(&endless{}, limit).Read(make([]byte, 1))
	runtime.ReadMemStats(&after)
	assert.Zero(t, n)
	assert.ErrorContains(t, err, "too large")
	assert.Less(t, after.TotalAlloc-before.TotalAlloc, uint64(limit*11/10))

	text := strings.Repeat("1234567", 30_000) // long enough to be read in several chunks
	data, err := ReadFile(Stdin, strings.NewReader(text), limit)
	require.NoError(t, err)
	assert.Equal(t, text, string(data))
}
