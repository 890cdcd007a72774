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

// Value is a top-level value of a file, with its source text. A YAML document has one value, and a
// JSON document may have several.
type Value struct {
	// Line is the line of the file on which Data starts, counting from 1.
	Line int
	// Data is the text as it was written, in UTF-8.
	Data []byte
	// Node is the parsed value. Its Kind is Null if the document contains only a separator or
	// "null".
	Node *Node
}

// SyntaxError reports input that is neither YAML nor JSON, or that exceeds a limit on size, depth
// or aliases.
type SyntaxError struct {
	// Line is the line in the file, starting at 1, or 0 if the error is about the whole file.
	Line int
	// IsApproximate is true if Line is only where the parser stopped, so that the line itself may be correct.
	IsApproximate bool
	// Err is the error, worded as Kubernetes' decoders word it.
	Err error
	// Document is the text that could not be read, without a Node. It is zero
	// if the error is about a separator or the whole file.
	Document Value
	// problem, if set, is the text that the Problem method returns instead of Err's message.
	problem string
	// isJSON is true if the input was syntactically valid JSON, so retrying it as YAML is
	// pointless.
	isJSON bool
}

// Problem returns Err's message without its line number, offset and "error converting YAML to JSON"
// prefix, for callers that print the position themselves.
func (e *SyntaxError) Problem() string {
	if e.problem != "" {
		return e.problem
	}
	return e.Err.Error()
}

// Read yields the values of a file in order. For a document that cannot be parsed, it yields a zero
// Value and the error, and continues with the next document. Errors about malformed separators come
// first.
func Read(data []byte) iter.Seq2[Value, *SyntaxError] {
	return func(yield func(Value, *SyntaxError) bool) {
		if len(data) > MaxBytes {
			yield(Value{}, &SyntaxError{Err: errTooLarge})
			return
		}
		stretches, bad := split(withLineFeeds(validText(data)))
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
				if !yield(Value{}, err) {
					return
				}
				if errors.Is(err.Err, errAllAliases) { // the limit is for the whole file
					return
				}
			}
			for _, v := range values {
				if !yield(v, nil) {
					return
				}
			}
		}
	}
}

// Parse returns the one value in text, which starts at the given line, or nil if that is not what text holds.
func Parse(text []byte, line int) *Node {
	aliases := len(text)
	values, _ := parse(stretch{line: line, data: text, aliases: &aliases})
	if len(values) == 1 {
		return values[0].Node
	}
	return nil
}

// Position names a line of a file: "flaky.yaml:7". Line 0 leaves the line out. The file "-" is
// called STDIN, as kubectl does.
func Position(file string, line int) string {
	file = legible.Line(file)
	if file == "-" {
		file = "STDIN"
	}
	if line > 0 {
		file += ":" + strconv.Itoa(line)
	}
	return file
}

// At returns the [Position] as the beginning of a message: "flaky.yaml:7: ".
func At(file string, line int) string {
	if position := Position(file, line); position != "" {
		return position + ": "
	}
	return ""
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
