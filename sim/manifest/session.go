package manifest

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/apikinds"
	"github.com/jobsim/jobsim/internal/document"
	"github.com/jobsim/jobsim/internal/legible"
)

// session is what has been read so far of the sources of one Read.
type session struct {
	check    func(jobsim.Object) error
	workload func(Raw) error
	file     string
	result   Result
	errs     Errors
	reported int // lines that errs have
	gaveUp   bool
	seen     map[identity]Place
	// custom are the objects that may be custom resources.
	custom []*Error
	// skipped are the objects of kinds that Kubernetes has and jobsim does not.
	skipped []Place
}

// identity is unique among the objects of one Read.
type identity struct{ resource, namespace, name string }

// fail notes an error about the file, or a line of it.
func (s *session) fail(line int, reason Reason, text, hint string) {
	s.wrong(&Error{Place: Place{File: s.file, Line: line}, Reason: reason, Text: text, Hint: hint})
}

// wrong adds an error, which may be a list of them.
func (s *session) wrong(err error) {
	s.errs = append(s.errs, err)
	s.reported++
	if invalid, ok := errors.AsType[*jobsim.InvalidError](err); ok {
		s.reported += len(invalid.Errs) - 1
	}
}

// nothingRead adds the error of kubectl apply for sources without an object.
func (s *session) nothingRead(sources []Source) {
	s.file = strings.Join(legible.Each(sources, func(s Source) string { return s.Name }), ", ")
	s.fail(0, ReasonNoObjects, "no objects passed to apply", whatIsRead(readables))
}

// warnOfSkipped adds one warning for all objects that were skipped.
func (s *session) warnOfSkipped() {
	if len(s.skipped) == 0 {
		return
	}
	first := s.skipped[0]
	names := make([]string, len(s.skipped))
	for i, place := range s.skipped {
		if names[i] = legible.Line(place.Object); place.File != first.File {
			names[i] += " (" + strings.TrimSuffix(Place{File: place.File, Line: place.Line}.String(), ": ") + ")"
		}
	}
	s.result.Warnings = append(s.result.Warnings, Warning{
		Place: Place{File: first.File, Line: first.Line},
		Text:  strings.Join(legible.Items(names, legible.MaxNames), ", ") + ": not simulated; skipped",
	})
}

// enoughErrors is after how many errors in all reading stops.
const enoughErrors = legible.MaxItems

// source reads a file. It stops where there are very many errors: a file in
// which everything is wrong is probably no manifest.
func (s *session) source(source Source) {
	s.file = source.Name
	for value, err := range document.Read(source.Data) {
		if !s.goesOn() {
			return
		}
		if err != nil {
			s.fail(err.Line, ReasonSyntax, err.Err.Error(), "")
		} else {
			s.value(value)
		}
	}
}

// goesOn reports whether there are few enough errors to go on, and says so once if not.
func (s *session) goesOn() bool {
	if s.reported >= enoughErrors && !s.gaveUp {
		s.gaveUp = true
		s.fail(0, ReasonSyntax, "too many errors: the rest is not read", "")
	}
	return !s.gaveUp
}

// value reads one object, which may be a list of objects.
func (s *session) value(v document.Value) {
	if v.Node.Kind == document.Null {
		return
	}
	what, ok := s.whatIs(v.Node)
	if !ok {
		return
	}
	if strings.HasPrefix(what.apiVersion, ownGroup) {
		s.ownDocument(Raw{s.file, v.Line, what.apiVersion, what.kind, v.Data})
		return
	}
	if listType, ok := lists[what]; ok {
		s.list(what, known()[listType], v.Node)
		return
	}
	kind := readableOf(what)
	if kind == nil && apikinds.Has(what.apiVersion, what.kind) {
		s.skipped = append(s.skipped, Place{File: s.file, Line: v.Line, Object: describe(v.Node)})
		return
	}
	if kind == nil {
		unknown := &Error{
			Place: Place{File: s.file, Line: v.Node.Line, Object: describe(v.Node)}, Reason: ReasonUnknownKind, Hint: hintForKind(what),
			Text: fmt.Sprintf("no matches for kind %q in version %q", what.kind, what.apiVersion),
		}
		if isCustom(what.apiVersion) {
			s.custom = append(s.custom, unknown)
		} else {
			s.wrong(unknown)
		}
		return
	}
	s.object(kind, v.Node)
}

// isCustom reports whether an API group is that of custom resources: it has a domain, and not
// Kubernetes' own.
func isCustom(apiVersion string) bool {
	group, _, grouped := strings.Cut(apiVersion, "/")
	return grouped && strings.Contains(group, ".") && !strings.HasSuffix(group, ".k8s.io")
}

// skipCustom skips custom resources that stand beside other objects. By themselves they are
// an error: then the file is not what jobsim is for, or the name of a group is mistyped.
func (s *session) skipCustom() {
	for _, unknown := range s.custom {
		if len(s.result.Objects) > 0 {
			s.skipped = append(s.skipped, unknown.Place)
		} else if s.goesOn() {
			s.wrong(unknown)
		}
	}
}

// ownDocument adds a document of the API group jobsim.dev to the result.
func (s *session) ownDocument(raw Raw) {
	s.result.Workloads = append(s.result.Workloads, raw)
	if s.workload == nil {
		return
	}
	if err := s.workload(raw); err != nil {
		s.wrong(err)
	}
}

// whatIs returns apiVersion and kind of an object, or notes why it cannot. Unlike kubectl, it does
// not quote the object: a file that is not a manifest may hold secrets.
func (s *session) whatIs(n *document.Node) (groupVersionKind, bool) {
	const start = "couldn't get version/kind; json parse error: json: cannot unmarshal "
	const hint = "a manifest is an object with apiVersion, kind and metadata"
	if n.Kind != document.Object {
		s.fail(n.Line, ReasonNoKind, start+n.Kind.String()+" into Go value of type v1.TypeMeta", hint)
		return groupVersionKind{}, false
	}
	for _, name := range []string{"apiVersion", "kind"} {
		if v := n.Get(name); v != nil && v.Kind != document.Text && v.Kind != document.Null {
			s.fail(v.Line, ReasonNoKind, start+v.Kind.String()+" into Go struct field ."+name+" of type string", "")
			return groupVersionKind{}, false
		}
	}
	what := groupVersionKind{n.GetText("apiVersion"), n.GetText("kind")}
	switch {
	case what.kind == "":
		s.failObject(n, finding{line: n.Line, reason: ReasonNoKind, text: "Object 'Kind' is missing", hint: hint})
	case what.apiVersion == "":
		s.failObject(n, finding{line: n.Line, reason: ReasonNoKind, text: "Object 'apiVersion' is missing", hint: hint})
	case strings.Count(what.apiVersion, "/") > 1:
		s.failObject(n, finding{line: n.Line, reason: ReasonNoKind, text: "unexpected GroupVersion string: " + what.apiVersion})
	default:
		return what, true
	}
	return what, false
}

// list reads the items of a list, and checks what is around them.
func (s *session) list(what groupVersionKind, t *knownType, n *document.Node) {
	around, items := n, n.Get("items")
	if items != nil && items.Kind == document.List && countFields(n, "items") == 1 {
		around = n.Without("items")
	}
	if findings := check(t, around); len(findings) > 0 {
		s.failObject(n, findings...)
	}
	if around == n {
		return
	}
	for i, item := range items.Items {
		if !s.goesOn() {
			return
		}
		items.Items[i] = nil // the object takes its place in memory
		if kind := strings.TrimSuffix(what.kind, "List"); kind != "" {
			item = withKind(item, groupVersionKind{what.apiVersion, kind})
		}
		s.value(document.Value{Line: item.Line, Data: item.JSON(), Node: item})
	}
}

func countFields(n *document.Node, name string) int {
	count := 0
	for _, f := range n.Fields {
		if f.Name == name {
			count++
		}
	}
	return count
}

// object reads an object of a kind.
func (s *session) object(kind *readable, n *document.Node) {
	if findings := check(kind.schema(), n); len(findings) > 0 {
		s.failObject(n, findings...)
		return
	}
	var p pruner
	kept := p.prune(withoutServerManaged(n), kind.simulated, "")
	object, err := kind.decode(kept.JSON())
	if err != nil {
		s.failObject(n, finding{line: n.Line, reason: ReasonWrongType, text: err.Error()})
		return
	}
	place := Place{File: s.file, Line: n.Line, Object: describe(n)}
	for _, l := range p.warnings {
		s.result.Warnings = append(s.result.Warnings, Warning{
			Place: Place{File: s.file, Line: l.line, Object: place.Object, Field: l.field},
			Text:  l.field + " " + l.text,
		})
	}
	s.accept(kind, object, place, n)
}

// accept adds an object to the result, if there is nothing against it.
func (s *session) accept(kind *readable, object jobsim.Object, place Place, n *document.Node) {
	if err := s.identify(kind, object.GetObjectMeta(), place); err != nil {
		s.wrong(err)
		return
	}
	if s.check != nil {
		for _, err := range each(s.check(object)) {
			s.wrong(refusal(err, place, n))
		}
	}
	s.result.Objects = append(s.result.Objects, object)
}

// identify returns an error where an object has no name or that of another. An
// object with generateName gets a name of its own when it is created.
func (s *session) identify(kind *readable, meta *jobsim.ObjectMeta, place Place) error {
	if meta.Name == "" {
		if meta.GenerateName != "" {
			return nil
		}
		return &jobsim.InvalidError{File: s.file, Kind: kind.kind, Errs: []*jobsim.FieldError{{
			Type: jobsim.ErrorTypeRequired, Field: "metadata.name", Detail: "name or generateName is required",
		}}}
	}
	id := identity{kind.resource, cmp.Or(meta.Namespace, "default"), meta.Name}
	if first, ok := s.seen[id]; ok {
		place.Field = "metadata.name"
		return &Error{
			Place: place, Reason: ReasonAlreadyExists,
			Text: id.resource + " " + strconv.Quote(id.name) + " already exists",
			Hint: "the first is at " + strings.TrimSuffix(Place{File: first.File, Line: first.Line}.String(), ": "),
		}
	}
	s.seen[id] = place
	return nil
}

// each returns the errors that were joined.
func each(err error) []error {
	if err == nil {
		return nil
	}
	list, joined := err.(interface{ Unwrap() []error })
	if _, invalid := err.(*jobsim.InvalidError); invalid || !joined {
		return []error{err}
	}
	var errs []error
	for _, err := range list.Unwrap() {
		errs = append(errs, each(err)...)
	}
	return errs
}

// refusal adds the place of the object to what a check answered, and of its fields.
func refusal(err error, place Place, n *document.Node) error {
	if invalid, ok := errors.AsType[*jobsim.InvalidError](err); ok {
		if invalid.File == "" && place.File != "-" { // kubectl names none there
			invalid.File = place.File
			for _, e := range invalid.Errs {
				e.Line = n.LineOf(e.Field)
			}
			slices.SortStableFunc(invalid.Errs, func(a, b *jobsim.FieldError) int { return a.Line - b.Line })
		}
		for _, e := range invalid.Errs {
			suggestValue(e)
		}
		return err
	}
	return &Error{Place: place, Reason: ReasonRefused, Text: err.Error(), Err: err}
}

// failObject notes what is wrong with an object, by line.
func (s *session) failObject(n *document.Node, findings ...finding) {
	name := describe(n)
	slices.SortStableFunc(findings, func(a, b finding) int { return a.line - b.line })
	for _, f := range findings {
		s.wrong(&Error{
			Place:  Place{File: s.file, Line: f.line, Object: name, Field: f.field},
			Reason: f.reason, Text: f.text, Hint: f.hint,
		})
	}
}
