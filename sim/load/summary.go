package load

import (
	"fmt"
	"strings"

	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim/manifest"
)

// fieldsNamed is the maximum number of field names in one line of the warning summary.
const fieldsNamed = 3

// Summary formats in.Warnings as lines of text. It combines the warnings about
// the dropped fields of one object into a single line.
func (in *Input) Summary() []string {
	if in == nil {
		return nil
	}
	list, lines := in.Warnings, []string(nil)
	for len(list) > 0 {
		same := 1
		for same < len(list) && ofOneDocument(list[0], list[same]) {
			same++
		}
		lines = append(lines, summaryOf(list[:same]))
		list = list[same:]
	}
	return lines
}

func ofOneDocument(a, b manifest.Warning) bool {
	bothNotSimulated := a.Reason == manifest.ReasonNotSimulated && b.Reason == manifest.ReasonNotSimulated
	return bothNotSimulated && a.File == b.File && a.Object == b.Object
}

func summaryOf(list []manifest.Warning) string {
	if len(list) == 1 {
		return list[0].String()
	}
	fields := legible.Each(list[:min(len(list), fieldsNamed)], func(w manifest.Warning) string { return w.Field })
	text := fmt.Sprintf("%s%d fields are known to Kubernetes but not simulated; left out: %s", list[0].Place, len(list), strings.Join(fields, ", "))
	if more := len(list) - fieldsNamed; more > 0 {
		text += fmt.Sprintf(" and %d more (jobsim run --warnings=all lists them)", more)
	}
	return text
}
