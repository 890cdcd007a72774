package document

import (
	"bytes"
	"errors"
)

// stretch is a part of a file that holds one YAML document, or one or more JSON
// objects.
type stretch struct {
	line   int // line number of the first byte, starting at 1
	offset int // offset of the first byte in the file
	data   []byte
	// aliases points to the number of values that YAML aliases may still expand to in the whole
	// file. It is nil if the document is parsed on its own.
	aliases *int
}

// separator starts a YAML document, and terminator optionally ends it. Like Kubernetes, this
// package splits the file at separator lines before parsing, so an invalid document does not hide
// the next document.
var (
	separator  = []byte("---")
	terminator = []byte("...")
)

// errSeparator does not quote the line, because the file may hold secrets.
var errSeparator = errors.New("invalid Yaml document separator: only a comment may follow ---")

// split splits a file into documents, including empty documents. It returns an error, worded as in
// apimachinery's YAMLReader, for each separator followed by anything but a comment. It stops once
// it exceeds maxDocuments.
func split(data []byte) (all []stretch, bad []*SyntaxError) {
	start, startLine := 0, 1
	cut := func(end, next, nextLine int) {
		all = append(all, stretch{line: startLine, offset: start, data: data[start:end]})
		start, startLine = next, nextLine
	}
	for offset, line := 0, 1; offset < len(data) && len(all) <= maxDocuments; line++ {
		next := len(data)
		if i := bytes.IndexByte(data[offset:], '\n'); i >= 0 {
			next = offset + i + 1
		}
		content := data[offset:next]
		switch rest, ok := bytes.CutPrefix(content, separator); {
		case ok:
			if rest = bytes.TrimSpace(rest); len(rest) > 0 && rest[0] != '#' {
				bad = append(bad, &SyntaxError{Line: line, Err: errSeparator})
			}
			cut(offset, next, line+1)
		case bytes.Equal(bytes.TrimSpace(content), terminator) && content[0] == '.':
			cut(offset, next, line+1)
		}
		offset = next
	}
	cut(len(data), len(data), 0)
	return all, bad
}

// withLineFeeds replaces each carriage return that ends a line by itself, as YAML allows.
func withLineFeeds(data []byte) []byte {
	if bytes.Count(data, []byte("\r")) == bytes.Count(data, []byte("\r\n")) {
		return data
	}
	data = bytes.ReplaceAll(data, []byte("\r\n"), []byte("\n"))
	return bytes.ReplaceAll(data, []byte("\r"), []byte("\n"))
}
