package strict

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/input/document"
	"github.com/jobsim/jobsim/internal/text/legible"
)

// Decoder reads typed values from a parsed document and collects the errors.
type Decoder struct {
	// before is the number of lines that precede the document in its file.
	before int
	errs   []*jobsim.FieldError
}

// Value is a node of the document with its field path. Node is nil if the value is absent. As in
// Kubernetes, null counts as absent.
type Value struct {
	// Path is the field path of the value, such as rules[0].run.
	Path string
	*document.Node
}

// Given reports whether the value is present in the document.
func (v Value) Given() bool { return v.Node != nil }

// Object is a mapping in the document.
type Object struct {
	Value
	// fields is nil if the value is not a mapping. In that case an error has already been recorded.
	fields map[string]*document.Node
}

// IsMapping reports whether the value is present and is a mapping.
func (o Object) IsMapping() bool { return o.fields != nil }

func (o Object) at(field string) string {
	if o.Path == "" {
		return field
	}
	return o.Path + "." + field
}

// Get returns the value of a field. The value's Node is nil if the field is absent.
func (o Object) Get(field string) Value {
	n := o.fields[field]
	if n != nil && n.Kind == document.Null {
		n = nil
	}
	return Value{o.at(field), n}
}

// Object reads v as a mapping, and records an error for each field that is not allowed.
func (d *Decoder) Object(v Value, allowed ...string) Object {
	if v.Kind != document.Object {
		d.WrongType(v, "must be a mapping with the fields "+QuoteAll(allowed))
		return Object{Value: v}
	}
	o := Object{v, map[string]*document.Node{}}
	for i, f := range d.distinct(v) {
		if !slices.Contains(allowed, f.Name) {
			detail := fmt.Sprintf("unknown field %q: supported fields: %s", f.Name, QuoteAll(allowed))
			if followsComma := i > 0 && v.Fields[i-1].Line == f.Line; followsComma && f.Value.Kind == document.Null {
				detail += "; if it is part of the value before the comma, put that whole value in quotes"
			}
			d.Add(jobsim.ErrorTypeForbidden, f.Line, o.at(f.Name), "", detail)
		}
		o.fields[f.Name] = f.Value
	}
	return o
}

// Section reads a field as a mapping. An absent field is treated as an empty mapping.
func (d *Decoder) Section(o Object, field string, allowed ...string) Object {
	v := o.Get(field)
	if !v.Given() {
		return Object{}
	}
	return d.Object(v, allowed...)
}

// distinct returns a mapping's fields without duplicates, and records each duplicate as an error.
func (d *Decoder) distinct(v Value) []document.Field {
	var fields []document.Field
	seen := map[string]bool{}
	for _, f := range v.Fields {
		if seen[f.Name] {
			d.Add(jobsim.ErrorTypeDuplicate, f.Line, Object{Value: v}.at(f.Name), strconv.Quote(f.Name), "the field is given more than once")
			continue
		}
		seen[f.Name] = true
		fields = append(fields, f)
	}
	return fields
}

// Entries calls f for each entry of a mapping with arbitrary keys.
func (d *Decoder) Entries(v Value, f func(key string, v Value)) {
	if v.Kind != document.Object {
		d.WrongType(v, "must be a mapping")
		return
	}
	for _, entry := range d.distinct(v) {
		f(entry.Name, Value{fmt.Sprintf("%s[%s]", v.Path, entry.Name), entry.Value})
	}
}

// List reads a field that must be a non-empty list.
func (d *Decoder) List(o Object, field string) []Value {
	v := o.Get(field)
	switch {
	case v.Given() && v.Kind != document.List:
		d.WrongType(v, "must be a list")
		return nil
	case !v.Given() || len(v.Items) == 0:
		d.Required(o, field, "must have at least one entry")
		return nil
	}
	return items(v)
}

func items(v Value) []Value {
	all := make([]Value, len(v.Items))
	for i, n := range v.Items {
		all[i] = Value{fmt.Sprintf("%s[%d]", v.Path, i), n}
	}
	return all
}

// Lines reads a field that is either one string or a list of strings.
func (d *Decoder) Lines(o Object, name string) []string {
	v := o.Get(name)
	if !v.Given() {
		return nil
	}
	if v.Kind != document.List {
		return strings.Split(strings.TrimSuffix(d.Text(v), "\n"), "\n")
	}
	return legible.Each(items(v), d.Text)
}

// Text reads a value that must be a string.
func (d *Decoder) Text(v Value) string {
	if v.Kind != document.Text {
		d.WrongType(v, "must be a string")
		return ""
	}
	return v.Value
}

// OptionalText reads a string field, or returns "" if it is absent.
func (d *Decoder) OptionalText(o Object, field string) string {
	if v := o.Get(field); v.Given() {
		return d.Text(v)
	}
	return ""
}

// Header checks a document's apiVersion and kind, and returns its metadata.name, which is optional.
func (d *Decoder) Header(o Object, apiVersion, kind string) string {
	d.constant(o, "apiVersion", apiVersion)
	d.constant(o, "kind", kind)
	return d.OptionalText(d.Section(o, "metadata", "name"), "name")
}

// constant checks a required field that has only one valid value.
func (d *Decoder) constant(o Object, field, want string) {
	if !o.Get(field).Given() {
		d.Required(o, field, "must be "+strconv.Quote(want))
	}
	d.Choice(o, field, want)
}

// Choice reads a field that must be one of the allowed strings. It returns "" if the field is
// absent.
func (d *Decoder) Choice(o Object, field string, allowed ...string) string {
	v := o.Get(field)
	if !v.Given() {
		return ""
	}
	if v.Kind != document.Text || !slices.Contains(allowed, v.Value) {
		d.Add(jobsim.ErrorTypeNotSupported, v.Line, v.Path, show(v.Node), "supported values: "+QuoteAll(allowed))
	}
	return v.Value
}

// Boolean reads a boolean field, or returns false if it is absent.
func (d *Decoder) Boolean(o Object, field string) bool {
	v := o.Get(field)
	if !v.Given() {
		return false
	}
	if v.Kind != document.Boolean {
		d.WrongType(v, "must be true or false")
	}
	return v.Value == "true"
}

// Integer reads a non-negative integer field with an upper limit. It returns 0 if the field is
// absent.
func (d *Decoder) Integer(o Object, field string, needed bool, largest int64) int64 {
	wanted := fmt.Sprintf("must be a whole number from 0 to %d", largest)
	v := o.Get(field)
	if !v.Given() {
		if needed {
			d.Required(o, field, wanted)
		}
		return 0
	}
	n, err := strconv.ParseInt(v.Value, 10, 64)
	if v.Kind != document.Number || err != nil || n < 0 || n > largest {
		d.Invalid(v, wanted)
		return 0
	}
	return n
}

// Required records an error for a missing field, at the line of the enclosing mapping. It does
// nothing if o is not a mapping, because that error has already been recorded.
func (d *Decoder) Required(o Object, field, detail string) {
	if o.IsMapping() {
		d.Add(jobsim.ErrorTypeRequired, o.Line, o.at(field), "", detail)
	}
}

// Forbidden records an error for a value that must not be set.
func (d *Decoder) Forbidden(v Value, detail string) {
	d.Add(jobsim.ErrorTypeForbidden, v.Line, v.Path, "", detail)
}

// Invalid records an error for an invalid value. detail describes the valid values.
func (d *Decoder) Invalid(v Value, detail string) {
	d.Add(jobsim.ErrorTypeInvalid, v.Line, v.Path, show(v.Node), detail)
}

// WrongType records an error for a value of the wrong type, such as a list in place of a string.
func (d *Decoder) WrongType(v Value, detail string) {
	shown := show(v.Node)
	if v.Path == "" { // do not quote a whole file, which may hold secrets
		shown = strconv.Quote(v.Kind.String())
	}
	d.Add(jobsim.ErrorTypeTypeInvalid, v.Line, v.Path, shown, detail)
}

// Add records a field error at a line of the document. shown is the offending value as the message
// should print it.
func (d *Decoder) Add(t jobsim.FieldErrorType, line int, path, shown, detail string) {
	path = cmp.Or(path, "<root>")
	d.errs = append(d.errs, &jobsim.FieldError{Type: t, Field: path, BadValue: shown, Detail: detail, Line: d.before + line})
}

// ScalarText returns the text of a string or a number, or "" for any other value.
func ScalarText(n *document.Node) string {
	if n.Kind == document.Text || n.Kind == document.Number {
		return n.Value
	}
	return ""
}

// show formats a value as JSON for an error message, truncated to 100 characters.
func show(n *document.Node) string {
	const longest = 100
	text := string(n.JSON())
	if n.Kind == document.Text {
		text = strconv.Quote(n.Value)
	}
	shown := []rune(text)
	if len(shown) <= longest {
		return text
	}
	return string(shown[:longest]) + "…"
}

// QuoteAll formats names as a list of quoted strings.
func QuoteAll(names []string) string {
	return strings.Join(legible.Each(names, strconv.Quote), ", ")
}
