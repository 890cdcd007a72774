package document

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
)

// parseJSON reads a stream of JSON values.
func parseJSON(doc stretch) ([]Value, *SyntaxError) {
	var all []Value
	stream := json.NewDecoder(bytes.NewReader(doc.data))
	line, counted := doc.line, 0
	left := freeValues + len(doc.data)/bytesPerJSONValue
	for {
		var raw json.RawMessage
		err := stream.Decode(&raw)
		if err == io.EOF {
			return all, nil
		}
		if err != nil {
			return nil, jsonSyntaxError(doc, err)
		}
		start := int(stream.InputOffset()) - len(raw)
		line += bytes.Count(doc.data[counted:start], []byte("\n"))
		counted = start
		left++ // the root value does not count toward the limit
		value, bad := jsonTree(raw, line, &left)
		if bad != nil {
			return nil, bad
		}
		all = append(all, Value{Line: line, Data: raw, Node: value})
		if len(all) > maxDocuments {
			return nil, &SyntaxError{Err: errTooSplit, isJSON: true}
		}
	}
}

// jsonSyntaxError converts a JSON decoder error into a SyntaxError with a line number.
func jsonSyntaxError(doc stretch, err error) *SyntaxError {
	offset := int64(len(doc.data))
	problem := err.Error()
	syntax, isSyntax := errors.AsType[*json.SyntaxError](err)
	if isSyntax {
		offset = min(syntax.Offset, offset)
		problem = "json: " + problem
		err = fmt.Errorf("json: offset %d: %w", int64(doc.offset)+syntax.Offset, err)
	}
	line := doc.line + bytes.Count(doc.data[:offset], []byte("\n"))
	return &SyntaxError{Line: line, IsApproximate: isSyntax, Err: err, problem: problem}
}

// jsonReader iterates over the tokens of one syntactically valid JSON value.
type jsonReader struct {
	dec  *json.Decoder
	data []byte
	seen int // offset up to which lines have been counted
	line int
	left *int // how many more values the document may hold
}

func jsonTree(data []byte, line int, left *int) (*Node, *SyntaxError) {
	r := jsonReader{dec: json.NewDecoder(bytes.NewReader(data)), data: data, line: line, left: left}
	r.dec.UseNumber()
	n, err := r.value(0)
	if err != nil {
		return nil, &SyntaxError{Line: r.line, Err: err, isJSON: true}
	}
	return n, nil
}

// token returns the next token; afterwards r.line is its line.
func (r *jsonReader) token() (json.Token, error) {
	token, err := r.dec.Token()
	offset := int(r.dec.InputOffset())
	r.line += bytes.Count(r.data[r.seen:offset], []byte("\n"))
	r.seen = offset
	return token, err
}

func (r *jsonReader) value(depth int) (*Node, error) {
	if depth > maxDepth {
		return nil, errTooDeep
	}
	if *r.left--; *r.left < 0 {
		return nil, errTooMany(bytesPerJSONValue)
	}
	token, err := r.token()
	if err != nil {
		return nil, err
	}
	n := &Node{Line: r.line}
	switch token := token.(type) {
	case bool:
		n.Kind, n.Value = Boolean, strconv.FormatBool(token)
		n.Written = n.Value
	case string:
		n.Kind, n.Value = Text, token
	case json.Number:
		n.Kind, n.Written = Number, token.String()
		n.Value, err = canonicalNumber(n.Written)
	case json.Delim:
		err = r.children(n, token, depth)
	}
	return n, err
}

// children reads the elements of an array or the fields of an object, including the closing
// delimiter.
func (r *jsonReader) children(n *Node, open json.Delim, depth int) error {
	n.Kind = List
	if open == '{' {
		n.Kind = Object
	}
	for r.dec.More() {
		f := Field{}
		if n.Kind == Object {
			key, err := r.token()
			if err != nil {
				return err
			}
			f.Name, _ = key.(string)
			f.Line = r.line
		}
		child, err := r.value(depth + 1)
		if err != nil {
			return err
		}
		if n.Kind == Object {
			f.Value = child
			n.Fields = append(n.Fields, f)
			continue
		}
		n.Items = append(n.Items, child)
	}
	_, err := r.token() // the end of the list or object
	return err
}

// canonicalNumber formats a number as kubectl sends it to the API server: as an int64 if it fits,
// and otherwise as the nearest float64. For example, 6.0 becomes 6.
func canonicalNumber(s string) (string, error) {
	if i, err := strconv.ParseInt(s, 10, 64); err == nil {
		return strconv.FormatInt(i, 10), nil
	}
	f, err := strconv.ParseFloat(s, 64)
	if err != nil {
		return "", fmt.Errorf("json: cannot unmarshal number %s into Go value of type float64", s)
	}
	return floatNumber(f)
}

// floatNumber formats f as JSON. It fails for infinity and NaN.
func floatNumber(f float64) (string, error) {
	b, err := json.Marshal(f)
	return string(b), err
}
