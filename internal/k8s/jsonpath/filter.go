package jsonpath

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// comparison matches a condition with an operator, such as @.type=="Complete".
var comparison = regexp.MustCompile(`^([^!<>=]+)([!<>=]+)(.+?)$`)

// filter parses [?(CONDITION)], which selects the list items that satisfy the condition. A
// condition without an operator tests whether its path exists.
func filter(condition string) (step, error) {
	holds, err := parseCondition(condition)
	if err != nil {
		return nil, err
	}
	return each(func(value any) ([]any, error) {
		list, ok := value.([]any)
		if !ok {
			return nil, fmt.Errorf("%v is not array or slice and cannot be filtered", value)
		}
		var found []any
		for _, item := range list {
			is, err := holds(item)
			if err != nil {
				return nil, err
			}
			if is {
				found = append(found, item)
			}
		}
		return found, nil
	}), nil
}

func parseCondition(text string) (func(item any) (bool, error), error) {
	match := comparison.FindStringSubmatch(text)
	if match == nil {
		exists, err := ParsePath(text)
		return func(item any) (bool, error) {
			found, err := exists.Find(item)
			return err == nil && len(found) > 0, nil
		}, err
	}
	left, err := operand(match[1])
	if err != nil {
		return nil, err
	}
	right, err := operand(match[3])
	if err != nil {
		return nil, err
	}
	compare, ok := operators[match[2]]
	if !ok {
		return nil, fmt.Errorf("unrecognized filter operator %s", match[2])
	}
	return func(item any) (bool, error) {
		a, err := left.Find(item)
		if err != nil || len(a) == 0 {
			return false, err
		}
		b, err := right.Find(item)
		if err != nil || len(b) == 0 {
			return false, err
		}
		if len(a) > 1 || len(b) > 1 {
			return false, errors.New("can only compare one element at a time")
		}
		order, err := order(a[0], b[0])
		return compare(order), err
	}, nil
}

var operators = map[string]func(order int) bool{
	"==": func(order int) bool { return order == 0 },
	"!=": func(order int) bool { return order != 0 },
	"<":  func(order int) bool { return order < 0 },
	"<=": func(order int) bool { return order <= 0 },
	">":  func(order int) bool { return order > 0 },
	">=": func(order int) bool { return order >= 0 },
}

// operand parses one side of a comparison. A quoted string, number or boolean becomes a Path that
// yields that constant.
func operand(text string) (Path, error) {
	text = strings.TrimSpace(text)
	constant := func(value any) Path { return Path{func([]any) ([]any, error) { return []any{value}, nil }} }
	switch {
	case text != "" && strings.ContainsRune(`"'`, rune(text[0])):
		word, err := unquote(text)
		return constant(word), err
	case text == "true", text == "false":
		return constant(text == "true"), nil
	}
	if _, err := strconv.ParseFloat(text, 64); err == nil {
		return constant(json.Number(text)), nil
	}
	return ParsePath(text)
}

// order compares two JSON scalars, like cmp.Compare. It returns an error if their types differ.
func order(a, b any) (int, error) {
	switch a := a.(type) {
	case string:
		if b, ok := b.(string); ok {
			return cmp.Compare(a, b), nil
		}
	case bool:
		if b, ok := b.(bool); ok && a == b {
			return 0, nil
		} else if ok {
			return 1, nil
		}
	case json.Number:
		if b, ok := b.(json.Number); ok {
			x, _ := a.Float64()
			y, _ := b.Float64()
			return cmp.Compare(x, y), nil
		}
	}
	return 0, errors.New("incompatible types for comparison")
}

// unquote returns the value of a Go string literal in double or single quotes.
func unquote(text string) (string, error) {
	if len(text) < 2 || text[0] != text[len(text)-1] {
		return "", fmt.Errorf("unterminated quoted string")
	}
	quote, rest := text[0], text[1:len(text)-1]
	var b strings.Builder
	for rest != "" {
		r, _, behind, err := strconv.UnquoteChar(rest, quote)
		if err != nil {
			return "", fmt.Errorf("unquote string %s error %w", text, err)
		}
		b.WriteRune(r)
		rest = behind
	}
	return b.String(), nil
}
