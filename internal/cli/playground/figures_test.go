package playground

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// The undisturbed row gives an instant run some time, so it ends later than the outcome above it.
func TestUndisturbedRowSaysWhyItTakesLonger(t *testing.T) {
	for name, c := range map[string]struct{ spec, do, want string }{
		"an instant run": {
			spec: "backoffLimit: 2",
			do:   "fail x2, succeed",
			want: "The Job completes after 32s. Here a run that succeeds at once takes 2s, so that failures can reach it.",
		},
		"a run with a time": {spec: "backoffLimit: 2", do: "fail x2, succeed after 2s", want: "The Job completes after 32s."},
		"a tight deadline":  {spec: "activeDeadlineSeconds: 32", do: "fail x2, succeed", want: "The Job completes after 31s."},
	} {
		t.Run(name, func(t *testing.T) {
			manifest := strings.Replace(piJob, "backoffLimit: 1", c.spec, 1)
			study := Simulate(t.Context(), Request{Manifest: manifest, Do: c.do, Study: "whatif", Budget: fewCases})
			require.NotEmpty(t, study.Rows, study.Error)
			assert.Equal(t, c.want, study.Rows[0].Text)
			assert.NotContains(t, study.Rows[0].Heading, "µs")
		})
	}
}

func TestSleepIsMentionedOnce(t *testing.T) {
	manifest := strings.Replace(piJob, "image: busybox", `image: busybox, command: [sh, -c, "sleep 120; ./work"]`, 1)
	report := Simulate(t.Context(), Request{Manifest: manifest, Do: "fail, succeed"})
	assert.Equal(t, 1, strings.Count(report.Explanation+report.Notes+report.Tables, "sleep"), "%s\n%s", report.Explanation, report.Notes)
}

func TestSlipsInOwnDocuments(t *testing.T) {
	const (
		cluster   = "kind: Cluster\nnodes:\n- "
		workload  = "kind: Workload\nrules:\n- run: "
		addSpace  = "add a space after the colon"
		useQuotes = "put that whole value in quotes"
	)
	for document, want := range map[string]string{
		cluster + "{name: small, cpu:16}":                  addSpace,
		cluster + "{name: small, cpu=16}":                  "write a colon and a space",
		workload + "{do: fail, log:bye}":                   addSpace,
		workload + `{log: "bye", do:fail}`:                 addSpace,
		workload + "{do: fail, log: see, http://x}":        useQuotes,
		workload + "{do: fail, log: no answer, giving up}": useQuotes,
		workload + "{do: fail, log: stopped, code=7}":      useQuotes,
		workload + "{do: fail, message: stopped, 12:30}":   useQuotes,
	} {
		report := Simulate(t.Context(), Request{Manifest: piJob + "---\napiVersion: jobsim.dev/v1alpha1\n" + document + "\n"})
		assert.Contains(t, report.Error, want, document)
		assert.Equal(t, 14, report.Line, document)
	}
}
