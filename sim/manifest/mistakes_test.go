package manifest

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const nearby = "; the parser stopped here, but the mistake may be on a nearby line"

const typedJob = `apiVersion: batch/v1
kind: Job
metadata:
  name: report
spec:
  backoffLimit: 4
  template:
    spec:
      restartPolicy: Never
      containers:
      - name: main
        image: busybox
`

// syntaxErrorIn returns the syntax error in a manifest, or nil if there is none.
func syntaxErrorIn(text string) *Error {
	_, err := Read("in", []byte(text))
	if found, ok := errors.AsType[*Error](err); ok && found.Reason == ReasonSyntax {
		return found
	}
	return nil
}

// After a slip in any line, a syntax error names that line, or says that its line is approximate.
func TestRead_BlamesNoCorrectLine(t *testing.T) {
	slips := map[string]func(string) string{
		"no space":        func(line string) string { return strings.Replace(line, ": ", ":", 1) },
		"no colon":        func(line string) string { return strings.Replace(line, ":", "", 1) },
		"one space short": func(line string) string { return strings.TrimPrefix(line, " ") },
		"one space more":  func(line string) string { return " " + line },
		"open quote":      func(line string) string { return strings.Replace(line, ": ", `: "`, 1) },
		"tab":             func(line string) string { return "\t" + strings.TrimLeft(line, " ") },
		"no-break space":  func(line string) string { return strings.Replace(line, " ", "\u00a0", 1) },
	}
	for name, slip := range slips {
		syntaxErrors := 0
		for i := range strings.Count(typedJob, "\n") {
			lines := strings.Split(typedJob, "\n")
			lines[i] = slip(lines[i])
			found := syntaxErrorIn(strings.Join(lines, "\n"))
			if found == nil || found.Line == 0 {
				continue
			}
			syntaxErrors++
			switch {
			case name == "tab" || name == "no-break space":
				assert.Equal(t, i+1, found.Line, found)
				assert.NotContains(t, found.Error(), nearby)
			case found.Line != i+1:
				assert.Contains(t, found.Error(), nearby, "%s in line %d", name, i+1)
			}
		}
		assert.Positive(t, syntaxErrors, name)
	}
}

func TestRead_BlamesNoTabInAScript(t *testing.T) {
	withScript := typedJob + "        args:\n        - |\n          if true; then\n          \techo yes\n          fi\n"
	require.Nil(t, syntaxErrorIn(withScript))
	found := syntaxErrorIn(strings.Replace(withScript, "Limit: 4", "Limit:4", 1))
	require.NotNil(t, found)
	assert.Contains(t, found.Error(), nearby)
	assert.NotContains(t, found.Error(), "tab")
}

func TestRead_AsksForSeconds(t *testing.T) {
	const cronJob = "{apiVersion: batch/v1, kind: CronJob, metadata: {name: a}, spec: {%s}}"
	const job = "{apiVersion: batch/v1, kind: Job, metadata: {name: a}, spec: {%s}}"
	const container = "{apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {containers: [{%s}]}}"
	for _, c := range []struct{ in, field, want string }{
		{job, "activeDeadlineSeconds: 30s", "30"},
		{job, "ttlSecondsAfterFinished: 1d", "86400"},
		{job, "template: {spec: {terminationGracePeriodSeconds: soon}}", "30"},
		{cronJob, "startingDeadlineSeconds: 5m", "300"},
		{container, "livenessProbe: {periodSeconds: 500ms}", "30"},
		{container, "lifecycle: {preStop: {sleep: {seconds: 10s}}}", "10"},
	} {
		_, err := Read("in", fmt.Appendf(nil, c.in, c.field))
		assert.Regexp(t, "cannot unmarshal string .* write a number of seconds, such as "+c.want+"$", err)
	}
	_, err := Read("in", fmt.Appendf(nil, job, "backoffLimit: 30s"))
	assert.Regexp(t, "of type int32$", err)
}
