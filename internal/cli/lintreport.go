package cli

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim/lint"
	"github.com/jobsim/jobsim/sim/manifest"
)

// title returns a finding's heading: the name of its object, if known, and its rule.
func (f finding) title() string {
	if f.Kind == "" {
		return string(f.Rule)
	}
	object := strings.ToLower(f.Kind) + " " + strings.TrimPrefix(f.Namespace+"/"+f.name, "/")
	return legible.Line(strings.TrimSpace(object)) + ": " + string(f.Rule)
}

// details returns the lines that explain the finding.
func (f finding) details() []string {
	if f.Rule == invalidManifest { // the message names the field
		return []string{f.Message}
	}
	return legible.Each([]string{f.Field + ": " + f.Message, f.Arithmetic}, legible.Line)
}

// path returns the finding's file with slashes, relative to the working directory if the file is in it.
func (f finding) path() string {
	if f.File == "-" {
		return "STDIN"
	}
	if dir, err := os.Getwd(); err == nil {
		if below, err := filepath.Rel(dir, f.File); err == nil && filepath.IsLocal(below) {
			return filepath.ToSlash(below)
		}
	}
	return filepath.ToSlash(filepath.Clean(f.File))
}

// lintReport formats the findings as text: the totals, then the errors, then the notes. If there
// are no findings, it returns a confirmation on a terminal and "" elsewhere.
func lintReport(findings []finding, checked int, s screen) string {
	if len(findings) == 0 && s.terminal {
		return fmt.Sprintf("No findings in %s.\n", legible.Count(checked, "manifest"))
	}
	if len(findings) == 0 {
		return ""
	}
	var body strings.Builder
	var counts []string
	for _, severity := range []lint.Severity{lint.Error, lint.Note} {
		count := 0
		for _, f := range findings {
			if f.Severity != severity {
				continue
			}
			count++
			body.WriteString("\n" + s.wrap(fmt.Sprintf("%s%s: %s\n", manifest.Place{File: f.File, Line: f.FieldLine}, severity, f.title()), "  "))
			body.WriteString(s.wrap("  "+strings.Join(f.details(), "\n  ")+"\n", "    "))
		}
		counts = append(counts, legible.Count(count, string(severity)))
	}
	if slices.ContainsFunc(findings, func(f finding) bool { return f.Rule != invalidManifest }) {
		body.WriteString(s.wrap(fmt.Sprintf("\nTo silence a rule, use --ignore RULE or the annotation %s: RULE.\n", lint.IgnoreAnnotation), ""))
	}
	return s.wrap(fmt.Sprintf("%s in %s.\n", strings.Join(counts, " and "), legible.Count(checked, "manifest")), "") + body.String()
}

var (
	workflowData     = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A")
	workflowProperty = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A", ":", "%3A", ",", "%2C")
)

// annotations returns one GitHub Actions workflow command for each finding. The errors come first.
func annotations(findings []finding) string {
	var errs, notes strings.Builder
	for _, f := range findings {
		to, command := &errs, "error"
		if f.Severity == lint.Note {
			to, command = &notes, "notice"
		}
		place := ""
		if f.File != "-" {
			place = fmt.Sprintf("file=%s,line=%d,", workflowProperty.Replace(f.path()), max(1, f.FieldLine))
		}
		// The log shows only the message, so the message repeats the place.
		message := placeName(f.File, f.FieldLine) + ": " + strings.Join(f.details(), "\n")
		fmt.Fprintf(to, "::%s %stitle=%s::%s\n", command, place, workflowProperty.Replace(f.title()), workflowData.Replace(message))
	}
	return errs.String() + notes.String()
}

// withoutWorkflowCommands is a writer that defuses ##[command] sequences. A GitHub runner executes
// them anywhere in a log line, and messages may quote a manifest.
type withoutWorkflowCommands struct{ to io.Writer }

func (w withoutWorkflowCommands) Write(p []byte) (int, error) {
	_, err := io.WriteString(w.to, strings.ReplaceAll(string(p), "##[", "## ["))
	return len(p), err
}
