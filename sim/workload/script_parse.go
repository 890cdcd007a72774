package workload

import (
	"fmt"

	"github.com/jobsim/jobsim/internal/document"
	"github.com/jobsim/jobsim/internal/strict"
)

// Parse reads a script from YAML or JSON; see [Script] for its form. The name,
// usually that of a file, is for the errors. The data may hold several
// documents; their rules follow each other, and the first one's name counts.
//
// Nothing unknown is ignored. All that is wrong comes back at once, each with
// file and line. Text that is not YAML is an error of its own; for the rest,
// the errors that errors.As finds are a *[jobsim.InvalidError] for each
// document, and in it a *[jobsim.FieldError] for each field with its line, its
// path, the value and what is allowed.
func Parse(name string, data []byte) (*Script, error) { return ParseAt(name, 1, data) }

// ParseAt is Parse for data that begins at that line of the file, such as a
// document inside a manifest (manifest.Raw).
func ParseAt(name string, line int, data []byte) (*Script, error) {
	var script *Script
	words := 0
	err := strict.Read(name, line, data, Kind, func(d *strict.Decoder, v strict.Value) string {
		next := scriptDecoder{d, &words}.script(v)
		if script == nil {
			script = next
		} else {
			script.Rules = append(script.Rules, next.Rules...)
		}
		return next.Name
	})
	switch {
	case err != nil:
		return nil, err
	case script == nil:
		return nil, fmt.Errorf("%shas no document; want one with apiVersion: %s and kind: %s", document.At(name, 0), APIVersion, Kind)
	}
	script.words = words
	return script, nil
}
