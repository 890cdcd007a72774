package kubectl

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/text/legible"
)

// selector is a parsed label selector from the -l flag. An object must satisfy every requirement,
// so the zero selector matches everything.
type selector struct {
	jobsim.LabelSelector
	// comparisons holds the > and < requirements, which a LabelSelector cannot express.
	comparisons []comparison
}

// comparison is a requirement such as a>1 or a<1. It does not match a label whose value is not an
// integer.
type comparison struct {
	key string
	// order is the required result of cmp.Compare(label, bound): 1 for > and -1 for <.
	order int
	bound int64
}

func (c comparison) holds(labels map[string]string) bool {
	label, err := strconv.ParseInt(labels[c.key], 10, 64)
	return err == nil && cmp.Compare(label, c.bound) == c.order
}

// matches reports whether the labels satisfy the selector.
func (s *selector) matches(labels map[string]string) bool {
	return s.LabelSelector.Matches(labels) &&
		!slices.ContainsFunc(s.comparisons, func(c comparison) bool { return !c.holds(labels) })
}

// parseSelector parses a label selector. Its comma-separated terms have the forms a=b, a==b, a!=b,
// a in (b,c), a notin (b,c), a, !a, a>1 and a<1. Its error messages match apimachinery's
// labels.Parse.
func parseSelector(text string) (s selector, err error) {
	p := selectorParser{words: selectorWords.FindAllString(text, -1)}
	for p.peek() != "" {
		if !isLabelWord(p.peek()) && p.peek() != "!" {
			return s, found(p.peek(), ", expected: !, identifier, or 'end of string'")
		}
		if err := p.term(&s); err != nil {
			return s, fmt.Errorf("unable to parse requirement: %w", err)
		}
		switch between := p.next(); {
		case between == "":
		case between != ",":
			return s, found(between, ", expected: ',' or 'end of string'")
		case !isLabelWord(p.peek()) && p.peek() != "!":
			return s, found(p.peek(), ", expected: identifier after ','")
		}
	}
	return s, nil
}

func found(word, expected string) error { return fmt.Errorf("found '%s'%s", word, expected) }

// selectorWords matches the tokens of a label selector: operators, punctuation, keys and values.
var selectorWords = regexp.MustCompile(`==|!=|[=!(),><]|[^ \t\r\n=!(),><]+`)

// isLabelWord reports whether a selector token can be a key or a value, rather than a symbol.
func isLabelWord(word string) bool { return word != "" && !strings.Contains("=!(),><", word[:1]) }

// selectorParser consumes the tokens of a label selector from left to right. After the last token,
// it returns empty strings.
type selectorParser struct{ words []string }

func (p *selectorParser) peek() string {
	if len(p.words) == 0 {
		return ""
	}
	return p.words[0]
}

func (p *selectorParser) next() string {
	word := p.peek()
	p.words = p.words[min(1, len(p.words)):]
	return word
}

// selectorOperators maps each operator token of a label selector to its operator.
var selectorOperators = map[string]jobsim.LabelSelectorOperator{
	"in": jobsim.SelectorIn, "=": jobsim.SelectorIn, "==": jobsim.SelectorIn,
	"notin": jobsim.SelectorNotIn, "!=": jobsim.SelectorNotIn,
	">": "Gt", "<": "Lt",
}

// term parses one requirement and adds it to s.
func (p *selectorParser) term(s *selector) error {
	r := jobsim.LabelSelectorRequirement{Operator: jobsim.SelectorExists}
	if p.peek() == "!" {
		p.next()
		r.Operator = jobsim.SelectorDoesNotExist
	}
	if r.Key = p.next(); !isLabelWord(r.Key) {
		return found(r.Key, ", expected: identifier")
	}
	if wrongs := field.IsQualifiedName(r.Key); len(wrongs) > 0 { // kubectl prints "<nil>" because a selector has no field path
		return fmt.Errorf("<nil>: Invalid value: %q: %s", r.Key, strings.Join(wrongs, "; "))
	}
	if r.Operator == jobsim.SelectorDoesNotExist || p.peek() == "" || p.peek() == "," {
		s.MatchExpressions = append(s.MatchExpressions, r)
		return nil
	}
	word := p.next()
	r.Operator = selectorOperators[word]
	var err error
	switch word {
	case "in", "notin":
		r.Values, err = p.values()
	case "=", "==", "!=", ">", "<":
		r.Values, err = p.value()
	default:
		err = found(word, ", expected: in, notin, =, ==, !=, gt, lt")
	}
	if err == nil {
		err = checkLabelValues(&r)
	}
	if err != nil {
		return err
	}
	if order := map[string]int{">": 1, "<": -1}[word]; order != 0 {
		bound, err := strconv.ParseInt(r.Values[0], 10, 64)
		s.comparisons = append(s.comparisons, comparison{r.Key, order, bound})
		return err
	}
	s.MatchExpressions = append(s.MatchExpressions, r)
	return nil
}

// value parses the single value after an operator such as = or !=. A missing value counts as the
// empty string.
func (p *selectorParser) value() ([]string, error) {
	if p.peek() == "" || p.peek() == "," {
		return []string{""}, nil
	}
	value := p.next()
	if !isLabelWord(value) {
		return nil, found(value, ", expected: identifier")
	}
	return []string{value}, nil
}

// values parses a set such as "(a,b)". A missing element, as in "(a,,b)" or "()", counts as the
// empty string.
func (p *selectorParser) values() ([]string, error) {
	if word := p.next(); word != "(" {
		return nil, found(word, " expected: '('")
	}
	expected := ", expected: ',', ')' or identifier"
	for values := []string{}; ; expected = ", expected: ',', or identifier" {
		value := ""
		if isLabelWord(p.peek()) {
			value, expected = p.next(), ", expected: ',' or ')'"
		}
		values = append(values, value)
		switch word := p.next(); word {
		case ",":
		case ")":
			slices.Sort(values)
			return slices.Compact(values), nil
		default:
			return nil, found(word, expected)
		}
	}
}

// checkLabelValues rejects invalid label values, and values of > and < that are not integers.
func checkLabelValues(r *jobsim.LabelSelectorRequirement) error {
	var wrongs []string
	for i, value := range r.Values {
		if _, err := strconv.ParseInt(value, 10, 64); err != nil && (r.Operator == "Gt" || r.Operator == "Lt") {
			wrongs = append(wrongs, fmt.Sprintf("values[%d]: Invalid value: %q: for 'Gt', 'Lt' operators, the value must be an integer", i, value))
		}
	}
	for i, value := range r.Values {
		if rules := field.IsLabelValue(value); len(rules) > 0 {
			wrongs = append(wrongs, fmt.Sprintf("values[%d][%s]: Invalid value: %q: %s", i, r.Key, value, strings.Join(rules, "; ")))
		}
	}
	if len(wrongs) == 0 {
		return nil
	}
	return errors.New(legible.Aggregate(wrongs))
}
