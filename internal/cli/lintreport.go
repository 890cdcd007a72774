package cli

import (
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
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
	return legible.Line(strings.TrimSpace(strings.ToLower(f.Kind) + " " + strings.TrimPrefix(f.Namespace+"/"+f.name, "/")))
}

// details returns the lines that explain the finding.
func (f finding) details() []string {
	if f.Rule == invalidManifest || f.Rule == notChecked { // the message says it all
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
	unread := slices.DeleteFunc(slices.Clone(findings), func(f finding) bool { return slices.Contains(lint.Rules, f.Rule) })
	unread = slices.CompactFunc(unread, func(a, b finding) bool { return a.File == b.File && a.Name == b.Name })
	var body strings.Builder
	var counts []string
	for _, severity := range []lint.Severity{lint.Error, lint.Note} {
		list := slices.DeleteFunc(slices.Clone(findings), func(f finding) bool { return f.Severity != severity })
		counts = append(counts, legible.Count(len(list), string(severity)))
		var common strings.Builder
		for _, rule := range optionalRules {
			if text := commonNote(list, rule, s); severity == lint.Note && text != "" {
				common.WriteString(text)
				list = slices.DeleteFunc(list, func(f finding) bool { return f.Rule == rule })
			}
		}
		for _, f := range list {
			body.WriteString("\n" + s.wrap(fmt.Sprintf("%s%s: %s\n", manifest.Place{File: f.File, Line: f.FieldLine}, severity, f.title()), "  "))
			body.WriteString(s.wrap("  "+strings.Join(f.details(), "\n  ")+"\n", "    "))
		}
		body.WriteString(common.String())
	}
	if slices.ContainsFunc(findings, func(f finding) bool { return slices.Contains(lint.Rules, f.Rule) }) {
		body.WriteString(s.wrap(fmt.Sprintf("\nTo silence a rule, use --ignore RULE or the annotation %s: RULE.\n", lint.IgnoreAnnotation), ""))
	}
	return s.wrap(fmt.Sprintf("%s in %s.\n", strings.Join(counts, " and "), legible.Count(checked+len(unread), "manifest")), "") + body.String()
}

// commonNote formats a rule's notes as one: each message once, with its places. It returns "" unless
// they apply to more than three objects.
func commonNote(notes []finding, rule lint.Rule, s screen) string {
	objects, places := map[string]bool{}, map[string][]string{}
	for _, f := range notes {
		if f.Rule == rule {
			objects[document.Position(f.File, f.Line)+f.object()] = true
			places[f.Message] = append(places[f.Message], strings.TrimSuffix(document.Position(f.File, f.FieldLine)+": "+f.object(), ": "))
		}
	}
	if len(objects) <= 3 {
		return ""
	}
	text := fmt.Sprintf("\nnote: %s, in %d manifests\n", rule, len(objects))
	for _, message := range slices.Sorted(maps.Keys(places)) {
		text += s.wrap("  "+legible.Line(message)+"\n", "  ") + "    " + strings.Join(places[message], "\n    ") + "\n"
	}
	return text
}

// coverage returns the line that says how many Jobs and CronJobs were checked, and how many files were not.
func coverage(in *load.Input, checked int) string {
	partly := slices.DeleteFunc(slices.Clone(in.Objects), func(o jobsim.Object) bool { return placeholders.Of(o.GetObjectMeta()) == nil })
	withJobs := slices.DeleteFunc(slices.Clone(in.Skipped), func(s manifest.Skip) bool { return s.JobLine == 0 })
	invalid := slices.Compact(legible.Each(in.Invalid, func(e *manifest.Error) manifest.Place { return manifest.Place{File: e.File, Object: e.Object} }))
	invalid = slices.DeleteFunc(invalid, func(p manifest.Place) bool {
		kind, _ := objectAt(p)
		return kind != job.Kind && kind != cronjob.Kind
	})
	text := legible.Count(checked+len(invalid), "Job") + " checked"
	if len(partly) > 0 {
		text += fmt.Sprintf(" (%d with placeholders)", len(partly))
	}
	text += ", " + legible.Count(len(in.Skipped), "file") + " skipped"
	if len(withJobs) > 0 {
		text += fmt.Sprintf(" (%d with a Job)", len(withJobs))
	}
	return text + ".\n"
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
		message := document.Position(f.File, f.FieldLine) + ": " + strings.Join(f.details(), "\n")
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
