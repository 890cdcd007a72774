package document

import (
	"bytes"
	"regexp"
	"unicode"
)

// partSize is the size in bytes of the chunks in which a large YAML List is parsed.
const partSize = 64 << 10

// parseList parses a large YAML List, such as kubectl's output for thousands of pods, in chunks of
// about size bytes, because the parser's tree is thirty times larger than the text. It returns nil
// if the document is shorter than two chunks, is not a List, is invalid, or has aliases across
// chunks.
//
// Chunk boundaries are chosen by how lines start. A wrong boundary inside a quoted string or a flow
// collection is safe, because the parser rejects the unterminated chunk.
func parseList(doc stretch, size int) *Node {
	head, items, tail := cutItems(doc, size)
	if len(items) == 0 || bytes.Contains(head.data, []byte("<<")) || bytes.Contains(tail.data, []byte("<<")) {
		return nil
	}
	r := yamlReader{left: doc.aliases}
	root, err := r.read(head, 0)
	if err != nil || root == nil || len(root.Fields) == 0 {
		return nil
	}
	last := &root.Fields[len(root.Fields)-1]
	if last.Name != "items" || last.Value.Kind != Null || last.Line != items[0].line-1 {
		return nil
	}
	for i, part := range items {
		list, err := r.read(part, 1)
		if err != nil || list == nil || list.Kind != List {
			return nil
		}
		if i == 0 {
			last.Value = list
			continue
		}
		last.Value.Items = append(last.Value.Items, list.Items...)
	}
	if len(tail.data) == 0 {
		return root
	}
	after, err := r.read(tail, 0)
	if err != nil || after == nil || after.Kind != Object || !unicode.IsLetter(rune(tail.data[0])) {
		return nil
	}
	root.Fields = append(root.Fields, after.Fields...)
	return root
}

// itemsLine matches a top-level "items:" line, including the preceding line feed.
var itemsLine = regexp.MustCompile(`\nitems:\r?\n`)

// hasOtherBreaks reports whether data contains a YAML line break other than LF and CRLF.
func hasOtherBreaks(data []byte) bool {
	return bytes.Count(data, []byte("\r")) > bytes.Count(data, []byte("\r\n")) || bytes.ContainsAny(data, "\u0085\u2028\u2029")
}

// cutItems splits a List document into the text before the items, chunks of items of about partSize
// bytes, and the text after the items.
func cutItems(doc stretch, partSize int) (head stretch, items []stretch, tail stretch) {
	field := itemsLine.FindIndex(doc.data)
	if field == nil || len(doc.data) < 2*partSize || hasOtherBreaks(doc.data) {
		return doc, nil, stretch{}
	}
	rest := doc
	cut := func(size int) stretch {
		part := stretch{line: rest.line, offset: rest.offset, data: rest.data[:size]}
		rest.line += bytes.Count(part.data, []byte("\n"))
		rest.offset += size
		rest.data = rest.data[size:]
		return part
	}
	head = cut(field[1])
	indent := len(rest.data) - len(bytes.TrimLeft(rest.data, " "))
	for size := 0; size < len(rest.data); {
		line := rest.data[size:]
		if end := bytes.IndexByte(line, '\n'); end >= 0 {
			line = line[:end+1]
		}
		text := bytes.TrimLeft(line, " ")
		within := len(line)-len(text) > indent || len(bytes.TrimSpace(text)) == 0
		isItem := !within && len(line)-len(text) == indent && bytes.HasPrefix(text, []byte("- "))
		if !within && !isItem || isItem && size > partSize {
			items = append(items, cut(size))
			size = 0
		}
		if !within && !isItem {
			return head, items, rest
		}
		size += len(line)
	}
	return head, append(items, rest), stretch{line: doc.line}
}
