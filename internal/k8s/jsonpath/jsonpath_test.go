package jsonpath

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestExecute shows what each form of JSONPath template means. The tests in internal/conformance/kubectl compare this
// package with Kubernetes' implementation on random objects.
func TestExecute(t *testing.T) {
	decoder := json.NewDecoder(strings.NewReader(`{"a": {"b.c": 1, "d": [10, 20, 30]}, "on": true,
		"list": [{"name": "x", "n": 1}, {"name": "y", "n": 2, "more": {}}]}`))
	decoder.UseNumber()
	var value any
	require.NoError(t, decoder.Decode(&value))
	for template, want := range map[string]string{
		`plain`:                           "plain",
		`{.a.d}`:                          "[10,20,30]",
		`{.a.b\.c}{['a'].d[0]}`:           "110",
		`{.a.d[-1]} {.a.d[1:]}`:           "30 20 30",
		`{.a.d[0,2]}{.a.d[::2]}`:          "10 3010 30",
		`{.nothing.at.all}`:               "",
		`{.a.d[1:3:9223372036854775807]}`: "20", // adding the step to the index would overflow an int
		`{.list[*].name}`:                 "x y",
		`{..name}`:                        "x y",
		`{.a.*}`:                          "1 [10,20,30]",
		`{.list[?(@.n>=2)].name}`:         "y",
		`{.list[?(@.more)].name}`:         "y",
		`{.list[?(@.name=="x")]}`:         `{"n":1,"name":"x"}`,
		`{range .list[*]}{.name}{"\t"}{.n}{'}'}{"\n"}{end}.`: "x\t1}\ny\t2}\n.",
	} {
		parsed, err := Parse(template)
		require.NoError(t, err, template)
		got, err := parsed.Execute(value)
		require.NoError(t, err, template)
		assert.Equal(t, want, got, template)
	}
	for template, want := range map[string]string{
		`{.a`: "unclosed action", `{end}`: "not in range, nothing to end", `{range .a}`: "unclosed range: {end} is missing",
		`{#}`: "unrecognized character in action: U+0023 '#'", `{.a[x]}`: "invalid array index x", `{.a[`: "unclosed action",
		`{.a[99999999999999999999]}`: "array index 99999999999999999999 is not a number",
		`{.a[?(@.b=<1)]}`:            "unrecognized filter operator =<", `{"a}`: "unclosed action",
	} {
		_, err := Parse(template)
		assert.EqualError(t, err, want, template)
	}
	for template, want := range map[string]string{
		`{.a.d[5]}`: "array index out of bounds: index 5, length 3", `{.a.d[2:1]}`: "starting index 2 is greater than ending index 1",
		`{.on[0]}`: "bool is not array or slice", `{.list[?(@.name==1)]}`: "incompatible types for comparison",
	} {
		parsed, err := Parse(template)
		require.NoError(t, err, template)
		_, err = parsed.Execute(value)
		assert.EqualError(t, err, want, template)
	}
}

// FuzzParse checks that no template makes Parse or Execute panic.
func FuzzParse(f *testing.F) {
	f.Add(`{range .items[*]}{.a['b'][0:2]}{"\n"}{end}{..x[?(@.a=="b")]}`)
	value := map[string]any{"items": []any{map[string]any{"a": "b"}, nil, "x", json.Number("1")}, "a": map[string]any{"b": []any{}}}
	f.Fuzz(func(t *testing.T, text string) {
		if template, err := Parse(text); err == nil {
			_, _ = template.Execute(value)
		}
	})
}
