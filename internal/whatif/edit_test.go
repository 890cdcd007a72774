package whatif

import (
	"testing"

	"github.com/stretchr/testify/assert"
	kyaml "sigs.k8s.io/yaml"
)

func TestApplyChangesOnlyTheField(t *testing.T) {
	for _, c := range []struct{ before, after string }{
		{"kind: Job\nspec:\n    # why\n    a: 1\n", "kind: Job\nspec:\n    backoffLimit: 2\n    # why\n    a: 1\n"},
		{"kind: Job\nspec:\n  backoffLimit: 10 # why\n", "kind: Job\nspec:\n  backoffLimit: 2 # why\n"},
		{"kind: Job\r\nspec:\r\n  a: 1", "kind: Job\r\nspec:\r\n  backoffLimit: 2\r\n  a: 1"},
		{"kind: Job\nspec: {a: é, backoffLimit: 0}\n", "kind: Job\nspec: {a: é, backoffLimit: 2}\n"},
		{"kind: Pod\n---\nkind: Job\nspec: {a: 1}\n", "kind: Pod\n---\nkind: Job\nspec: {backoffLimit: 2, a: 1}\n"},
		{`{"items": [{"kind": "Job", "spec": {` + "\n  \"a\": 1}}]}", `{"items": [{"kind": "Job", "spec": {` + "\n  \"backoffLimit\": 2,\n  \"a\": 1}}]}"},
		{"\ufeff{kind: Job, spec: {backoffLimit: 0}}", "\ufeff{kind: Job, spec: {backoffLimit: 2}}"},
		// kubectl lets a merge key override the fields above it.
		{"kind: Job\nx: &x {backoffLimit: 0}\nspec:\n  <<: *x\n", "kind: Job\nx: &x {backoffLimit: 0}\nspec:\n  <<: *x\n  backoffLimit: 2\n"},
		{"kind: Job\nspec:\n  <<: [{<<: {backoffLimit: 0}}]\n", "kind: Job\nspec:\n  <<: [{<<: {backoffLimit: 0}}]\n  backoffLimit: 2\n"},
		{"kind: Job\nspec:\n  <<: {a: 1}\n", "kind: Job\nspec:\n  backoffLimit: 2\n  <<: {a: 1}\n"},
		// These cannot be edited safely.
		{"kind: Job\nspec: {<<: {backoffLimit: 0}}\n", ""},
		{"kind: Job\nspec:\n  backoffLimit: 1\n  <<: {backoffLimit: 0}\n", ""},
		{"kind: Job\nspec:\n  backoffLimit: ${LIMIT}\n", ""},
		{"kind: Job\nspec:\n  backoffLimit: &n 0\n  a: *n\n", ""},
		{"items:\n- kind: Job\n  spec: &s\n    a: 1\n- kind: Job\n  spec: *s\n", ""},
	} {
		m := Manifest{[]byte(c.before)}
		position, err := m.Position("Job", 1)
		assert.NoError(t, err, c.before)
		m, err = m.Apply(position, newProposal(candidate{path: "spec.backoffLimit", value: int64(2)}))
		if c.after == "" {
			assert.Error(t, err, c.before)
		} else {
			assert.Equal(t, c.after, string(m.Text), err)
		}
	}
}

func TestKubectlReadsAFieldThatReplacesAMergedOne(t *testing.T) {
	m, err := Manifest{[]byte("spec:\n  <<: {backoffLimit: 0}\n")}.Apply(0, newProposal(candidate{path: "spec.backoffLimit", value: int64(2)}))
	assert.NoError(t, err)
	read, err := kyaml.YAMLToJSON(m.Text) // kubectl uses this function
	assert.NoError(t, err)
	assert.JSONEq(t, `{"spec": {"backoffLimit": 2}}`, string(read))
}

func TestPosition(t *testing.T) {
	for _, c := range []struct {
		name, text string
		line       int
		want       int
		err        string
	}{
		{name: "the first of two Jobs", text: "kind: Job\n---\nkind: Job\n", line: 1, want: 0},
		{name: "the second of two Jobs", text: "kind: Job\n---\nkind: Job\n", line: 3, want: 1},
		{name: "after documents without a kind", text: "a: 1\n---\n[kind, Job]\n---\nkind: Job\n", line: 1, want: 2},
		{name: "an item of a list", text: "kind: Pod\n---\nitems:\n- kind: Pod\n- kind: Job\n", line: 5, want: 2},
		{name: "no such object", text: "kind: Job\n", line: 2, err: errNotEditable.Error()},
		{name: "two on one line", text: "items: [{kind: Job}, {kind: Job}]\n", line: 1, err: "several objects share one line"},
		{name: "UTF-16", text: "\xff\xfek\x00", line: 1, err: "the file is not in UTF-8"},
		{name: "a broken later document", text: "kind: Job\n---\n{", line: 1, err: "the file as a whole is not valid YAML"},
	} {
		t.Run(c.name, func(t *testing.T) {
			position, err := Manifest{Text: []byte(c.text)}.Position("Job", c.line)
			if c.err != "" {
				assert.EqualError(t, err, c.err)
				return
			}
			assert.NoError(t, err)
			assert.Equal(t, c.want, position)
		})
	}
}

func TestApplyKeepsTheStyleOfTheFile(t *testing.T) {
	change := candidate{path: "spec.policy", value: "Forbid"}
	for _, c := range []struct {
		name, before string
		change       candidate
		after        string
	}{
		{"a value in double quotes", "spec:\n  policy: \"Allow\" # why\n", change, "spec:\n  policy: Forbid # why\n"},
		{"a value in single quotes", "spec: {policy: 'Allow', a: 1}\n", change, "spec: {policy: Forbid, a: 1}\n"},
		{"an empty string", "spec:\n  policy: ''\n", change, "spec:\n  policy: Forbid\n"},
		{"no value", "spec:\n  policy:\n  a: 1\n", change, "spec:\n  policy: Forbid\n  a: 1\n"},
		{"no final line end", "spec:\n  policy: Allow", change, "spec:\n  policy: Forbid"},
		{"a quoted key outside JSON", "spec:\n  \"a\": 1\n", change, "spec:\n  policy: Forbid\n  \"a\": 1\n"},
		{"a new string in JSON", `{"spec": {"a": 1}}`, change, `{"spec": {"policy": "Forbid", "a": 1}}`},
		{"an old string in JSON", `{"spec": {"policy": "Allow"}}`, change, `{"spec": {"policy": "Forbid"}}`},
		{"a mapping in JSON", `{"spec": {"a": 1}}`, candidate{path: "spec.policy", value: "{rules: [x]}"}, `{"spec": {"policy": {"rules":["x"]}, "a": 1}}`},
		{"JSON with CRLF", "{\"spec\": {\r\n\t\"a\": 1}}", change, "{\"spec\": {\r\n\t\"policy\": \"Forbid\",\r\n\t\"a\": 1}}"},
		{"a nested field", "spec:\n  job:\n    a: 1\n", candidate{path: "spec.job.limit", value: int64(2)}, "spec:\n  job:\n    limit: 2\n    a: 1\n"},
		{"the last of two equal keys", "spec:\n  policy: a\n  policy: b\n", change, "spec:\n  policy: a\n  policy: Forbid\n"},
		{"a later mapping with that field", "spec:\n  policy: a\n  other: {policy: b}\n", change, "spec:\n  policy: Forbid\n  other: {policy: b}\n"},
		{"a byte-order mark", "\ufeffspec:\n  a: 1\n", change, "\ufeffspec:\n  policy: Forbid\n  a: 1\n"},
		{"a later document", "spec:\n  a: 1\n---\nspec:\n  a: 1\n", change, "spec:\n  policy: Forbid\n  a: 1\n---\nspec:\n  a: 1\n"},
	} {
		t.Run(c.name, func(t *testing.T) {
			m, err := Manifest{Text: []byte(c.before)}.Apply(0, newProposal(c.change))
			assert.NoError(t, err)
			assert.Equal(t, c.after, string(m.Text))
		})
	}
}

func TestApplyRefusesAndKeepsTheText(t *testing.T) {
	for _, c := range []struct{ name, text string }{
		{"invalid YAML", "{"},
		{"no parent", "kind: Job\n"},
		{"an empty parent", "spec: {}\n"},
		{"a parent that is a list", "spec:\n- a\n"},
		{"a parent that is an alias", "x: &x {a: 1}\nspec: *x\n"},
		{"a value that is an alias", "x: &x 1\nspec:\n  limit: *x\n"},
		{"a value that is a template", "spec:\n  limit: '{{ .Values.limit }}'\n"},
		{"a value on two lines", "spec:\n  limit: 'one\n    two'\n"},
		{"an anchor that is used in a list", "spec: &s\n  a: 1\nlist: [*s]\n"},
		{"an anchor whose value changes elsewhere", "spec: &s\n  limit: 1\nother: *s\n"},
		{"a later merge key overrides the parent", "spec:\n  a: 1\n<<: {spec: {limit: 0}}\n"},
		{"line ends that are only CR", "kind: Job\rspec:\r  a: 1\r"},
	} {
		t.Run(c.name, func(t *testing.T) {
			m, err := Manifest{Text: []byte(c.text)}.Apply(0, newProposal(candidate{path: "spec.limit", value: int64(2)}))
			assert.Error(t, err)
			assert.Equal(t, c.text, string(m.Text))
		})
	}
}

func TestAnEditMustChangeExactlyOneField(t *testing.T) {
	objects, err := objectsIn([]byte("a: {b: 1, c: [x]}\n---\nd: 1\n"))
	assert.NoError(t, err)
	for _, c := range []struct {
		name, edited, value string
		want                bool
	}{
		{"another layout", "a:\n  c:\n  - x\n  b: 2\n---\n{d: 1}\n", "2", true},
		{"the field is gone", "a: {c: [x]}\n---\nd: 1\n", "2", false},
		{"a string instead of a number", "a: {b: '2', c: [x]}\n---\nd: 1\n", "2", false},
		{"another list", "a: {b: 2, c: [y]}\n---\nd: 1\n", "2", false},
		{"another document changes", "a: {b: 2, c: [x]}\n---\nd: 2\n", "2", false},
		{"one more document", "a: {b: 2, c: [x]}\n---\nd: 1\n---\ne: 1\n", "2", false},
		{"an invalid value", "a: {b: 2, c: [x]}\n---\nd: 1\n", "{", false},
	} {
		t.Run(c.name, func(t *testing.T) {
			assert.Equal(t, c.want, differsOnlyIn(objects, []byte(c.edited), 0, []string{"a", "b"}, c.value))
		})
	}
}
