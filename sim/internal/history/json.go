package history

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
)

// This file reads a stream of JSON values. Most of that time is spent in scanning bytes, so it
// avoids scanning the indentation, and decodes each value straight from the stream.

// readJSON reads each value of the stream as a document.
func (r *Reader) readJSON(stream io.Reader) error {
	var unread bytes.Buffer // what the decoder has read beyond the previous value
	decoder := json.NewDecoder(io.TeeReader(&unindenter{stream: stream}, &unread))
	line := 1
	for n := 1; ; n++ {
		d, start := &document{}, decoder.InputOffset()
		err := decoder.Decode(d)
		if errors.Is(err, io.EOF) {
			return nil
		}
		leadingSpace := unread.Len() - len(bytes.TrimLeft(unread.Bytes(), " \t\r\n"))
		firstLine := line + bytes.Count(unread.Bytes()[:leadingSpace], newline)
		if _, broken := errors.AsType[*json.SyntaxError](err); broken || errors.Is(err, io.ErrUnexpectedEOF) {
			return fmt.Errorf("value %d, which begins in line %d, is not valid JSON: %w", n, firstLine, err)
		}
		raw := unread.Next(int(decoder.InputOffset() - start))
		line += bytes.Count(raw, newline)
		switch {
		case bytes.HasPrefix(bytes.TrimSpace(raw), []byte("[")):
			return r.instead("a JSON array without the List around it")
		case err != nil:
			err = inJSONTerms(err, raw, d)
		default:
			err = r.document(d, raw)
		}
		if err != nil {
			return fmt.Errorf("value %d, which begins in line %d: %w", n, firstLine, err)
		}
	}
}

var newline = []byte("\n")

// An unindenter reads a stream without the spaces at the start of its lines. They are over half of kubectl's
// output. They mean nothing in JSON, because a string cannot hold a line break.
type unindenter struct {
	stream io.Reader
	inText bool // whether the indentation of the current line has ended
}

func (u *unindenter) Read(p []byte) (kept int, err error) {
	n, err := u.stream.Read(p)
	for line := range bytes.Lines(p[:n]) {
		if !u.inText {
			line = bytes.TrimLeft(line, " ")
		}
		u.inText = len(line) > 0 && !bytes.HasSuffix(line, newline)
		kept += copy(p[kept:], line)
	}
	return kept, err
}
