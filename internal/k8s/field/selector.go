package field

import (
	"reflect"
	"slices"

	"github.com/jobsim/jobsim"
)

// LabelSelector checks a selector. If allowInvalidValues is set, expression values need not be
// valid label values, so that objects created before that rule can still be updated.
func (e *Errors) LabelSelector(p Path, s *jobsim.LabelSelector, allowInvalidValues bool) {
	if s == nil {
		return
	}
	e.Labels(p.Child("matchLabels"), s.MatchLabels)
	for i := range s.MatchExpressions {
		e.requirement(p.Child("matchExpressions").Index(i), &s.MatchExpressions[i], allowInvalidValues)
	}
}

func (e *Errors) requirement(p Path, r *jobsim.LabelSelectorRequirement, allowInvalidValues bool) {
	values := p.Child("values")
	switch r.Operator {
	case jobsim.SelectorIn, jobsim.SelectorNotIn:
		if len(r.Values) == 0 {
			e.Required(values, "must be specified when `operator` is 'In' or 'NotIn'")
		}
	case jobsim.SelectorExists, jobsim.SelectorDoesNotExist:
		if len(r.Values) > 0 {
			e.Forbidden(values, "may not be specified when `operator` is 'Exists' or 'DoesNotExist'")
		}
	default:
		e.Invalid(p.Child("operator"), r.Operator, "not a valid selector operator")
	}
	e.InvalidEach(p.Child("key"), r.Key, IsQualifiedName(r.Key))
	if allowInvalidValues {
		return
	}
	for i, v := range r.Values {
		e.InvalidEach(values.Index(i), v, IsLabelValue(v))
	}
}

// SelectorParses reports whether metav1.LabelSelectorAsSelector accepts the selector. Upstream
// matches a selector against labels only if it parses.
func SelectorParses(s *jobsim.LabelSelector) bool {
	var e Errors
	e.LabelSelector("", s, false)
	return len(e.list) == 0
}

// HasInvalidValue reports whether an expression of the selector has a value
// that no label could have.
func HasInvalidValue(s *jobsim.LabelSelector) bool {
	isInvalid := func(value string) bool { return len(IsLabelValue(value)) > 0 }
	hasInvalid := func(r jobsim.LabelSelectorRequirement) bool { return slices.ContainsFunc(r.Values, isInvalid) }
	return s != nil && slices.ContainsFunc(s.MatchExpressions, hasInvalid)
}

// HasInvalidSelector reports whether a label selector anywhere in v, such as in the
// affinity of a pod, is one that [SelectorParses] refuses.
func HasInvalidSelector(v any) bool { return hasInvalidSelector(reflect.ValueOf(v)) }

func hasInvalidSelector(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.Pointer:
		if s, ok := v.Interface().(*jobsim.LabelSelector); ok {
			return !SelectorParses(s)
		}
		return !v.IsNil() && hasInvalidSelector(v.Elem())
	case reflect.Slice:
		for i := range v.Len() {
			if hasInvalidSelector(v.Index(i)) {
				return true
			}
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if hasInvalidSelector(v.Field(i)) {
				return true
			}
		}
	}
	return false
}
