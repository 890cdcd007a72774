package kubectl

import (
	"cmp"
	"fmt"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
)

// DescribeOptions configures [Describe].
type DescribeOptions struct {
	// Now is the current time, which is used to compute ages.
	Now time.Time
	// Events lists the events that involve the object, in any order.
	Events []*jobsim.Event
	// HideEvents omits the Events section, as kubectl describe does by default
	// when it shows several objects.
	HideEvents bool
	// Legacy labels a Job's active pods as "Running", as kubectl 1.2 did.
	Legacy bool
}

// Describe returns the output of kubectl describe for object, or "" if object
// is nil. For a kind that has no dedicated format, it shows only the name,
// namespace, labels, annotations and events.
func Describe(object jobsim.Object, o DescribeOptions) string {
	if field.IsNil(object) {
		return ""
	}
	if describe := resourceOf(object).describe; describe != nil {
		return describe(object, o)
	}
	m := object.GetObjectMeta()
	w := newDescribeWriter(m)
	w.labels("", "Labels", m.Labels)
	w.annotations("", m.Annotations)
	w.events(o)
	return w.String()
}

// describeWriter builds the output of "kubectl describe". Each line has a title, a tab and a value,
// and is indented by two spaces per level. The values within a section are aligned.
type describeWriter struct {
	text strings.Builder
	tabs *tabwriter.Writer
}

// newDescribeWriter starts the description of an object with its name and namespace.
func newDescribeWriter(m *jobsim.ObjectMeta) *describeWriter {
	w := &describeWriter{}
	w.tabs = tabwriter.NewWriter(&w.text, 0, 8, 2, ' ', 0)
	w.line(0, "Name:\t%s", m.Name)
	w.line(0, "Namespace:\t%s", m.Namespace)
	return w
}

// line writes one line at the given indentation level. The write cannot fail, because the
// underlying writer is a strings.Builder.
func (w *describeWriter) line(level int, format string, args ...any) {
	text := strings.Repeat("  ", level) + fmt.Sprintf(format, args...) + "\n"
	_, _ = w.tabs.Write([]byte(terminalEscaper.Replace(text)))
}

// given writes a "kubectl describe" line for an optional field, unless value is nil.
func given[T any](w *describeWriter, format string, value *T) {
	if value != nil {
		w.line(0, format, *value)
	}
}

// some writes a "kubectl describe" line for a string field, unless text is empty.
func (w *describeWriter) some(level int, format, text string) {
	if text != "" {
		w.line(level, format, text)
	}
}

// flush ends a section. Later lines are aligned independently of earlier lines.
func (w *describeWriter) flush() { _ = w.tabs.Flush() }

func (w *describeWriter) String() string {
	w.flush()
	return w.text.String()
}

// list writes a title followed by one value per line, or by <none> if there are no values.
func (w *describeWriter) list(indent, title string, values []string) {
	if len(values) == 0 {
		w.line(0, "%s%s:\t<none>", indent, title)
		return
	}
	w.line(0, "%s%s:\t%s", indent, title, values[0])
	for _, value := range values[1:] {
		w.line(0, "\t%s", value)
	}
}

// labels writes labels or a node selector as key=value lines, sorted by key.
func (w *describeWriter) labels(indent, title string, labels map[string]string) {
	w.list(indent, title, labelTerms(labels))
}

// lastAppliedAnnotation is the annotation in which "kubectl apply" stores the last applied
// manifest. "kubectl describe" hides it.
const lastAppliedAnnotation = "kubectl.kubernetes.io/last-applied-configuration"

// maxAnnotation is the maximum length of an annotation line, in bytes. A longer value is moved
// below its key and truncated.
const maxAnnotation = 140

// annotations writes annotations, sorted by key. A long or multi-line value goes below its key.
func (w *describeWriter) annotations(indent string, annotations map[string]string) {
	var values []string
	for _, key := range field.Keys(annotations) {
		if key == lastAppliedAnnotation {
			continue
		}
		values = append(values, annotationLines(key, strings.TrimSuffix(annotations[key], "\n"))...)
	}
	w.list(indent, "Annotations", values)
}

func annotationLines(key, value string) []string {
	if len(key)+len(value)+2 <= maxAnnotation && !strings.Contains(value, "\n") {
		return []string{key + ": " + value}
	}
	lines := []string{key + ":"}
	for text := range strings.SplitSeq(value, "\n") {
		if len(text) > maxAnnotation-2 {
			text = text[:maxAnnotation-2] + "..."
		}
		lines = append(lines, "  "+text)
	}
	return lines
}

func (w *describeWriter) controlledBy(m *jobsim.ObjectMeta) {
	if owner := m.ControllerOf(); owner != nil {
		w.line(0, "Controlled By:\t%s/%s", owner.Kind, owner.Name)
	}
}

// stamp formats a time for "kubectl describe". It always uses UTC, whereas kubectl uses the local
// time zone.
func stamp(t time.Time) string { return t.UTC().Format(time.RFC1123Z) }

// events writes the Events section, unless o.HideEvents is set.
func (w *describeWriter) events(o DescribeOptions) {
	if o.HideEvents {
		return
	}
	if len(o.Events) == 0 {
		w.line(0, "Events:\t<none>")
		return
	}
	w.flush()
	w.line(0, "Events:")
	w.line(1, "Type\tReason\tAge\tFrom\tMessage")
	w.line(1, "----\t------\t----\t----\t-------")
	for _, e := range byLastTimestamp(o.Events) {
		w.line(1, "%s\t%s\t%s\t%s\t%s",
			e.Type, e.Reason, eventInterval(o.Now, e), cmp.Or(e.Source.Component, e.ReportingController), eventMessage(e))
	}
}

func eventMessage(e *jobsim.Event) string {
	message := strings.TrimSpace(e.Message)
	if e.InvolvedObject.FieldPath != "" {
		return e.InvolvedObject.FieldPath + ": " + message
	}
	return message
}
