// Package bounded reads what a user names: a file or standard input, and of either no more than
// a limit.
package bounded

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/jobsim/jobsim/internal/input/document"
	"github.com/jobsim/jobsim/internal/text/legible"
)

// Stdin is the name that stands for standard input.
const Stdin = "-"

// MaxBytes is the most that a manifest, a workload or a story may hold.
const MaxBytes = document.MaxBytes

// ReadFile reads a file to its end; the name Stdin is stdin. More than limit bytes are an
// error, and no more are read: a device or a pipe may have no end.
func ReadFile(name string, stdin io.Reader, limit int64) ([]byte, error) {
	from := stdin
	if name == Stdin {
		name = "STDIN"
	} else {
		f, err := Open(name)
		if err != nil {
			return nil, err
		}
		defer f.Close()
		from = f
	}
	data, err := io.ReadAll(Limited(from, limit))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", legible.Line(name), err)
	}
	return data, nil
}

// Open opens a file for reading. What kubectl would read from the network is refused as such.
func Open(name string) (*os.File, error) {
	if IsURL(name) {
		return nil, fmt.Errorf("%s: jobsim reads no URLs: save it to a file, or give it to standard input, as in: curl -L URL | jobsim run -f -", legible.Line(name))
	}
	f, err := os.Open(name)
	if wrong, ok := errors.AsType[*os.PathError](err); ok {
		wrong.Path = legible.Line(name)
	}
	return f, err
}

// IsURL reports whether kubectl takes a name for a URL (upstream: Builder.FilenameParam).
func IsURL(name string) bool {
	return strings.HasPrefix(name, "http://") || strings.HasPrefix(name, "https://")
}

// Limited returns a reader that reads what r does, and fails where that has more than
// limit bytes.
func Limited(r io.Reader, limit int64) io.Reader {
	return &limitedReader{io.LimitedReader{R: r, N: limit + 1}, limit}
}

type limitedReader struct {
	io.LimitedReader
	limit int64
}

func (r *limitedReader) Read(p []byte) (int, error) {
	if r.R == nil {
		return 0, errors.New("there is nothing to read from")
	}
	n, err := r.LimitedReader.Read(p)
	if r.N <= 0 {
		return 0, fmt.Errorf("request entity too large: limit is %d", r.limit)
	}
	return n, err
}
