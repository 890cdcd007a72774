package main

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

// nested returns a JSON object of the given depth.
func nested(depth int) string {
	return strings.Repeat(`{"a":`, depth) + "1" + strings.Repeat("}", depth)
}

// list returns a JSON list of n equal items.
func list(n int, item string) string { return "[" + strings.Repeat(item+",", n-1) + item + "]" }

func TestRequestLimits(t *testing.T) {
	p := serve(t)
	p.ok("POST /apis/apiextensions.k8s.io/v1/customresourcedefinitions", reportCRD)
	p.ok("POST "+reportsPath, report)
	const (
		patch     = "PATCH " + reportsPath + "/sales?fieldManager=test application/"
		tooDeep   = "the limit is 100 levels"
		tooLong   = "a patch may have 10000 operations, or items in one list, but this one has 10001"
		operation = `{"op":"add","path":"/b","value":1}`
	)
	path := strings.Repeat("/a", 99)
	deepen := func(path string) string { return `[{"op":"add","path":"` + path + `/a","value":` + nested(98) + `}]` }
	for i, test := range []struct {
		request, body string
		code          int
		want          string
	}{
		{patch + "merge-patch+json", nested(101), 400, tooDeep},
		{patch + "strategic-merge-patch+json", nested(9000), 400, tooDeep},
		{patch + "apply-patch+yaml", "a: " + nested(9000), 400, tooDeep},
		{patch + "apply-patch+yaml", "a:\n" + strings.Repeat("- ", 200) + "1", 400, tooDeep},
		{"POST " + reportsPath + " application/json", nested(9000), 400, tooDeep},
		{"PUT " + reportsPath + "/sales", "a: " + nested(9000), 400, tooDeep},
		{patch + "json-patch+json", deepen(path + "/a"), 400, tooDeep},
		{patch + "json-patch+json", list(100, `{"op":"copy","from":"/a","path":"/a/a/a"}`), 400, tooDeep},
		{patch + "json-patch+json", list(10_001, operation), 413, tooLong},
		{patch + "merge-patch+json", `{"b":` + list(10_001, "1") + "}", 413, tooLong},

		{patch + "merge-patch+json", nested(100), 200, "sales"},
		{patch + "json-patch+json", deepen(path), 200, "sales"},
		{patch + "json-patch+json", `[{"op":"add","path":"/c","value":` + nested(30) + `},{"op":"move","from":"/a","path":"/c` + path[:40] + `"}]`, 422, "the limit is 200 levels"},
		{patch + "json-patch+json", `[{"op":"remove","path":"/a"}]`, 200, "sales"},
		{patch + "json-patch+json", list(10_000, operation), 200, "sales"},
		{patch + "merge-patch+json", `{"b":"\\\"` + strings.Repeat("[,", 20_000) + `"}`, 200, "sales"},
	} {
		code, answer := p.send(t.Context(), test.request, test.body)
		assert.Equal(t, test.code, code, "%d: %.200s", i, answer)
		assert.True(t, strings.Contains(answer, test.want), "%d: %.200s", i, answer)
	}
}
