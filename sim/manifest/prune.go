package manifest

import (
	"encoding/json"
	"reflect"
	"slices"
	"strconv"

	"github.com/jobsim/jobsim/internal/input/document"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/pod"
)

// pruner removes the fields that jobsim's Go types lack from a validated manifest. Those few fields
// are server-managed metadata, or need a feature gate that is off by default.
type pruner struct {
	object   Place // the file and the name of the object, for the warnings
	warnings []Warning
	dropped  []string // the paths of the removed fields that had a value
}

// warn adds a warning about one field. The text continues a sentence that begins with the path.
func (p *pruner) warn(line int, path, text string, reason Reason) {
	place := Place{File: p.object.File, Line: line, Object: p.object.Object, Field: path}
	p.warnings = append(p.warnings, Warning{Place: place, Text: path + " " + text, Reason: reason})
}

// prune returns n without the fields that t lacks, and without nulls and empty lists and maps.
func (p *pruner) prune(n *document.Node, t reflect.Type, path string) *document.Node {
	t = field.PointedTo(t)
	switch {
	case n.Kind == document.List && t.Kind() == reflect.Slice:
		out := document.Node{Kind: n.Kind, Line: n.Line, Items: make([]*document.Node, len(n.Items))}
		for i, item := range n.Items {
			out.Items[i] = p.prune(item, t.Elem(), path+"["+strconv.Itoa(i)+"]")
		}
		return &out
	case n.Kind == document.Object && field.JSONFields(t) != nil:
		out := &document.Node{Kind: n.Kind, Line: n.Line, Fields: p.fields(n.Fields, field.JSONFields(t), path)}
		if t == reflect.TypeFor[pod.Spec]() {
			p.warnOfSpec(out, path)
		}
		return out
	}
	return n
}

// fields returns the fields of an object that have a type in types and are not empty, each pruned in
// turn. It warns about each other field that has a value. path is the path of the object.
func (p *pruner) fields(fields []document.Field, types map[string]reflect.Type, path string) []document.Field {
	var kept []document.Field
	for _, f := range fields {
		fieldPath := join(path, f.Name)
		t, isSimulated := types[f.Name]
		if !isSimulated {
			if !f.Value.IsEmpty() && !slices.Contains(serverManaged, f.Name) {
				p.warn(f.Line, fieldPath, "is known to Kubernetes but not simulated; left out", ReasonNotSimulated)
				p.dropped = append(p.dropped, fieldPath)
			}
			continue
		}
		isCollection := t.Kind() == reflect.Slice || t.Kind() == reflect.Map
		isEmptyCollection := isCollection && f.Value.IsEmpty()
		if f.Value.Kind == document.Null || isEmptyCollection {
			continue
		}
		f.Value = p.prune(f.Value, t, fieldPath)
		kept = append(kept, f)
	}
	return kept
}

// warnOfSpec adds a warning for each field of a pod spec that is not simulated and could change the outcome.
func (p *pruner) warnOfSpec(n *document.Node, path string) {
	var spec pod.Spec
	if json.Unmarshal(n.JSON(), &spec) != nil {
		return // decoding the whole object reports the error
	}
	unsimulated(&spec, func(applies bool, at field.Path, effect string) {
		if applies {
			p.warn(n.LineOf(string(at)), join(path, string(at)), "is not simulated: in a real cluster, "+effect, "")
		}
	})
	slices.SortStableFunc(p.warnings, func(a, b Warning) int { return a.Line - b.Line })
}
