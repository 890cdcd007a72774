// Package document reads files of YAML and JSON into trees of nodes that keep
// the line on which each value was written. Package manifest and package
// workload turn the trees into objects and workloads.
//
// A file is cut into documents as Kubernetes' readers cut it, and each scalar
// means what it means to the YAML 1.1 reader that Kubernetes uses. A broken
// document does not hide the next one.
package document

import (
	"bytes"
	"errors"
	"iter"
	"strconv"
	"unicode"

	"github.com/jobsim/jobsim/internal/text/legible"
)

// Value is one value of a file, with the bytes that it was written in. A YAML
// document is one value; of JSON, a document may hold several.
type Value struct {
	// Line is that of the first byte of Data, from 1, in the file.
	Line int
	// Data is the text as it was written, in UTF-8.
	Data []byte
	// Node is what it means. Its Kind may be Null, for an empty document with
	// nothing but a separator or "null" in it.
	Node *Node
}

// SyntaxError is text that is neither YAML nor JSON, or that goes beyond a
// bound on size, depth or aliases.
type SyntaxError struct {
	// Line counts from 1, in the file; 0 where the file as a whole is meant.
	Line int
	// Err is the error, in the words of Kubernetes' readers.
	Err error
	// Document is the text that could not be read, without a Node. It is zero
	// if the error is about a separator or the whole file.
	Document Value
	// problem is the result of the Problem method, if that differs from Err's message.
	problem string
	// isJSON is true if the input was syntactically valid JSON, so retrying it as YAML is
	// pointless.
	isJSON bool
}

// Problem is Err for a message that gives the line itself: without the line or
// the offset that Err names, and without the words of the conversion from YAML to JSON.
func (e *SyntaxError) Problem() string {
	if e.problem != "" {
		return e.problem
	}
	return e.Err.Error()
}

// Read yields the values of a file in order, each with a nil error. Where a
// document cannot be read it yields a zero Value and why, and goes on with the
// next document; separators that are not well formed come first.
func Read(data []byte) iter.Seq2[Value, *SyntaxError] {
	return func(yield func(Value, *SyntaxError) bool) {
		if len(data) > MaxBytes {
			yield(Value{}, &SyntaxError{Err: errTooLarge})
			return
		}
		stretches, bad := split(plainText(data))
		if len(stretches) > maxDocuments {
			yield(Value{}, &SyntaxError{Err: errTooSplit})
			return
		}
		for _, err := range bad {
			if !yield(Value{}, err) {
				return
			}
		}
		aliases := maxAliased + len(data)/bytesPerAlias
		for _, s := range stretches {
			s.aliases = &aliases
			values, err := parse(s)
			if err != nil {
				err.explain(s)
			}
			if err != nil && errors.Is(err.Err, errAllAliases) {
				yield(Value{}, err)
				return
			}
			if err != nil && !yield(Value{}, err) {
				return
			}
			for _, v := range values {
				if !yield(v, nil) {
					return
				}
			}
		}
	}
}

// At returns the beginning of a message about a line of a file: "flaky.yaml:7: ".
// Line 0 leaves the line out. The file "-" is called STDIN, as kubectl does.
func At(file string, line int) string {
	if file = legible.Line(file); file == "-" {
		file = "STDIN"
	}
	if line > 0 {
		file += ":" + strconv.Itoa(line)
	}
	if file != "" {
		file += ": "
	}
	return file
}

// parse parses one YAML document or a stream of JSON values. Like apimachinery's YAMLOrJSONDecoder,
// it tries input that starts with "{" as JSON first, and then as flow-style YAML. If both fail, it
// returns the JSON error if the first key is quoted, and the YAML error otherwise.
func parse(s stretch) ([]Value, *SyntaxError) {
	inside, braced := bytes.CutPrefix(bytes.TrimLeftFunc(s.data, unicode.IsSpace), []byte("{"))
	if !braced {
		return parseYAML(s)
	}
	values, jsonErr := parseJSON(s)
	if jsonErr == nil || jsonErr.isJSON {
		return values, jsonErr
	}
	values, yamlErr := parseYAML(s)
	if yamlErr != nil && bytes.HasPrefix(bytes.TrimLeftFunc(inside, unicode.IsSpace), []byte(`"`)) {
		return nil, jsonErr
	}
	return values, yamlErr
}
