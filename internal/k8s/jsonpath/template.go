// Package jsonpath evaluates the templates of kubectl -o jsonpath on decoded JSON:
//
//	{.status.failed}
//	{range .items[*]}{.metadata.name}{"\t"}{.status.phase}{"\n"}{end}
//	{.status.conditions[?(@.type=="Complete")].status}
//
// It follows k8s.io/client-go/util/jsonpath, with missing keys allowed, as in kubectl.
package jsonpath

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
)

// Template is parsed text with JSONPath expressions in braces.
type Template struct{ parts []part }

// part is a piece of a template: literal text, an expression, or a range with its body.
type part struct {
	text   string
	path   Path // nil for literal text
	repeat []part
}

// Parse reads a template.
func Parse(text string) (*Template, error) {
	p := &parser{text: text}
	parts, err := p.parts(false)
	if err != nil {
		return nil, err
	}
	return &Template{parts}, nil
}

// Execute applies the template to a decoded JSON value, which consists of maps, slices, strings,
// json.Numbers, booleans and nil.
func (t *Template) Execute(value any) (string, error) {
	var b strings.Builder
	err := write(&b, t.parts, value)
	return b.String(), err
}

func write(b *strings.Builder, parts []part, value any) error {
	for _, p := range parts {
		if p.path == nil {
			b.WriteString(p.text)
			continue
		}
		results, err := p.path.Find(value)
		if err != nil {
			return err
		}
		for i, result := range results {
			if p.repeat != nil {
				err = write(b, p.repeat, result)
			} else {
				err = writeValue(b, i, result)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// writeValue writes the i-th value that an expression selected, after a space unless i is 0.
func writeValue(b *strings.Builder, i int, value any) error {
	if i > 0 {
		b.WriteByte(' ')
	}
	switch v := value.(type) {
	case nil:
		b.WriteString("null")
	case map[string]any, []any:
		text, err := json.Marshal(v)
		if err != nil {
			return err
		}
		b.Write(text)
	default:
		fmt.Fprint(b, v)
	}
	return nil
}

// parser holds a template and the current position in it.
type parser struct {
	text string
	at   int
}

func (p *parser) rest() string { return p.text[p.at:] }

// parts parses up to the end of the template or, if inRange is true, up to the matching {end}.
func (p *parser) parts(inRange bool) ([]part, error) {
	parts := []part{}
	for p.rest() != "" {
		text, _, found := strings.Cut(p.rest(), "{")
		if text != "" {
			parts = append(parts, part{text: text})
		}
		p.at += len(text)
		if !found {
			break
		}
		action, err := p.action()
		if err != nil {
			return nil, err
		}
		over, isRange := strings.CutPrefix(action, "range ")
		switch {
		case action == "end" && inRange:
			return parts, nil
		case action == "end":
			return nil, errors.New("not in range, nothing to end")
		case isRange:
			r := part{}
			if r.path, err = ParsePath(strings.TrimSpace(over)); err == nil {
				r.repeat, err = p.parts(true)
			}
			parts = append(parts, r)
		case strings.HasPrefix(action, `"`), strings.HasPrefix(action, "'"):
			text, err = unquote(action)
			parts = append(parts, part{text: text})
		default:
			var found Path
			found, err = ParsePath(action)
			parts = append(parts, part{path: found})
		}
		if err != nil {
			return nil, err
		}
	}
	if inRange {
		return nil, errors.New("unclosed range: {end} is missing")
	}
	return parts, nil
}

// action consumes an expression in braces and returns the text between them. A brace inside quotes
// does not end the expression.
func (p *parser) action() (string, error) {
	var quote byte
	for i := p.at + 1; i < len(p.text); i++ {
		switch c := p.text[i]; {
		case quote != 0 && c == '\\':
			i++
		case quote != 0 && c == quote:
			quote = 0
		case quote != 0:
		case c == '"' || c == '\'':
			quote = c
		case c == '}':
			action := strings.TrimSpace(p.text[p.at+1 : i])
			p.at = i + 1
			return action, nil
		}
	}
	return "", errors.New("unclosed action")
}
