package pod

import "github.com/jobsim/jobsim/internal/k8s/field"

const notPositive = "must be greater than zero"

// names is a set of strings that must be unique.
type names map[string]bool

// add adds name to the set and reports whether it was there already.
func (n names) add(name string) (duplicate bool) {
	duplicate, n[name] = n[name], true
	return duplicate
}

// require adds an error if value is empty, and reports whether it is set.
func require(errs *field.Errors, p field.Path, value string) bool {
	if value == "" {
		errs.Required(p, "")
	}
	return value != ""
}

// requireFormat checks that value is set and has a format such as [field.IsDNS1123Label].
func requireFormat(errs *field.Errors, p field.Path, value string, format func(string) []string) {
	require(errs, p, value)
	optionalFormat(errs, p, value, format)
}

// optionalFormat checks the format of value, unless it is empty.
func optionalFormat(errs *field.Errors, p field.Path, value string, format func(string) []string) {
	if value != "" {
		errs.InvalidEach(p, value, format(value))
	}
}

// enum is the value of an enumerated API field. It is a named type because validation errors quote
// named types differently from plain strings.
type enum string

// optionalEnum checks that *value is one of values, unless value is nil.
func optionalEnum(errs *field.Errors, p field.Path, value *string, values ...enum) {
	if value != nil {
		supported(errs, p, enum(*value), values)
	}
}

// count returns how many of the conditions hold.
func count(conditions ...bool) (n int) {
	for _, holds := range conditions {
		if holds {
			n++
		}
	}
	return n
}
