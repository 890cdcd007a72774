package manifest

import (
	"cmp"
	"encoding/json"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/input/document"
	"github.com/jobsim/jobsim/internal/input/placeholders"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

var (
	// placeholder matches ${VAR}, $VAR, $(VAR), or a {{ template action }} on one line.
	placeholder = regexp.MustCompile(`\$?\{\{.*?\}\}|\$\{[A-Za-z_]([^{}\n]|\{[^{}\n]*\})*\}|\$\(\w+\)|\$[A-Za-z_]\w*`)
	// structure matches the start of a line with which a template adds or removes lines.
	structure = regexp.MustCompile(`(?m)^[ \t]*(\{%|\{\{-|\{\{ *(if|else|end|range|with|define|include|template|toYaml)\b)`)
	// freeText matches the paths of fields that accept any text, and in which $VAR may be for a shell.
	freeText = regexp.MustCompile(`\.(command|args)\[\d+\]$|\.env\[\d+\]\.value$`)
	// essential matches the paths of fields without which a Job cannot be checked.
	essential = regexp.MustCompile(`^(metadata|(spec\.jobTemplate\.?)?(spec(\.template(\.spec(\.containers(\[\d+\])?)?)?)?)?)$|/lint-ignore$`)
	nonWord   = regexp.MustCompile(`[\W_]+`)
	masked    = regexp.MustCompile(regexp.QuoteMeta(maskedAction) + `(\w+)`)
	dotted    = strings.NewReplacer("[", ".", "]", "")
	// usualValues satisfy, between them, the fields that accept few values. "" stands for null.
	usualValues = []string{
		"", "placeholder", "0 0 * * *", "Never", "Always", "Indexed", "In", "Exists", "Ignore", "Restart", "RuntimeDefault", "Localhost",
		"NoExecute", "DoNotSchedule", "metadata.name", "limits.cpu", "10.0.0.1", "0", "1000", "true",
	}
)

// maskedEnd stands for {{ end }}, which shows that a template chooses among the parts of a script.
// maskedAction starts the name that stands for any other action.
const (
	maskedEnd    = "$__end"
	maskedAction = "$_0"
)

// These limit the time spent on the search for valid values.
const (
	// maxValues is the most values that are tried for one field.
	maxValues = 200
	// maxSearchSize limits the number of blanks times the size of the object in bytes.
	maxSearchSize = 1 << 20
)

// withoutBraces parses a document again with its placeholders written as $NAME, because their braces
// may be what breaks YAML. The result has no Node if that fails, if the document is very long, or if a
// template adds or removes lines.
func withoutBraces(v document.Value) document.Value {
	isTooLong := len(v.Data) > len(v.Head())
	if isTooLong || structure.Match(v.Data) {
		return v
	}
	text := placeholder.ReplaceAllStringFunc(string(v.Data), mask)
	v.Node = document.Parse([]byte(text), v.Line)
	return v
}

// mask rewrites a placeholder without braces. For example, ${TAG} becomes $TAG, and {{ .tag }} becomes
// maskedAction followed by "tag".
func mask(text string) string {
	if !strings.HasSuffix(text, "}") {
		return text
	}
	name := nameFor(text)
	switch {
	case name == "end":
		return maskedEnd
	case strings.HasSuffix(text, "}}"):
		return maskedAction + name
	}
	return "$" + name
}

// unmask shows the masked actions in text as $NAME, for messages.
func unmask(text string) string { return strings.ReplaceAll(text, maskedAction, "$") }

// nameFor returns a valid name that resembles a placeholder: its letters and digits, from the first
// letter on. It returns "x" if the placeholder has no letter.
func nameFor(text string) string {
	name := nonWord.ReplaceAllString(text, "")
	name = strings.TrimLeft(name, "0123456789")
	if name == "" {
		return "x"
	}
	return name
}

// readWithPlaceholders reads a Job or CronJob that has placeholders, and reports false for any other
// object. It gives the placeholders the values with which the object has the fewest errors, so the
// errors that remain do not depend on them.
func (s *session) readWithPlaceholders(n *document.Node) bool {
	kind := jobKindOf(n)
	if kind == nil || markedAs(n) != "" {
		return false
	}
	name := unmask(describe(n)) // before its placeholders are replaced
	f := filler{values: slices.Clone(usualValues)}
	f.fill(known()[kind.known], n, "")
	if len(f.blanks) == 0 {
		return false
	}

	before := s.progress()
	s.readFilled(kind, n, &f)
	s.dropErrorsOfBlanks(before, &f, name)
	isAccepted := len(s.entries) > before.entries
	hasErrors := len(s.errs) > before.errs
	if isAccepted {
		f.annotate(s.entries[before.entries].object)
	} else if !hasErrors { // only the placeholders are in the way
		s.leaveOut(ReasonPlaceholder, f.blanks[0].node.Line, document.Value{Line: n.Line, Node: n})
	}
	return true
}

// jobKindOf returns how to decode n if it is a Job or CronJob, and nil otherwise. If the apiVersion is
// a placeholder, it assumes batch/v1.
func jobKindOf(n *document.Node) *readable {
	what := groupVersionKind{apiVersion: n.GetText("apiVersion"), kind: n.GetText("kind")}
	if placeholder.MatchString(what.apiVersion) {
		what.apiVersion = job.APIVersion
	}
	if what.kind == pod.Kind {
		return nil
	}
	return readableOf(what)
}

// readFilled reads the object n, whose placeholders f has replaced with first guesses. It first
// searches for better values. It reads nothing if a placeholder hides an essential field.
func (s *session) readFilled(kind *readable, n *document.Node, f *filler) {
	isMalformed := len(check(known()[kind.known], n)) > 0
	if isMalformed {
		s.object(kind, n) // this reports the unknown fields and wrong types
		return
	}
	if slices.ContainsFunc(f.blanks, blank.isEssential) {
		return
	}
	if len(f.blanks)*len(n.JSON()) < maxSearchSize {
		f.search(func() int { return s.countErrors(kind, n) })
	}
	s.object(kind, n)
}

// countErrors returns how many errors reading the object n gives. It leaves the session as it was.
func (s *session) countErrors(kind *readable, n *document.Node) int {
	before := s.progress()
	s.object(kind, n)
	count := s.reported - before.reported
	s.undo(before)
	return count
}

// dropErrorsOfBlanks removes, from the errors since the checkpoint before, those about a value that f
// has filled in. The other errors get name as the name of their object.
func (s *session) dropErrorsOfBlanks(before progress, f *filler, name string) {
	errs := s.errorsSince(before, Place{File: s.file})
	s.errs = s.errs[:before.errs]
	for _, e := range errs {
		isAboutValue := e.Reason != ReasonUnknownField
		if isAboutValue && f.covers(e.Field) {
			continue
		}
		e.Object = name
		s.errs = append(s.errs, e)
	}
}

// A blank is a field whose value has a placeholder.
type blank struct {
	path    string
	written string // the value with its placeholder
	typ     *knownType
	node    *document.Node
}

// isEssential reports whether the Job cannot be checked without the field's value.
func (b blank) isEssential() bool { return essential.MatchString(b.path) }

// A filler replaces the placeholders of one object.
type filler struct {
	blanks []blank
	values []string // the values to try: usualValues, and the values of other fields, such as a volume's name
}

// covers reports whether the field at path is a blank, or is inside one.
func (f *filler) covers(path string) bool {
	// A map key may be written as [key] or as .key. The final dot keeps "name" from matching "namespace".
	normalize := func(path string) string { return dotted.Replace(path) + "." }
	for _, b := range f.blanks {
		if strings.HasPrefix(normalize(path), normalize(b.path)) {
			return true
		}
	}
	return false
}

// annotate adds the annotation that tells package lint which fields of o were placeholders.
func (f *filler) annotate(o jobsim.Object) {
	written := map[string]string{}
	for _, b := range f.blanks {
		written[b.path] = unmask(b.written)
	}
	text, _ := json.Marshal(written) // strings can always be encoded
	field.Put(&o.GetObjectMeta().Annotations, placeholders.Annotation, string(text))
}

// fill replaces the placeholders in n with first guesses, and records them as blanks. n has the type t,
// and is at the given path.
func (f *filler) fill(t *knownType, n *document.Node, path string) {
	itemType := cmp.Or(t.elem, t) // t has no elem if the manifest has a list where none belongs
	for i, item := range n.Items {
		f.fill(itemType, item, path+"["+strconv.Itoa(i)+"]")
	}
	f.fillFields(t, n, path)
	if freeText.MatchString(path) {
		f.fillFreeText(t, n, path)
	} else {
		f.fillValue(t, n, path)
	}
}

// fillFields calls fill for each field of n. It removes each field whose name is a placeholder, and
// records n itself as a blank for it.
func (f *filler) fillFields(t *knownType, n *document.Node, path string) {
	var kept []document.Field
	for _, member := range n.Fields {
		if placeholder.MatchString(member.Name) {
			detached := &document.Node{Line: member.Line} // so that the search cannot change n
			f.blanks = append(f.blanks, blank{path: path, written: member.Name, typ: t, node: detached})
			continue
		}
		// The member is a field of a struct, a value of a map, or unknown.
		memberType := cmp.Or(t.fields[member.Name].typ, t.elem, known()["string"])
		f.fill(memberType, member.Value, join(path, member.Name))
		kept = append(kept, member)
	}
	n.Fields = kept
}

// fillFreeText handles a command, an argument or the value of an environment variable. Such a text is
// a blank only if a template chooses among its parts.
func (f *filler) fillFreeText(t *knownType, n *document.Node, path string) {
	hasBranches := structure.MatchString(n.Value) || strings.Contains(n.Value, maskedEnd)
	if hasBranches {
		f.blanks = append(f.blanks, blank{path: path, written: n.Value, typ: t, node: n})
		n.Value = "$script" // a command that tells nothing
		return
	}
	// Give masked actions their braces back, so that they are not taken for variables of the shell.
	n.Value = masked.ReplaceAllString(n.Value, "{{ .$1 }}")
}

// fillValue replaces the value of n with a first guess if it has a placeholder. Otherwise it keeps the
// value as one to try for the blanks.
func (f *filler) fillValue(t *knownType, n *document.Node, path string) {
	if !placeholder.MatchString(n.Value) {
		if len(f.values) < maxValues && !slices.Contains(f.values, n.Value) {
			f.values = append(f.values, n.Value)
		}
		return
	}
	b := blank{path: path, written: n.Value, typ: t, node: n}
	f.blanks = append(f.blanks, b)
	asName := strings.ToLower(placeholder.ReplaceAllStringFunc(n.Value, nameFor))
	for _, guess := range []string{asName, "1", "false", ""} { // a string, a number, a boolean, null
		if b.set(guess) {
			return
		}
	}
}

// set gives the field a value, or null for "". It reports false, and changes nothing, if the field
// cannot have the value.
func (b blank) set(value string) bool {
	if value == "" && b.path == "metadata.name" {
		return false // without a name, nothing else is validated
	}
	for _, kind := range kindsFor(value) {
		candidate := document.Node{Kind: kind, Line: b.node.Line, Value: value}
		if len(check(b.typ, &candidate)) == 0 {
			*b.node = candidate
			return true
		}
	}
	return false
}

// kindsFor returns the JSON types to try for a value, in order.
func kindsFor(value string) []document.Kind {
	switch value {
	case "":
		return []document.Kind{document.Null}
	case "true", "false":
		return []document.Kind{document.Text, document.Number, document.Boolean}
	}
	return []document.Kind{document.Text, document.Number}
}

// search changes the blanks, one at a time, as long as that removes errors. It tries the usual values
// in all blanks first, and then also the values of the object's other fields.
func (f *filler) search(countErrors func() int) {
	fewest := countErrors()
	for _, values := range [][]string{usualValues, f.values} {
		for _, b := range f.blanks {
			fewest = b.setBest(values, fewest, countErrors)
		}
	}
}

// setBest gives the field the first of the values with which the object has the fewest errors, and
// returns their number. current is the number of errors now. The field keeps its value if none is better.
func (b blank) setBest(values []string, current int, countErrors func() int) (fewest int) {
	fewest = current
	best := *b.node
	for _, value := range values {
		if fewest == 0 {
			break
		}
		if !b.set(value) {
			continue
		}
		if count := countErrors(); count < fewest {
			fewest = count
			best = *b.node
		}
	}
	*b.node = best
	return fewest
}
