package manifest_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim/manifest"
)

// jobWithLine returns a Job whose container has the given line, which is line 11.
func jobWithLine(line string) string {
	return `apiVersion: batch/v1
kind: Job
metadata: {name: hello}
spec:
  template:
    spec:
      restartPolicy: Never
      containers:
      - name: main
        image: busybox
        ` + line + "\n"
}

// jobInOneLine is a Job with its arguments left open.
const jobInOneLine = "{apiVersion: batch/v1, kind: Job, metadata: {name: a}, spec: {template: {spec: {containers: [{name: main, args: [%s]}]}}}}"

func TestCurlyQuotesGetOneWarning(t *testing.T) {
	plain := jobWithLine("")
	for name, c := range map[string]struct {
		input string
		want  []int // the lines of the warnings
	}{
		"a script that succeeds":   {jobWithLine(`command: ["sh", "-c", “sleep 10; echo done”]`), []int{11}},
		"a script that goes on":    {jobWithLine(`command: ["sh", "-c", “echo hello; sleep 10”]`), []int{11}},
		"an argument":              {jobWithLine(`command: ["sleep", “30”]`), []int{11}},
		"another language":         {jobWithLine(`command: ["python", "-c", “print(1)”]`), []int{11}},
		"a comma ends the value":   {jobWithLine(`command: ["python", "-c", “print(1, 2)”]`), []int{11}},
		"an apostrophe inside":     {jobWithLine(`args: [“don’t”]`), []int{11}},
		"single quotes":            {jobWithLine(`args: [‘a’]`), []int{11}},
		"German quotes":            {jobWithLine(`args: [„a“]`), []int{11}},
		"several in one line":      {jobWithLine(`args: [“a”, “b”]`), []int{11}},
		"two lines":                {jobWithLine("args:\n        - “a”\n        - b\n        - “c”"), []int{12, 14}},
		"a block":                  {jobWithLine("args:\n        - |\n          “a”"), []int{12}},
		"an image":                 {strings.Replace(plain, "busybox", "“busybox”", 1), []int{10}},
		"the source of a variable": {jobWithLine(`env: [{name: A, valueFrom: {fieldRef: {fieldPath: “metadata.name”}}}]`), []int{11}},
		"an item of a list":        {"apiVersion: v1\nkind: List\nitems:\n- " + fmt.Sprintf(jobInOneLine, "“a”"), []int{4}},

		"straight quotes":           {input: jobWithLine(`command: ["sh", "-c", "sleep 10; echo done"]`)},
		"inside a value":            {input: jobWithLine(`args: ['echo “done”', echo “done”]`)},
		"only the first word":       {input: jobWithLine(`args: [“done” is printed]`)},
		"in double straight quotes": {input: jobWithLine(`args: ["“done”"]`)},
		"in single straight quotes": {input: jobWithLine(`args: ['“done”']`)},
		"a variable":                {input: jobWithLine(`env: [{name: A, value: “a”}]`)},
		"an annotation":             {input: strings.Replace(plain, "{name: hello}", "{name: hello, annotations: {note: “a”}}", 1)},
		"a status":                  {input: plain + "status: {conditions: [{type: Failed, message: “a”}]}"},
		"another kind":              {input: plain + "---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {a: “a”}}"},
	} {
		for _, reader := range []manifest.Reader{{}, {Lint: true}} {
			result, err := reader.Read(manifest.Source{Name: "in.yaml", Data: []byte(c.input)})
			require.NoError(t, err, name)
			var lines []int
			for _, w := range result.Warnings {
				if w.Reason == manifest.ReasonSyntax {
					lines = append(lines, w.Line)
					assert.Regexp(t, `^in.yaml:\d+: Job \w+: .*write straight quotes`, w.String(), name)
				}
			}
			assert.Equal(t, c.want, lines, name)
		}
	}
}

func TestAFailedReadNamesTheCurlyQuotes(t *testing.T) {
	for name, c := range map[string]struct{ input, want string }{
		"a wrong type":    {jobWithLine("tty: “true”"), `(?m)^in.yaml:11: Job hello: .*write straight quotes`},
		"a policy":        {"{apiVersion: v1, kind: ResourceQuota, metadata: {name: q}, spec: {hard: {pods: “4”}}}", `(?m)^in.yaml:1: .*write straight quotes`},
		"a list's item":   {"apiVersion: v1\nkind: List\nitems:\n- " + fmt.Sprintf(jobInOneLine, "“a”, 1"), `(?m)^in.yaml:4: .*write straight quotes`},
		"straight quotes": {input: jobWithLine(`tty: "true"`)},
		"a template":      {input: jobWithLine("tty: “$TTY”\n        args: {{ .Values.args }}")},
	} {
		_, err := manifest.Read("in.yaml", []byte(c.input))
		require.Error(t, err, name)
		assert.Regexp(t, c.want, err.Error(), name)
		assert.Equal(t, min(1, len(c.want)), strings.Count(err.Error(), "straight quotes"), "%s: %v", name, err)
	}
}

func TestLintKeepsCurlyQuotesAWarningBesideAnError(t *testing.T) {
	result, err := manifest.Reader{Lint: true}.Read(manifest.Source{Name: "in.yaml", Data: []byte(jobWithLine("tty: “true”"))})
	require.NoError(t, err)
	assert.Len(t, result.Invalid, 1)
	require.Len(t, result.Warnings, 1)
	assert.Equal(t, 11, result.Warnings[0].Line)
}
