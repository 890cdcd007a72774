package cmdfindings

import (
	"fmt"
	"io"
	"strings"

	"github.com/jobsim/jobsim/internal/input/document"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim/lint"
)

var (
	workflowData     = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A")
	workflowProperty = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A", ":", "%3A", ",", "%2C")
)

// Annotations returns one GitHub Actions workflow command for each finding. The errors come first.
func Annotations(findings []Finding) string {
	var errs, notes strings.Builder
	for _, f := range findings {
		if f.Severity == lint.Note {
			notes.WriteString(f.workflowCommand("notice"))
		} else {
			errs.WriteString(f.workflowCommand("error"))
		}
	}
	return errs.String() + notes.String()
}

// workflowCommand returns the line that makes GitHub Actions show the finding. command is "error" or "notice".
func (f Finding) workflowCommand(command string) string {
	properties := "title=" + workflowProperty.Replace(f.title())
	if f.File != "-" {
		properties = fmt.Sprintf("file=%s,line=%d,%s", legible.Escape(workflowProperty.Replace(f.path()), ""), max(1, f.FieldLine), properties)
	}
	// The log shows only the message, so the message repeats the place.
	message := document.Position(f.File, f.FieldLine) + ": " + strings.Join(f.details(), "\n")
	return fmt.Sprintf("::%s %s::%s\n", command, properties, workflowData.Replace(message))
}

// WithoutWorkflowCommands is a writer that defuses ##[command] sequences. A GitHub runner executes
// them anywhere in a log line, and messages may quote a manifest.
type WithoutWorkflowCommands struct {
	To io.Writer // the log
}

// Write implements io.Writer.
func (w WithoutWorkflowCommands) Write(p []byte) (int, error) {
	_, err := io.WriteString(w.To, strings.ReplaceAll(string(p), "##[", "## ["))
	return len(p), err
}
