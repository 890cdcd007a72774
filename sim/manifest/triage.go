package manifest

import (
	"bytes"
	"errors"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/input/document"
)

// Skip identifies a file in which the [Reader] skipped at least one document, such as a Helm
// template, instead of reporting an error. See [Reader.Optional].
type Skip struct {
	// File is the [Source.Name] of the file.
	File string
	// Reason says why the document was skipped: ReasonTemplate,
	// ReasonPlaceholder, ReasonPatch, ReasonRefused for an invalid Pod, or
	// ReasonNoKind for any other document.
	Reason Reason
}

var (
	// helmAction matches a Helm template expression, such as {{ .Values.image }}.
	helmAction = regexp.MustCompile(`\{\{[^}\n]*\.(Values|Release|Chart)\b`)
	// bareAction matches "{{" or "{%" at the start of a line or value, where it breaks YAML.
	bareAction = regexp.MustCompile(`(?m)^[ -]*([\w./-]+: +)?\{[{%][^{]`)
	anyAction  = regexp.MustCompile(`\{\{[^{}]+\}\}`)
	// placeholder matches a line whose value is one word with a variable, as for envsubst.
	placeholder = regexp.MustCompile(`^[ -]*[\w./-]+: +\S*\$[{(]?[A-Za-z_]\S*\s*(#.*\s*)?$`)
	// ownKind matches raw text that declares a Job, a CronJob or one of jobsim's own kinds.
	ownKind = regexp.MustCompile(`(?mi)^[^\P{Zs} ]*(kind:[\s\p{Zs}]*["']?(Cron)?Job\b|apiVersion:[\s\p{Zs}]*["']?(batch|jobsim\.dev)/)|"kind":\s*"(Cron)?Job"`)
	podKind = regexp.MustCompile(`(?m)^kind:\s*["']?Pod\b|"kind":\s*"Pod"`)
	// patchName matches the path of a file whose name or directory suggests a kustomize patch.
	patchName = regexp.MustCompile(`(^|[^a-z])patch(es)?([^a-z/][^/]*)?$|(^|/)patch(es)?/[^/]*$`)
)

// progress records how many errors, objects and warnings were collected before a document was read,
// so that undo can discard the later ones.
type progress struct{ errs, reported, entries, warnings int }

func (s *session) progress() progress {
	return progress{len(s.errs), s.reported, len(s.entries), len(s.result.Warnings)}
}

// undo discards the errors, objects and warnings that were collected after the checkpoint p.
func (s *session) undo(p progress) {
	for _, e := range s.entries[p.entries:] {
		delete(s.seen, e.id)
	}
	s.errs, s.reported, s.gaveUp = s.errs[:p.errs], p.reported, false
	s.entries, s.result.Warnings = s.entries[:p.entries], s.result.Warnings[:p.warnings]
}

// triage handles a document that caused errors after the checkpoint p. If the file is optional and
// the document is not a usable manifest, triage skips it. Otherwise it adds advice about the cause
// to the errors. doc.Node is nil if the document could not be parsed.
func (s *session) triage(doc document.Value, p progress) {
	doc.Data = doc.Head()
	reason, line := templateLine(doc, s.errs[p.errs:])
	if s.Optional[s.file] {
		if reason == "" {
			reason = s.foreign(doc)
		}
		if reason != "" {
			s.undo(p)
			if n := len(s.result.Skipped); n == 0 || s.result.Skipped[n-1].File != s.file {
				s.result.Skipped = append(s.result.Skipped, Skip{s.file, reason})
			}
			return
		}
	}
	switch reason {
	case ReasonTemplate:
		s.undo(p)
		if s.template != s.file {
			s.template = s.file
			s.fail(line, reason, "this is a template, not a manifest", "render it first, for Helm with: helm template CHART | jobsim run -f -")
		}
	case ReasonPlaceholder:
		s.fail(line, reason, "this line has a placeholder", "fill it in first, for example with: envsubst <FILE | jobsim run -f -")
	default:
		if hint := doc.SpaceHint(); hint != "" && doc.Node != nil { // a syntax error has the hint already
			s.fail(0, ReasonSyntax, hint, "")
		}
	}
}

// foreign returns the reason to skip an invalid document, or "" if the document is meant for jobsim
// and its errors should be reported.
func (s *session) foreign(doc document.Value) Reason {
	kind := ""
	if doc.Node != nil {
		kind = doc.Node.GetText("kind")
	}
	isPod := kind == "Pod" || doc.Node == nil && podKind.Match(doc.Data)
	isOwn := kind != "" && doc.Node.GetText("apiVersion") != "" || ownKind.Match(doc.Data)
	switch {
	case !isPod && !isOwn:
		return ReasonNoKind
	case patchName.MatchString(filepath.ToSlash(s.file)) && doc.Node != nil:
		return ReasonPatch
	case isPod && s.Independent:
		return ReasonRefused
	}
	return ""
}

// templateLine detects errors caused by an unrendered template. It returns ReasonTemplate or
// ReasonPlaceholder and the offending line, or "" if the errors have another cause.
func templateLine(doc document.Value, errs []error) (Reason, int) {
	if doc.Node == nil {
		for _, action := range []*regexp.Regexp{helmAction, bareAction} {
			if m := action.FindIndex(doc.Data); m != nil {
				return ReasonTemplate, doc.LineAt(m[0])
			}
		}
	}
	wrong, number := errorLines(errs), doc.Line
	for line := range bytes.Lines(doc.Data) {
		switch {
		case !slices.Contains(wrong, number):
		case anyAction.Match(line):
			return ReasonTemplate, number
		case placeholder.Match(line):
			return ReasonPlaceholder, number
		}
		number++
	}
	return "", 0
}

// errorLines returns the line numbers of the validation, type and syntax errors in errs.
func errorLines(errs []error) (lines []int) {
	for _, err := range errs {
		if invalid, ok := errors.AsType[*jobsim.InvalidError](err); ok {
			for _, e := range invalid.Errs {
				lines = append(lines, e.Line)
			}
		} else if e, ok := errors.AsType[*Error](err); ok && (e.Reason == ReasonWrongType || e.Reason == ReasonSyntax) {
			lines = append(lines, e.Line)
		}
	}
	return lines
}
