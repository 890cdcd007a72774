package cli

import (
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/input/chart"
	"github.com/jobsim/jobsim/internal/input/document"
	"github.com/jobsim/jobsim/internal/input/placeholders"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/lint"
	"github.com/jobsim/jobsim/sim/load"
	"github.com/jobsim/jobsim/sim/manifest"
)

// title returns a finding's heading: the name of its object, if known, and its rule.
func (f finding) title() string {
	if f.Kind == "" {
		return string(f.Rule)
	}
	return f.object() + ": " + string(f.Rule)
}

// object returns the kind and name of the finding's object, or "" if they are not known.
func (f finding) object() string {
	name := f.name
	if f.Namespace != "" {
		name = f.Namespace + "/" + name
	}
	kindAndName := strings.TrimSpace(strings.ToLower(f.Kind) + " " + name)
	return legible.Line(kindAndName)
}

// isAboutUncheckedInput reports whether the finding is about input that lint could not check.
func (f finding) isAboutUncheckedInput() bool {
	return f.Rule == invalidManifest || f.Rule == notChecked || f.Rule == lint.UnknownHook && f.Kind == ""
}

// details returns the lines that explain the finding.
func (f finding) details() []string {
	if f.isAboutUncheckedInput() { // the message says it all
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
	errs := findingsWhere(findings, func(f finding) bool { return f.Severity == lint.Error })
	notes := findingsWhere(findings, func(f finding) bool { return f.Severity == lint.Note })
	unchecked := findingsWhere(findings, finding.isAboutUncheckedInput)
	manifests := checked + countUncheckedObjects(unchecked)

	totals := fmt.Sprintf("%s and %s in %s.\n",
		legible.Count(len(errs), "error"), legible.Count(len(notes), "note"), legible.Count(manifests, "manifest"))
	report := s.wrap(totals, "") + formatFindings(errs, s) + formatNotes(notes, s)
	canBeSilenced := len(findings) > len(unchecked)
	if canBeSilenced {
		advice := fmt.Sprintf("\nTo silence a rule, use --ignore RULE or the annotation %s: RULE.\n", lint.IgnoreAnnotation)
		report += s.wrap(advice, "")
	}
	return report
}

// findingsWhere returns the findings for which keep returns true, in a new slice.
func findingsWhere(findings []finding, keep func(finding) bool) []finding {
	var kept []finding
	for _, f := range findings {
		if keep(f) {
			kept = append(kept, f)
		}
	}
	return kept
}

// countUncheckedObjects returns how many objects lint could not check, given the findings about those objects. An
// invalid object can have several findings, which are adjacent.
func countUncheckedObjects(findings []finding) int {
	isSameObject := func(a, b finding) bool { return a.File == b.File && a.Name == b.Name }
	return len(slices.CompactFunc(slices.Clone(findings), isSameObject))
}

// formatFindings formats each finding as a paragraph: a heading with its position, and then its details.
func formatFindings(findings []finding, s screen) string {
	var text strings.Builder
	for _, f := range findings {
		place := manifest.Place{File: f.File, Line: f.FieldLine}
		heading := fmt.Sprintf("%s%s: %s\n", place, f.Severity, f.title())
		details := "  " + strings.Join(f.details(), "\n  ") + "\n"
		text.WriteString("\n" + s.wrap(heading, "  "))
		text.WriteString(s.wrap(details, "    "))
	}
	return text.String()
}

// maxSeparateNotes is the most objects for which the notes of one rule are printed separately.
const maxSeparateNotes = 3

// formatNotes formats each note as its own paragraph. The exception is a rule with notes about more than
// maxSeparateNotes manifests. Its notes are merged into one paragraph, which comes after the others.
func formatNotes(notes []finding, s screen) string {
	separate := notes
	var merged string
	for _, rule := range ignorableRules {
		ofRule := findingsWhere(notes, func(f finding) bool { return f.Rule == rule })
		if countManifests(ofRule) > maxSeparateNotes {
			merged += mergeNotes(rule, ofRule, s)
			separate = findingsWhere(separate, func(f finding) bool { return f.Rule != rule })
		}
	}
	return formatFindings(separate, s) + merged
}

// countManifests returns how many manifests the findings are about. It tells manifests apart by their
// positions and names.
func countManifests(findings []finding) int {
	seen := map[string]bool{}
	for _, f := range findings {
		seen[document.Position(f.File, f.Line)+f.object()] = true
	}
	return len(seen)
}

// mergeNotes formats the notes of one rule as one paragraph. Each distinct message appears once, followed
// by the places to which it applies.
func mergeNotes(rule lint.Rule, notes []finding, s screen) string {
	placesByMessage := map[string][]string{}
	for _, f := range notes {
		place := document.Position(f.File, f.FieldLine)
		if object := f.object(); object != "" {
			place += ": " + object
		}
		placesByMessage[f.Message] = append(placesByMessage[f.Message], place)
	}
	var text strings.Builder
	fmt.Fprintf(&text, "\nnote: %s, in %d manifests\n", rule, countManifests(notes))
	for _, message := range slices.Sorted(maps.Keys(placesByMessage)) {
		text.WriteString(s.wrap("  "+legible.Line(message)+"\n", "  "))
		for _, place := range placesByMessage[message] {
			text.WriteString("    " + place + "\n")
		}
	}
	return text.String()
}

// coverage returns a line such as "3 Jobs checked, 1 file skipped." checked is the number of valid Jobs
// and CronJobs. The line also counts the invalid ones as checked.
func coverage(in *load.Input, checked int) string {
	withPlaceholders := 0
	for _, o := range in.Objects {
		if placeholders.Of(o.GetObjectMeta()) != nil {
			withPlaceholders++
		}
	}
	skippedWithJob, failedCharts := 0, 0
	for _, skip := range in.Skipped {
		if skip.Reason == manifest.ReasonNotRendered && filepath.Base(skip.File) == chart.File {
			failedCharts++
		} else if skip.JobLine > 0 {
			skippedWithJob++
		}
	}
	text := legible.Count(checked+countInvalidJobs(in.Invalid), "Job") + " checked"
	if withPlaceholders > 0 {
		text += fmt.Sprintf(" (%d with placeholders)", withPlaceholders)
	}
	text += ", " + legible.Count(len(in.Skipped)-failedCharts, "file") + " skipped"
	if skippedWithJob > 0 {
		text += fmt.Sprintf(" (%d with a Job)", skippedWithJob)
	}
	if failedCharts > 0 {
		text += ", " + legible.Count(failedCharts, "chart") + " not rendered in full"
	}
	return text + ".\n"
}

// countInvalidJobs returns how many Jobs and CronJobs the errors are about. The errors of one object
// are adjacent.
func countInvalidJobs(invalid []*manifest.Error) int {
	count := 0
	var previous manifest.Place
	for _, e := range invalid {
		object := manifest.Place{File: e.File, Object: e.Object}
		kind, _ := objectAt(object)
		isJob := kind == job.Kind || kind == cronjob.Kind
		if isJob && object != previous {
			count++
		}
		previous = object
	}
	return count
}

var (
	workflowData     = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A")
	workflowProperty = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A", ":", "%3A", ",", "%2C")
)

// annotations returns one GitHub Actions workflow command for each finding. The errors come first.
func annotations(findings []finding) string {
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
func (f finding) workflowCommand(command string) string {
	properties := "title=" + workflowProperty.Replace(f.title())
	if f.File != "-" {
		properties = fmt.Sprintf("file=%s,line=%d,%s", legible.Escape(workflowProperty.Replace(f.path()), ""), max(1, f.FieldLine), properties)
	}
	// The log shows only the message, so the message repeats the place.
	message := document.Position(f.File, f.FieldLine) + ": " + strings.Join(f.details(), "\n")
	return fmt.Sprintf("::%s %s::%s\n", command, properties, workflowData.Replace(message))
}

// withoutWorkflowCommands is a writer that defuses ##[command] sequences. A GitHub runner executes
// them anywhere in a log line, and messages may quote a manifest.
type withoutWorkflowCommands struct{ to io.Writer }

func (w withoutWorkflowCommands) Write(p []byte) (int, error) {
	_, err := io.WriteString(w.to, strings.ReplaceAll(string(p), "##[", "## ["))
	return len(p), err
}
