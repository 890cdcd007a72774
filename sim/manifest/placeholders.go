package manifest

import (
	"cmp"
	"encoding/json"
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"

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
const maskedEnd, maskedAction = "$__end", "$_0"

// withoutBraces parses a document again with its placeholders written as $NAME, because their braces
// may be what breaks YAML. The result has no Node if that fails, or if the structure is a template.
func withoutBraces(v document.Value) document.Value {
	if len(v.Head()) == len(v.Data) && !structure.Match(v.Data) {
		v.Node = document.Parse(placeholder.ReplaceAllFunc(v.Data, func(text []byte) []byte {
			if text[len(text)-1] != '}' {
				return text
			} else if nameFor(string(text)) == "end" {
				return []byte(maskedEnd)
			} else if text[len(text)-2] == '}' {
				return []byte(maskedAction + nameFor(string(text)))
			}
			return []byte("$" + nameFor(string(text)))
		}), v.Line)
	}
	return v
}

// nameFor returns a valid name that resembles a placeholder.
func nameFor(text string) string {
	return cmp.Or(strings.TrimLeft(nonWord.ReplaceAllString(text, ""), "0123456789"), "x")
}

// A blank is a field whose value has a placeholder.
type blank struct {
	path, written string
	typ           *knownType
	node          *document.Node
}

// A filler replaces the placeholders of one object.
type filler struct {
	blanks []blank
	values []string // the values to try: usualValues, and the values of other fields, such as a volume's name
}

// aroundPlaceholders reads a Job or CronJob that has placeholders, and reports false for any other
// object. It gives them the values with which the object has the fewest errors, so the errors that
// remain do not depend on them.
func (s *session) aroundPlaceholders(n *document.Node) bool {
	kind := readableOf(groupVersionKind{n.GetText("apiVersion"), n.GetText("kind")})
	if placeholder.MatchString(n.GetText("apiVersion")) {
		kind = readableOf(groupVersionKind{job.APIVersion, n.GetText("kind")})
	}
	if kind == nil || kind.kind == pod.Kind || markedAs(n) != "" {
		return false
	}
	before, object, f := s.progress(), strings.ReplaceAll(describe(n), maskedAction, "$"), filler{values: slices.Clone(usualValues)}
	if f.fill(known()[kind.known], n, ""); len(f.blanks) == 0 {
		return false
	}
	written := map[string]string{}
	for _, b := range f.blanks {
		written[b.path] = strings.ReplaceAll(b.written, maskedAction, "$")
	}
	isMalformed := len(check(known()[kind.known], n)) > 0
	if isMalformed || !slices.ContainsFunc(f.blanks, func(b blank) bool { return essential.MatchString(b.path) }) {
		if !isMalformed && len(f.blanks)*len(n.JSON()) < 1<<20 { // the product bounds the time
			f.search(func() int {
				defer s.undo(before)
				s.object(kind, n)
				return s.reported - before.reported
			})
		}
		s.object(kind, n)
	}
	found := Locate(errors.Join(s.errs[before.errs:]...), Place{File: s.file})
	s.errs = s.errs[:before.errs]
	for _, e := range found {
		hides := func(b blank) bool { return strings.HasPrefix(dotted.Replace(e.Field)+".", dotted.Replace(b.path)+".") }
		if e.Reason == ReasonUnknownField || !slices.ContainsFunc(f.blanks, hides) {
			e.Object, s.errs = object, append(s.errs, e)
		}
	}
	if len(s.entries) > before.entries {
		text, _ := json.Marshal(written) // strings can always be encoded
		field.Put(&s.entries[before.entries].object.GetObjectMeta().Annotations, placeholders.Annotation, string(text))
	} else if len(s.errs) == before.errs {
		s.leaveOut(ReasonPlaceholder, f.blanks[0].node.Line, document.Value{Line: n.Line, Node: n})
	}
	return true
}

// fill replaces the placeholders in n, which has the type t, with first guesses.
func (f *filler) fill(t *knownType, n *document.Node, path string) {
	for i, item := range n.Items {
		f.fill(cmp.Or(t.elem, t), item, path+"["+strconv.Itoa(i)+"]")
	}
	n.Fields = slices.DeleteFunc(n.Fields, func(field document.Field) bool {
		if placeholder.MatchString(field.Name) {
			f.blanks = append(f.blanks, blank{path, field.Name, t, &document.Node{Line: field.Line}})
			return true
		}
		f.fill(cmp.Or(t.fields[field.Name].typ, t.elem, known()["string"]), field.Value, join(path, field.Name))
		return false
	})
	b := blank{path, n.Value, t, n}
	switch {
	case freeText.MatchString(path) && (structure.MatchString(n.Value) || strings.Contains(n.Value, maskedEnd)):
		n.Value = "$script"
	case freeText.MatchString(path):
		n.Value = masked.ReplaceAllString(n.Value, "{{ .$1 }}") // not a variable of the shell
		return
	case !placeholder.MatchString(n.Value):
		if len(f.values) < 200 && !slices.Contains(f.values, n.Value) {
			f.values = append(f.values, n.Value)
		}
		return
	case !b.set(strings.ToLower(placeholder.ReplaceAllStringFunc(n.Value, nameFor))) && !b.set("1") && !b.set("false"):
		b.set("")
	}
	f.blanks = append(f.blanks, b)
}

// set gives the field a value, or null for "". It reports false if the value has the wrong type.
func (b blank) set(value string) bool {
	kinds := []document.Kind{document.Text, document.Number}
	if value == "" && b.path != "metadata.name" { // without a name, nothing else is validated
		kinds = []document.Kind{document.Null}
	} else if value == "true" || value == "false" {
		kinds = append(kinds, document.Boolean)
	}
	for _, kind := range kinds {
		if n := (document.Node{Kind: kind, Line: b.node.Line, Value: value}); len(check(b.typ, &n)) == 0 && (kind == document.Null || value != "") {
			*b.node = n
			return true
		}
	}
	return false
}

// search changes the blanks, one at a time, as long as that removes errors.
func (f *filler) search(countErrors func() int) {
	fewest := countErrors()
	for _, values := range [][]string{usualValues, f.values} {
		for _, b := range f.blanks {
			best := *b.node
			for _, value := range values {
				if fewest > 0 && b.set(value) {
					if count := countErrors(); count < fewest {
						fewest, best = count, *b.node
					}
				}
			}
			*b.node = best
		}
	}
}
