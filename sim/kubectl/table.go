package kubectl

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/liggitt/tabwriter"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/text/legible"
)

// TableOptions control how a table is printed. The zero value matches kubectl get without flags.
type TableOptions struct {
	// Wide adds the columns of -o wide.
	Wide bool
	// NoHeaders omits the line of column headings.
	NoHeaders bool
	// WithNamespace adds the NAMESPACE column of --all-namespaces.
	WithNamespace bool
	// WithKind prefixes each name with its kind, as in job.batch/pi. kubectl get does so when it
	// lists several kinds.
	WithKind bool
	// ShowLabels adds the LABELS column.
	ShowLabels bool
	// LabelColumns adds a column for each of these label keys.
	LabelColumns []string
	// Legacy prints the columns of kubectl 1.2 and, like that release, hides finished pods.
	Legacy bool
	// ShowAll includes finished pods, like the -a flag of kubectl 1.2. It matters only if
	// [TableOptions.Legacy] is set.
	ShowAll bool
}

type column struct {
	header string
	// wide is true if the column is shown only with -o wide.
	wide bool
}

// columnsOf parses a comma-separated list of column headers. A leading "+" marks a column that is
// shown only with -o wide.
func columnsOf(headers string) (list []column) {
	for header := range strings.SplitSeq(headers, ",") {
		header, wide := strings.CutPrefix(header, "+")
		list = append(list, column{header, wide})
	}
	return list
}

// view defines the "kubectl get" table for a kind: its columns, and a function that returns an
// object's cells.
type view struct {
	columns []column
	cells   func(now time.Time, o jobsim.Object) []string
	// prefix is the kind printed before each name, as in "pod/NAME", if WithKind is set. It
	// defaults to the resource's singular name.
	prefix string
	// hidden reports whether an object is left out of the table unless ShowAll is set. If hidden is
	// nil, every object is shown.
	hidden func(o jobsim.Object) bool
}

// genericView is the API server's default table for kinds that define no columns (upstream:
// rest.NewDefaultTableConvertor).
var genericView = view{
	columns: columnsOf("NAME,AGE"),
	cells: func(now time.Time, o jobsim.Object) []string {
		m := o.GetObjectMeta()
		return []string{m.Name, since(now, m.CreationTimestamp)}
	},
}

// WriteTable prints the table of kubectl get, with one row for each object and ages as of the given
// time. The objects must be of one kind. It prints nothing if there are none. Rows keep the given
// order; kubectl itself sorts by namespace and name.
func WriteTable[T jobsim.Object](w io.Writer, now time.Time, objects []T, o TableOptions) error {
	if field.IsNil(w) {
		return errNilWriter
	}
	t, err := tableOf(now, objects, o)
	if err != nil {
		return err
	}
	_, err = t.write(newTabber(w, o), o)
	return err
}

var errNilWriter = errors.New("kubectl: the writer is nil")

// row is the table row for one object. It does not retain the object, because a table may have a
// million rows.
type row struct {
	namespace, name string
	line            []string // a cell for each column that is shown
}

// table is the tabular output of "kubectl get" for one resource.
type table struct {
	// kind, such as "job.batch", is printed before each name if TableOptions.WithKind is set.
	kind    string
	columns []column
	rows    []row
	// If bare is true, the headers are printed even without rows, as kubectl 1.2 did when it hid
	// every object.
	bare bool
	// If uncut is true, cells keep their line breaks. "kubectl events" keeps them, and "kubectl
	// get" does not.
	uncut bool
}

// add appends a row for an object. cells must have one entry for each column of the table.
func (t *table) add(m *jobsim.ObjectMeta, cells []string, o TableOptions) {
	t.rows = append(t.rows, row{m.Namespace, m.Name, slices.Clone(t.line(m, cells, o))})
}

// sortByKey sorts the rows by namespace/name, like byKey.
func (t *table) sortByKey() {
	slices.SortStableFunc(t.rows, func(a, b row) int {
		if a.namespace == b.namespace {
			return strings.Compare(a.name, b.name)
		}
		return strings.Compare(a.namespace+"/", b.namespace+"/")
	})
}

func (t *table) isEmpty() bool { return len(t.rows) == 0 && !t.bare }

// lines returns the cells of the table, line by line, starting with the headers. It returns nil if
// the table has no rows, unless t.bare is set.
func (t *table) lines(o TableOptions) [][]string {
	if t.isEmpty() {
		return nil
	}
	lines := make([][]string, 0, len(t.rows)+1)
	if !o.NoHeaders {
		lines = append(lines, t.headers(o))
	}
	for i := range t.rows {
		lines = append(lines, t.rows[i].line)
	}
	var padding []string
	if len(lines) > 0 && !o.Legacy && !t.uncut {
		padding = paddingOf(lines)
	}
	for _, line := range lines {
		for i, text := range line {
			line[i] = t.cell(text)
		}
	}
	for i, blanks := range padding {
		lines[0][i] += blanks
	}
	return lines
}

// paddingOf returns the spaces that widen each cell of a table's first line to its column's width.
// The last cell gets none. A column's width is the byte length of its longest cell before
// truncation and escaping (upstream: printTable of cli-runtime since 1.37).
func paddingOf(lines [][]string) []string {
	padding := make([]string, len(lines[0])-1)
	for column := range padding {
		widest := 0
		for _, line := range lines {
			widest = max(widest, len(line[column]))
		}
		padding[column] = strings.Repeat(" ", widest-len(lines[0][column]))
	}
	return padding
}

func (t *table) headers(o TableOptions) []string {
	var line []string
	if o.WithNamespace {
		line = append(line, "NAMESPACE")
	}
	for _, c := range t.columns {
		if o.Wide || !c.wide {
			line = append(line, c.header)
		}
	}
	for _, key := range o.LabelColumns {
		line = append(line, strings.ToUpper(key[strings.LastIndex(key, "/")+1:]))
	}
	if o.ShowLabels {
		line = append(line, "LABELS")
	}
	return line
}

func (t *table) line(m *jobsim.ObjectMeta, cells []string, o TableOptions) []string {
	var line []string
	if o.WithNamespace {
		line = append(line, m.Namespace)
	}
	for i, c := range t.columns {
		if c.wide && !o.Wide {
			continue
		}
		text := cells[i]
		if c.header == "NAME" && o.WithKind {
			text = t.kind + "/" + text
		}
		line = append(line, text)
	}
	for _, key := range o.LabelColumns {
		line = append(line, labelCell(m.Labels, key, o.Legacy))
	}
	if o.ShowLabels {
		line = append(line, formatLabels(m.Labels))
	}
	return line
}

// labelCell returns the value of a label for a --label-columns cell. A missing label is blank, or
// "<none>" in the format of kubectl 1.2.
func labelCell(labels map[string]string, key string, legacy bool) string {
	value, ok := labels[key]
	if !ok && legacy {
		return "<none>"
	}
	return value
}

// formatLabels formats labels as "a=b,c=d". Like apimachinery's labels.FormatLabels, it sorts the
// whole key=value strings rather than the keys.
func formatLabels(labels map[string]string) string {
	terms := labelTerms(labels)
	slices.Sort(terms)
	return orNone(strings.Join(terms, ","))
}

// labelTerms returns a key=value string for each label, sorted by key.
func labelTerms(labels map[string]string) []string {
	return legible.Each(field.Keys(labels), func(key string) string { return key + "=" + labels[key] })
}

// terminalEscaper escapes terminal control characters in strings from the cluster, as cli-runtime's
// printers.WriteEscaped does.
var terminalEscaper = strings.NewReplacer("\x1b", "^[", "\r", "\\r")

// cell escapes a string for a table cell. It truncates the string at the first line break, unless
// t.uncut is set.
func (t *table) cell(text string) string {
	if i := strings.IndexAny(text, "\f\n\r"); i >= 0 && !t.uncut {
		return terminalEscaper.Replace(text[:i]) + "..."
	}
	return terminalEscaper.Replace(text)
}

// tabber aligns cells as kubectl does (cli-runtime's GetNewTabWriter). It remembers how wide each
// column has been, so that the lines of a watch stay aligned with those above.
type tabber struct {
	*tabwriter.Writer
	text bytes.Buffer // buffers the tabwriter's output, so that only whole lines are passed on
	to   io.Writer
}

func newTabber(w io.Writer, o TableOptions) *tabber {
	minWidth := 6
	if o.Legacy {
		minWidth = 10
	}
	t := &tabber{to: w}
	t.Writer = tabwriter.NewWriter(&t.text, minWidth, 4, 3, ' ', tabwriter.RememberWidths)
	return t
}

// write aligns and prints the given lines of cells.
func (t *tabber) write(lines [][]string) error {
	for _, line := range lines {
		fmt.Fprintln(t.Writer, strings.Join(line, "\t")) // writing to a buffer cannot fail
	}
	_ = t.Flush()
	_, err := t.text.WriteTo(t.to)
	return err
}

// flushInterval is how many rows kubectl get writes before it flushes its
// tabwriter (upstream: flushInterval of cli-runtime since 1.37).
const flushInterval = 100

// write prints the table, and reports whether it printed anything.
func (t *table) write(tabs *tabber, o TableOptions) (bool, error) {
	lines := t.lines(o)
	block := len(lines)
	if !o.Legacy && !t.uncut {
		block = len(lines) - len(t.rows) + flushInterval
	}
	for rest := lines; len(rest) > 0; block = flushInterval {
		n := min(block, len(rest))
		if err := tabs.write(rest[:n]); err != nil {
			return false, fmt.Errorf("writing a table: %w", err)
		}
		rest = rest[n:]
	}
	return len(lines) > 0, nil
}
