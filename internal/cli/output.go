package cli

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/signal"
	"path/filepath"
)

// output is where a command writes its result: standard output, or a file that is there
// as a whole or not at all.
type output struct {
	path   string // empty, or -: stdout
	stdout io.Writer
}

func (o output) isStdout() bool { return o.path == "" || o.path == "-" }

// check returns an error if the file cannot be written, so that a long run does not
// find out at its end. It leaves nothing behind. From then on the program goes on where the
// reader of standard output does not, such as head, so that the file is written all the same.
func (o output) check() error {
	if o.isStdout() {
		return nil
	}
	signal.Ignore(sigpipe)
	f, _, err := o.temporary()
	if err != nil {
		return err
	}
	return errors.Join(f.Close(), os.Remove(f.Name()))
}

// writeJSON writes a value for other programs.
func writeJSON(w io.Writer, v any) error { return indenting(w, "").Encode(v) }

// indenting is an encoder whose lines begin with the prefix, but for the first.
func indenting(w io.Writer, prefix string) *json.Encoder {
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent(prefix, "  ")
	return encoder
}

// maxLinks is how many symbolic links may follow one another, as in Linux.
const maxLinks = 40

// place is where the file is, behind the symbolic links that lead there, and the mode that it
// has; 0: there is none yet. A file that may not be written is an error.
func (o output) place() (string, fs.FileMode, error) {
	path := o.path
	for range maxLinks {
		to, err := os.Readlink(path)
		if err != nil { // it is no link
			break
		}
		if !filepath.IsAbs(to) {
			to = filepath.Join(filepath.Dir(path), to)
		}
		path = to
	}
	info, err := os.Stat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return path, 0, nil
	case err != nil:
		return "", 0, err
	case !info.Mode().IsRegular():
		return "", 0, &os.PathError{Op: "write", Path: o.path, Err: errors.New("is not a regular file")}
	}
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return "", 0, err
	}
	return path, info.Mode().Perm(), f.Close()
}

// temporary is a new file beside the one to be written, with its mode, and the place of that. An
// error names the path that was given.
func (o output) temporary() (*os.File, string, error) {
	path, mode, err := o.place()
	if err != nil {
		return nil, "", err
	}
	var f *os.File
	for try := 0; ; try++ { // os.CreateTemp would not ask the umask for the mode
		name := fmt.Sprintf(".%s.%d.%d", filepath.Base(path), os.Getpid(), try)
		f, err = os.OpenFile(filepath.Join(filepath.Dir(path), name), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
		if !errors.Is(err, fs.ErrExist) {
			break
		}
	}
	if err != nil {
		return nil, "", o.named(err)
	}
	if mode != 0 {
		if err := f.Chmod(mode); err != nil {
			return nil, "", errors.Join(err, f.Close(), os.Remove(f.Name()))
		}
	}
	return f, path, nil
}

// write writes what f does. A file gets its name when all of it is written.
func (o output) write(f func(io.Writer) error) error {
	var buffer bytes.Buffer
	if err := f(&buffer); err != nil {
		return err
	}
	if o.isStdout() {
		_, err := o.stdout.Write(buffer.Bytes())
		return err
	}
	temporary, path, err := o.temporary()
	if err != nil {
		return err
	}
	_, err = temporary.Write(buffer.Bytes())
	if closed := temporary.Close(); err == nil {
		err = closed
	}
	if err == nil {
		err = os.Rename(temporary.Name(), path)
	}
	if err != nil {
		return errors.Join(o.named(err), os.Remove(temporary.Name()))
	}
	return nil
}

// named is an error about the temporary file as one about the path that was given.
func (o output) named(err error) error {
	if bad, ok := errors.AsType[*os.PathError](err); ok {
		return &os.PathError{Op: bad.Op, Path: o.path, Err: bad.Err}
	}
	if bad, ok := errors.AsType[*os.LinkError](err); ok {
		return &os.PathError{Op: "write", Path: o.path, Err: bad.Err}
	}
	return err
}
