package manifest

import (
	"slices"
	"strconv"
	"strings"

	"github.com/jobsim/jobsim/internal/input/document"
	"github.com/jobsim/jobsim/internal/text/legible"
)

// This file words the error about an unknown key. A slip can turn a password or a line of a script into a key, so the
// error quotes no more of the key than is needed to find it.

const unknownField = "strict decoding error: unknown field "

// unknown reports the field f, which the type t does not have. earlier holds the fields before f in its object.
func (c *checker) unknown(t *knownType, f document.Field, earlier []document.Field, at *spot) {
	if len(c.findings) == maxErrors {
		c.omitted++ // skip the search for a hint
		return
	}
	name, hint := f.Name, suggest(&spot{path: at.path, typ: t, up: at}, f.Name)
	switch {
	case hint != "": // the key resembles a field
	case includesValue(t, f):
		name = legible.FirstName(name)
	case c.verbatim:
	case mayBePartOfValue(t, f, earlier):
		c.unnamed(t, f, earlier, at)
		return
	default:
		name = legible.FirstName(name)
	}
	path := join(at.path, name)
	c.add(finding{f.Line, path, ReasonUnknownField, unknownField + strconv.Quote(path), hint})
}

// includesValue reports whether the key is a field of t together with its value, as in {value:secret}.
func includesValue(t *knownType, f document.Field) bool {
	end := strings.IndexAny(f.Name, ":= ")
	return end > 0 && has(t, f.Name[:end]) && f.Value.IsEmpty()
}

// mayBePartOfValue reports whether a key between braces may be a part of a secret value, as in {value: ab,cd}.
func mayBePartOfValue(t *knownType, f document.Field, earlier []document.Field) bool {
	if f.IsBare && f.IsJoined {
		return true
	}
	mayHoldSecret := func(e document.Field) bool {
		isSplit := e.IsBare && e.IsJoined
		return isSplit || e.Name == "command" || e.Name == "args"
	}
	if has(t, "value") { // a variable or a header
		return f.IsBare || f.IsJoined && slices.ContainsFunc(earlier, func(e document.Field) bool { return e.Name == "value" })
	}
	return f.IsBare && slices.ContainsFunc(earlier, mayHoldSecret)
}

// unnamed reports an unknown key by the last known field before it. The pieces of one value get one error.
func (c *checker) unnamed(t *knownType, f document.Field, earlier []document.Field, at *spot) {
	path, place := at.path, "in "
	for _, e := range slices.Backward(earlier) {
		if has(t, e.Name) {
			path, place = join(at.path, e.Name), "after "
			break
		}
	}
	hint := "its name is not shown, because it may be a secret; remove it, or make it a part of a field's value"
	if f.IsJoined {
		hint = "between braces, a comma ends a value; if the comma belongs to the value, put the value in quotes"
	}
	text := unknownField + place + strconv.Quote(path)
	if !slices.ContainsFunc(c.findings, func(other finding) bool { return other.text == text }) {
		c.add(finding{f.Line, path, ReasonUnknownField, text, hint})
	}
}
