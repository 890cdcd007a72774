package kubectl

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/liggitt/tabwriter"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	cliprinters "k8s.io/cli-runtime/pkg/printers"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	_ "k8s.io/kubernetes/pkg/apis/batch/install" // registers the API group's types in legacyscheme.Scheme
	_ "k8s.io/kubernetes/pkg/apis/core/install"  // registers the API group's types in legacyscheme.Scheme
	"k8s.io/kubernetes/pkg/printers"
	"k8s.io/kubernetes/pkg/printers/internalversion"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/kubectl"
)

// converted converts between a jobsim type and the matching Kubernetes type through JSON.
func converted[To any](from any) *To {
	raw, err := json.Marshal(from)
	if err != nil {
		panic(fmt.Errorf("writing %T: %w", from, err))
	}
	var to To
	if err := json.Unmarshal(raw, &to); err != nil {
		panic(fmt.Errorf("reading %s: %w", raw, err))
	}
	return &to
}

// objects is a list of Kubernetes objects of one kind.
type objects struct {
	kind  schema.GroupVersionKind
	items []runtime.Object
}

func realObjects[To, From any](kind schema.GroupVersionKind, list []From) objects {
	o := objects{kind: kind}
	for i := range list {
		o.items = append(o.items, any(converted[To](list[i])).(runtime.Object))
	}
	return o
}

func realJobs(list []*job.Job) objects {
	return realObjects[batchv1.Job](batchv1.SchemeGroupVersion.WithKind("Job"), list)
}

func realCronJobs(list []*cronjob.CronJob) objects {
	return realObjects[batchv1.CronJob](batchv1.SchemeGroupVersion.WithKind("CronJob"), list)
}

// realPods converts pods to Kubernetes' type. Like a kubelet, it copies status.podIP into
// status.podIPs, a list that jobsim does not have.
func realPods(list []*pod.Pod) objects {
	pods := realObjects[corev1.Pod](corev1.SchemeGroupVersion.WithKind("Pod"), list)
	for _, o := range pods.items {
		if status := &o.(*corev1.Pod).Status; status.PodIP != "" {
			status.PodIPs = []corev1.PodIP{{IP: status.PodIP}}
		}
	}
	return pods
}

func realEvents(list []jobsim.Event) objects {
	return realObjects[corev1.Event](corev1.SchemeGroupVersion.WithKind("Event"), list)
}

func realNodes(list []jobsim.Object) objects {
	return realObjects[corev1.Node](corev1.SchemeGroupVersion.WithKind("Node"), list)
}

// internal converts an object to the API server's internal version.
func internal(kind schema.GroupVersionKind, o runtime.Object) runtime.Object {
	return as(schema.GroupVersion{Group: kind.Group, Version: runtime.APIVersionInternal}, o)
}

// served returns an object as the API server would serve it, after a round trip through the internal version.
func served(kind schema.GroupVersionKind, o runtime.Object) runtime.Object {
	return as(kind.GroupVersion(), internal(kind, o))
}

func as(version schema.GroupVersion, o runtime.Object) runtime.Object {
	converted, err := legacyscheme.Scheme.ConvertToVersion(o, version)
	if err != nil {
		panic(fmt.Errorf("converting %T: %w", o, err))
	}
	return converted
}

// printer implements kubectl get with the real code: the API server's table generator and kubectl's
// table printer.
type printer struct {
	bytes.Buffer
	server  *printers.HumanReadableGenerator
	options kubectl.TableOptions
	writer  cliprinters.ResourcePrinter // nil until the kind is known
	tabs    *tabwriter.Writer
}

func newPrinter(o kubectl.TableOptions) *printer {
	p := &printer{server: printers.NewTableGenerator().With(internalversion.AddHandlers), options: o}
	p.tabs = cliprinters.GetNewTabWriter(&p.Buffer)
	return p
}

// print writes the objects as a table. Later calls add rows to the same table.
func (p *printer) print(o objects) {
	if len(o.items) == 0 {
		return
	}
	if p.writer == nil {
		p.writer = cliprinters.NewTablePrinter(cliprinters.PrintOptions{
			Wide: p.options.Wide, NoHeaders: p.options.NoHeaders, WithNamespace: p.options.WithNamespace,
			WithKind: p.options.WithKind, Kind: o.kind.GroupKind(),
			ShowLabels: p.options.ShowLabels, ColumnLabels: slices.Clone(p.options.LabelColumns),
		})
	}
	table := &metav1.Table{}
	for _, item := range o.items {
		one := p.table(o.kind, item)
		table.ColumnDefinitions = one.ColumnDefinitions
		table.Rows = append(table.Rows, one.Rows...)
	}
	if err := p.writer.PrintObj(table, p.tabs); err != nil {
		panic(fmt.Errorf("printing: %w", err))
	}
	_ = p.tabs.Flush() // writing to a buffer cannot fail
}

// table returns the API server's table for one object, generated from its internal version with all columns.
func (p *printer) table(kind schema.GroupVersionKind, o runtime.Object) *metav1.Table {
	table, err := p.server.GenerateTable(internal(kind, o), printers.GenerateOptions{Wide: true})
	if err != nil {
		panic(fmt.Errorf("printing a %s: %w", kind.Kind, err))
	}
	return table
}
