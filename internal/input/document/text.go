package document

import (
	"io"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// PlainText converts a file to UTF-8 without a byte order mark. As in kubectl, the mark selects the encoding, because
// Windows PowerShell writes redirected output as UTF-16. A file without a mark keeps its bytes, so that a story can
// be written back with its Latin-1 comments.
func PlainText(data []byte) []byte { return decoded(data, transform.Nop) }

// PlainReader is like [PlainText] for a stream.
func PlainReader(stream io.Reader) io.Reader {
	return transform.NewReader(stream, unicode.BOMOverride(transform.Nop))
}

// validText is like [PlainText], but replaces invalid UTF-8 with U+FFFD, as kubectl does before it parses a manifest.
func validText(data []byte) []byte { return decoded(data, unicode.UTF8.NewDecoder()) }

// decoded converts data to UTF-8. unmarked decodes a file that has no byte order mark.
func decoded(data []byte, unmarked transform.Transformer) []byte {
	text, _, _ := transform.Bytes(unicode.BOMOverride(unmarked), data) // invalid input becomes U+FFFD, and is no error
	return text
}
