package httpapi

import (
	"cmp"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/duration"
	"k8s.io/client-go/util/jsonpath"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/sim/kube/internal/objects"
	"github.com/jobsim/jobsim/sim/kubectl"
)

// A view is the form in which a client asks to receive objects: whole, as metadata only, or as a Table for kubectl.
type view int

const (
	asObject view = iota
	asMetadata
	asTable
)

// view returns the client's first choice in the Accept header. The encoding is always JSON.
func (r *request) view() view {
	switch first, _, _ := strings.Cut(r.Header.Get("Accept"), ","); {
	case strings.Contains(first, "as=Table"):
		return asTable
	case strings.Contains(first, "as=PartialObjectMetadata"):
		return asMetadata
	}
	return asObject
}

// present converts o to the form that the Accept header asks for: the whole object, its metadata or a Table. s is used
// only for a Table, and may otherwise be nil.
func (r *request) present(s Store, o objects.Object) runtime.Object {
	switch r.view() {
	case asTable:
		return r.table(s, metav1.ListMeta{ResourceVersion: o.GetResourceVersion()}, []objects.Object{o})
	case asMetadata:
		return metadataOf(o)
	}
	return objects.WithKind(clientView(o), r.gvk)
}

func metadataOf(o objects.Object) runtime.Object {
	m := meta.AsPartialObjectMetadata(o)
	m.TypeMeta = metaType("PartialObjectMetadata")
	return m
}

func metaType(kind string) metav1.TypeMeta {
	return metav1.TypeMeta{APIVersion: metav1.SchemeGroupVersion.String(), Kind: kind}
}

// presentList converts items to the form that the Accept header asks for: a list of objects, a list of their metadata
// or a Table.
func (r *request) presentList(s Store, m metav1.ListMeta, items []objects.Object) runtime.Object {
	list := &metav1.List{TypeMeta: metav1.TypeMeta{APIVersion: r.gvk.GroupVersion().String(), Kind: r.gvk.Kind + "List"}, ListMeta: m}
	switch r.view() {
	case asTable:
		return r.table(s, m, items)
	case asMetadata:
		list.TypeMeta = metaType("PartialObjectMetadataList")
	}
	list.Items = make([]runtime.RawExtension, len(items))
	for i, o := range items {
		item := r.present(s, o)
		if r.view() != asMetadata && objects.IsBuiltin(o) { // kube-apiserver names a built-in kind only on the list
			item.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{})
		}
		list.Items[i].Object = item
	}
	return list
}

func (r *request) table(s Store, m metav1.ListMeta, items []objects.Object) *metav1.Table {
	t := &metav1.Table{TypeMeta: metaType("Table"), ListMeta: m, Rows: make([]metav1.TableRow, len(items))}
	for i, o := range items {
		row := &t.Rows[i]
		now := s.Sim().Now()
		if simulated := s.Simulated(o); simulated != nil {
			t.ColumnDefinitions, row.Cells = simulatedRow(simulated, now)
		} else {
			t.ColumnDefinitions, row.Cells = r.genericRow(o, now)
		}
		switch metav1.IncludeObjectPolicy(r.query.Get("includeObject")) {
		case metav1.IncludeNone:
		case metav1.IncludeObject:
			row.Object.Object = objects.WithKind(clientView(o), r.gvk)
		default:
			row.Object.Object = metadataOf(o)
		}
	}
	return t
}

// simulatedRow returns the Table columns and cells that kubectl get prints for a Job, CronJob, Pod, Node or Event.
func simulatedRow(o jobsim.Object, now time.Time) (columns []metav1.TableColumnDefinition, cells []any) {
	for _, cell := range kubectl.Cells(now, o) {
		words := strings.Fields(cell.Heading)
		for i, word := range words {
			words[i] = word[:1] + strings.ToLower(word[1:])
		}
		c := metav1.TableColumnDefinition{Name: strings.Join(words, " "), Type: "string"}
		if cell.Wide {
			c.Priority = 1
		}
		if c.Name == "Name" {
			c.Format = "name"
		}
		columns, cells = append(columns, c), append(cells, cell.Text)
	}
	return columns, cells
}

// column is one of the additionalPrinterColumns of a CustomResourceDefinition.
type column struct {
	metav1.TableColumnDefinition
	JSONPath string `json:"jsonPath"`
}

// genericRow returns the Table columns and cells for a kind that jobsim has no printer for. They are o's name, followed
// by the resource's additionalPrinterColumns or, if there are none, o's age.
func (r *resource) genericRow(o objects.Object, now time.Time) (columns []metav1.TableColumnDefinition, cells []any) {
	columns = []metav1.TableColumnDefinition{{Name: "Name", Type: "string", Format: "name"}}
	cells = []any{o.GetName()}
	if len(r.columns) == 0 {
		age := duration.HumanDuration(now.Sub(o.GetCreationTimestamp().Time))
		return append(columns, metav1.TableColumnDefinition{Name: "Age", Type: "date"}), append(cells, age)
	}
	content, _ := runtime.DefaultUnstructuredConverter.ToUnstructured(o) // after an error, the cells are empty
	for _, c := range r.columns {
		columns = append(columns, c.TableColumnDefinition)
		cells = append(cells, c.cell(content, now))
	}
	return columns, cells
}

// cell returns the column's value for an object, or nil if it has none.
func (c column) cell(content map[string]any, now time.Time) any {
	path := jsonpath.New(c.Name).AllowMissingKeys(true)
	parseErr := path.Parse("{" + c.JSONPath + "}")
	found, err := path.FindResults(content)
	if cmp.Or(parseErr, err) != nil || len(found) == 0 || len(found[0]) == 0 {
		return nil
	}
	value := found[0][0].Interface()
	if text, ok := value.(string); ok && c.Type == "date" {
		if at, err := time.Parse(time.RFC3339, text); err == nil {
			return duration.HumanDuration(now.Sub(at))
		}
	}
	return value
}
