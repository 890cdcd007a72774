package jobsim

import (
	"slices"
	"strings"
)

// LabelSelector selects objects by their labels. An object must meet all of its
// requirements. An empty selector matches every object and a nil selector
// matches none, as in metav1.LabelSelectorAsSelector.
type LabelSelector struct {
	// MatchLabels lists labels that the object must have, with these values.
	// MatchExpressions lists further requirements that it must meet.
	MatchLabels      map[string]string          `json:"matchLabels,omitempty"`
	MatchExpressions []LabelSelectorRequirement `json:"matchExpressions,omitempty"`
}

// LabelSelectorRequirement is a requirement on one label, such as "tier in
// (a,b)".
type LabelSelectorRequirement struct {
	// Key is the label's name, and Operator compares the label with Values.
	// Values must be non-empty for In and NotIn, and empty for the other
	// operators.
	Key      string                `json:"key"`
	Operator LabelSelectorOperator `json:"operator"`
	Values   []string              `json:"values,omitempty"`
}

// LabelSelectorOperator specifies how a [LabelSelectorRequirement] tests a
// label.
type LabelSelectorOperator string

// The operators of a LabelSelectorRequirement.
const (
	// SelectorIn matches if the label has one of the requirement's Values.
	SelectorIn LabelSelectorOperator = "In"
	// SelectorNotIn matches if the label is missing or has none of the
	// requirement's Values.
	SelectorNotIn LabelSelectorOperator = "NotIn"
	// SelectorExists matches if the label is present, with any value.
	SelectorExists LabelSelectorOperator = "Exists"
	// SelectorDoesNotExist matches if the label is missing.
	SelectorDoesNotExist LabelSelectorOperator = "DoesNotExist"
)

// Matches reports whether the labels satisfy the selector. A requirement with
// an unknown operator never matches.
func (s *LabelSelector) Matches(labels map[string]string) bool {
	if s == nil {
		return false
	}
	for k, want := range s.MatchLabels {
		if got, ok := labels[k]; !ok || got != want {
			return false
		}
	}
	for i := range s.MatchExpressions {
		if !s.MatchExpressions[i].matches(labels) {
			return false
		}
	}
	return true
}

func (r *LabelSelectorRequirement) matches(labels map[string]string) bool {
	value, ok := labels[r.Key]
	switch r.Operator {
	case SelectorIn:
		return ok && slices.Contains(r.Values, value)
	case SelectorNotIn:
		return !ok || !slices.Contains(r.Values, value)
	case SelectorExists:
		return ok
	case SelectorDoesNotExist:
		return !ok
	}
	return false
}

// String formats the selector as kubectl does, sorted by key: "app=web,tier in
// (a,b)". It returns "<none>" for a nil or empty selector (upstream:
// metav1.FormatLabelSelector).
func (s *LabelSelector) String() string {
	if s == nil || len(s.MatchLabels)+len(s.MatchExpressions) == 0 {
		return "<none>"
	}
	if len(s.MatchLabels) == 1 && len(s.MatchExpressions) == 0 { // fast path: most Jobs select on a single label
		for k, v := range s.MatchLabels {
			return k + "=" + v
		}
	}
	type term struct{ key, text string }
	terms := make([]term, 0, len(s.MatchLabels)+len(s.MatchExpressions))
	for k, v := range s.MatchLabels {
		terms = append(terms, term{k, k + "=" + v})
	}
	for i := range s.MatchExpressions {
		r := &s.MatchExpressions[i]
		terms = append(terms, term{r.Key, r.text()})
	}
	slices.SortStableFunc(terms, func(a, b term) int { return strings.Compare(a.key, b.key) })
	texts := make([]string, len(terms))
	for i, t := range terms {
		texts[i] = t.text
	}
	return strings.Join(texts, ",")
}

func (r *LabelSelectorRequirement) text() string {
	values := slices.Sorted(slices.Values(r.Values))
	switch r.Operator {
	case SelectorIn:
		return r.Key + " in (" + strings.Join(values, ",") + ")"
	case SelectorNotIn:
		return r.Key + " notin (" + strings.Join(values, ",") + ")"
	case SelectorExists:
		return r.Key
	}
	return "!" + r.Key
}
