package jsonpath

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Path is a parsed JSONPath expression.
type Path []step

// step is one element of a JSONPath. It maps the values selected so far to the next selection.
type step func(values []any) ([]any, error)

// each returns a path step that calls from on every selected value and concatenates the results.
func each(from func(value any) ([]any, error)) step {
	return func(values []any) (all []any, err error) {
		for _, value := range values {
			found, err := from(value)
			if err != nil {
				return nil, err
			}
			all = append(all, found...)
		}
		return all, nil
	}
}

// Find returns the values that the path selects in value.
func (p Path) Find(value any) ([]any, error) { return p.follow([]any{value}) }

func (p Path) follow(values []any) ([]any, error) {
	for _, step := range p {
		var err error
		if values, err = step(values); err != nil {
			return nil, err
		}
	}
	return values, nil
}

// ParsePath parses any sequence of .a.b, ..a, ['a'], [0], [1:3], [*], [0,2] and [?(@.a=="b")].
func ParsePath(text string) (Path, error) {
	p := Path{}
	for rest := text; rest != ""; {
		var s step
		var err error
		switch {
		case rest[0] == '$' || rest[0] == '@':
			rest = rest[1:]
			continue
		case strings.HasPrefix(rest, ".."):
			s = each(withInner)
			if rest = rest[1:]; strings.HasPrefix(rest, ".[") {
				rest = rest[1:]
			}
		case rest[0] == '.':
			name := fieldName.FindString(rest[1:])
			rest = rest[1+len(name):]
			s = field(strings.ReplaceAll(name, `\`, ""))
			if name == "*" {
				s = each(inner)
			}
		case rest[0] == '[':
			inside, behind, found := cutBracket(rest)
			if !found {
				return nil, fmt.Errorf("unterminated array")
			}
			rest = behind
			s, err = bracket(inside)
		default:
			err = fmt.Errorf("unrecognized character in action: %#U", []rune(rest)[0])
		}
		if err != nil {
			return nil, err
		}
		p = append(p, s)
	}
	return p, nil
}

// fieldName matches a field name, in which a literal dot is escaped with a backslash.
var fieldName = regexp.MustCompile(`^(?:\\.|[^\\.,\[\]$@{}\s])*`)

// cutBracket splits a leading "[inside]" from text. It ignores brackets within quotes.
func cutBracket(text string) (inside, behind string, found bool) {
	var quote byte
	for i := 1; i < len(text); i++ {
		switch c := text[i]; {
		case quote != 0:
			if c == quote && text[i-1] != '\\' {
				quote = 0
			}
		case c == '"' || c == '\'':
			quote = c
		case c == ']':
			return text[1:i], text[i+1:], true
		}
	}
	return "", "", false
}

// bracket parses the contents of a pair of brackets: a filter, union, quoted name or slice.
func bracket(text string) (step, error) {
	if condition, ok := strings.CutPrefix(text, "?("); ok {
		return filter(strings.TrimSuffix(condition, ")"))
	}
	if parts := strings.Split(text, ","); len(parts) > 1 {
		return union(parts)
	}
	if name, ok := strings.CutPrefix(text, "'"); ok && strings.HasSuffix(name, "'") {
		path, err := ParsePath("." + strings.TrimSuffix(name, "'")) // a dot separates fields even within quotes
		return path.follow, err
	}
	if text == "*" {
		text = ":"
	}
	return slice(text)
}

func union(parts []string) (step, error) {
	var steps []step
	for _, part := range parts {
		s, err := bracket(strings.TrimSpace(part))
		if err != nil {
			return nil, err
		}
		steps = append(steps, s)
	}
	return func(values []any) (all []any, err error) {
		for _, s := range steps {
			found, err := s(values)
			if err != nil {
				return nil, err
			}
			all = append(all, found...)
		}
		return all, nil
	}, nil
}

func field(name string) step {
	return each(func(value any) ([]any, error) {
		fields, _ := value.(map[string]any)
		if found, ok := fields[name]; ok {
			return []any{found}, nil
		}
		return nil, nil
	})
}

// inner implements ".*". It returns the items of a list, or the values of a map sorted by key.
func inner(value any) ([]any, error) {
	switch v := value.(type) {
	case []any:
		return v, nil
	case map[string]any:
		var values []any
		for _, name := range slices.Sorted(maps.Keys(v)) {
			values = append(values, v[name])
		}
		return values, nil
	}
	return nil, nil
}

// withInner implements recursive descent (".."). It returns every non-empty map or list at or below
// value.
func withInner(value any) ([]any, error) {
	values, err := inner(value)
	if err != nil || len(values) == 0 {
		return nil, err
	}
	below, err := each(withInner)(values)
	return append([]any{value}, below...), err
}

var sliceText = regexp.MustCompile(`^(-?\d*)(:-?\d*)?(:-?\d*)?$`)

// slice parses [n], [from:to] and [from:to:step]. A negative index counts from the end. Indexes are
// 64-bit, so that a template behaves the same on every platform.
func slice(text string) (step, error) {
	match := sliceText.FindStringSubmatch(text)
	if match == nil || text == "" {
		return nil, fmt.Errorf("invalid array index %s", text)
	}
	for _, part := range match[1:] {
		if _, err := strconv.ParseInt(strings.TrimPrefix(part, ":"), 10, 64); errors.Is(err, strconv.ErrRange) {
			return nil, fmt.Errorf("array index %s is not a number", strings.TrimPrefix(part, ":"))
		}
	}
	number := func(text string, unset int64) int64 {
		if n, err := strconv.ParseInt(strings.TrimPrefix(text, ":"), 10, 64); err == nil {
			return n
		}
		return unset
	}
	return each(func(value any) ([]any, error) {
		if value == nil {
			return nil, nil
		}
		list, ok := value.([]any)
		if !ok {
			return nil, fmt.Errorf("%T is not array or slice", value)
		}
		length := int64(len(list))
		from := number(match[1], 0)
		to := number(match[2], length)
		every := number(match[3], 1)
		if from < 0 {
			from += length
		}
		if match[2] == "" {
			to = from + 1
		} else if to < 0 {
			to += length
		}
		switch {
		case from == to:
			return nil, nil
		case from < 0 || from >= length:
			return nil, fmt.Errorf("array index out of bounds: index %d, length %d", from, length)
		case to < 0 || to > length:
			return nil, fmt.Errorf("array index out of bounds: index %d, length %d", to-1, length)
		case from > to:
			return nil, fmt.Errorf("starting index %d is greater than ending index %d", from, to)
		case every <= 0:
			return nil, fmt.Errorf("step must be > 0")
		}
		every = min(every, length) // so that i does not overflow
		var found []any
		for i := from; i < to; i += every {
			found = append(found, list[i])
		}
		return found, nil
	}), nil
}
