package simtest

import (
	"fmt"
	"strings"

	"github.com/jobsim/jobsim/internal/casetest"
	"github.com/jobsim/jobsim/sim/explore"
)

// warnOfPanic logs the first panic of Program.Main in a search that has passed, if there was one. It shows the
// stack trace only if a single case was run.
func (x *programSearch) warnOfPanic(report *explore.Report) {
	x.t.Helper()
	for _, r := range report.Results {
		text := strings.TrimSpace(x.panics[r.Case]) // a testify mock's panic starts with empty lines
		if text == "" {
			continue
		}
		if len(report.Results) > 1 {
			firstLine, _, _ := strings.Cut(text, "\n")
			command := strings.Replace(casetest.ReplayCommand(x.t, r.Case), "go test", "go test -v", 1)
			text = fmt.Sprintf("%s\nSee its stack trace with: %s", firstLine, command)
		}
		x.t.Logf("Warning: Main panicked in case %s. That counts as exit code 2, and the case passed.\npanic: %s", r.Case, text)
		return
	}
}
