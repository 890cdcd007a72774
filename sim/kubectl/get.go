package kubectl

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/text/legible"
)

// get implements "kubectl get".
func (s *session) get() error {
	if s.isEmpty() {
		if err := say(s.errOut, "You must specify the type of resource to get. Use \"kubectl api-resources\" for a complete list of supported resources.\n"); err != nil {
			return err
		}
		return errorf("Required resource not specified.\nUse \"kubectl explain <resource>\" for a detailed description of that resource (e.g. kubectl explain pods).\nSee 'kubectl get -h' for help and examples")
	}
	output, err := s.output()
	if err != nil {
		return err
	}
	sel, err := s.selection(true)
	if err != nil {
		return err
	}
	if s.flag("watch") || s.flag("watch-only") {
		return s.watch(sel, output)
	}
	if output == "" || output == "wide" {
		return s.getTables(sel)
	}
	return s.getObjects(sel, output)
}

// outputFormats lists all of kubectl's -o formats, in kubectl's order.
var outputFormats = []string{
	"json", "yaml", "kyaml", "name", "go-template", "go-template-file", "template",
	"templatefile", "jsonpath", "jsonpath-as-json", "jsonpath-file",
	"custom-columns", "custom-columns-file", "wide",
}

// withoutTemplate maps each simulated output format that needs a template to kubectl's error
// message for a missing template.
var withoutTemplate = map[string]string{
	"jsonpath":       "template format specified but no template given",
	"go-template":    "template format specified but no template given",
	"template":       "template format specified but no template given",
	"custom-columns": "custom-columns format specified but no custom columns given",
}

// output validates -o and returns the format: "", wide, json, yaml, name, jsonpath=TEMPLATE,
// go-template=TEMPLATE or custom-columns=COLUMNS.
func (s *session) output() (string, error) {
	output := s.text("output", "")
	if s.changed("template") {
		output = cmp.Or(output, "go-template") + "=" + s.text("template", "")
	}
	switch {
	case output == "" || output == "wide":
		return output, nil
	case s.flag("show-labels"):
		return "", errorf("--show-labels option cannot be used with %s printer", output)
	case strings.HasPrefix(output, "custom-columns") && len(s.list("label-columns")) > 0:
		return "", errorf("--label-columns option cannot be used with %s printer", output)
	case output == "json" || output == "yaml" || output == "name":
		return output, nil
	}
	format, template, _ := strings.Cut(output, "=")
	if missing := withoutTemplate[format]; missing != "" {
		if template == "" {
			return "", errorf("%s", missing)
		}
		return output, nil
	}
	if slices.Contains(outputFormats, format) {
		return "", errorf("the output format %q is not simulated", format)
	}
	return "", errorf("unable to match a printer suitable for the output format %q, allowed formats are: %s",
		output, strings.Join(slices.Sorted(slices.Values(outputFormats)), ","))
}

// group is a set of objects of one resource, which kubectl prints as one table.
type group struct {
	resource *resource
	named    []jobsim.Object // the objects that were requested by name
}

// groups splits the selected objects into the tables that "kubectl get" prints. Each listed
// resource gets a table, even if empty. Consecutive named objects of one resource share a table.
func (s *session) groups(sel *selection) (groups []group, missing []error) {
	for _, r := range sel.resources {
		groups = append(groups, group{resource: r})
	}
	if len(sel.named) == 0 {
		return groups, nil
	}
	objects, missing := s.resolved(sel)
	for _, o := range objects {
		r := s.kinds.of(o)
		if n := len(groups); n == 0 || groups[n-1].resource != r {
			groups = append(groups, group{resource: r})
		}
		last := &groups[len(groups)-1]
		last.named = append(last.named, o)
	}
	return groups, missing
}

// objects returns the objects that belong in one table of "kubectl get".
func (s *session) objects(g group, sel *selection) []jobsim.Object {
	if len(sel.named) > 0 {
		return g.named
	}
	return s.listed(g.resource, sel)
}

// table builds the table that "kubectl get" prints for a group. To save memory on long lists, it
// discards each object after building its row, unless --sort-by needs the objects.
func (s *session) table(g group, sel *selection, o TableOptions) (*table, error) {
	o.WithNamespace = o.WithNamespace && !g.resource.clusterScoped
	if len(sel.named) == 0 && s.text("sort-by", "") == "" {
		t := g.resource.table(s.now, s.eachListed(g.resource, sel), o)
		t.sortByKey()
		return t, nil
	}
	objects := s.objects(g, sel)
	if err := s.sort(objects); err != nil {
		return nil, err
	}
	return g.resource.table(s.now, slices.Values(objects), o), nil
}

func (s *session) tableOptions(groups []group) TableOptions {
	several := slices.ContainsFunc(groups, func(g group) bool { return g.resource != groups[0].resource })
	return TableOptions{
		Wide:          s.text("output", "") == "wide",
		NoHeaders:     s.flag("no-headers"),
		WithNamespace: s.flag("all-namespaces"),
		WithKind:      several || s.flag("show-kind"),
		ShowLabels:    s.flag("show-labels"),
		LabelColumns:  s.list("label-columns"),
		Legacy:        s.legacy,
		ShowAll:       s.flag("show-all"),
	}
}

func (s *session) getTables(sel *selection) error {
	groups, missing := s.groups(sel)
	o := s.tableOptions(groups)
	tables := make([]*table, len(groups))
	for i, g := range groups {
		var err error
		if tables[i], err = s.table(g, sel, o); err != nil {
			return err
		}
	}
	written := false
	for _, t := range tables {
		if !t.isEmpty() && written && !o.NoHeaders {
			if err := say(s.out, ""); err != nil {
				return err
			}
		}
		printed, err := t.write(newTabber(s.out, o), o)
		if err != nil {
			return err
		}
		written = written || printed
	}
	if !written && len(missing) == 0 && !s.flag("ignore-not-found") && !s.legacy {
		return s.nothingFound()
	}
	return errors.Join(missing...)
}

// nothingFound prints "No resources found" to standard error. An empty result is not an error.
func (s *session) nothingFound() error {
	if s.flag("all-namespaces") {
		return say(s.errOut, "No resources found")
	}
	return say(s.errOut, "No resources found in %s namespace.", legible.Line(s.namespace))
}

// getObjects prints the selected objects in a format other than a table. A single object requested
// by name is printed on its own, and any other selection as a List.
func (s *session) getObjects(sel *selection, output string) error {
	objects, missing := s.resolved(sel)
	single := sel.isSingle()
	if single && len(objects) == 0 {
		return errors.Join(missing...)
	}
	if len(objects) == 0 && s.flag("ignore-not-found") {
		return nil
	}
	if !single {
		if err := s.sort(objects); err != nil {
			return err
		}
	}
	if err := s.writeObjects(objects, output, single); err != nil {
		return err
	}
	return errors.Join(missing...)
}

func (s *session) writeObjects(objects []jobsim.Object, output string, single bool) error {
	w := s.out
	if template, ok := strings.CutPrefix(output, "jsonpath="); ok {
		return writeJSONPath(w, objects, template, single)
	}
	if template, ok := strings.CutPrefix(strings.TrimPrefix(output, "go-"), "template="); ok {
		return writeTemplate(w, objects, template, single)
	}
	if columns, ok := strings.CutPrefix(output, "custom-columns="); ok {
		return s.writeCustomColumns(objects, columns)
	}
	if output == "name" {
		for _, o := range objects {
			if err := say(w, "%s", Reference(o)); err != nil {
				return err
			}
		}
		return nil
	}
	if !single && !s.generates && len(objects) > 0 {
		return writeList(w, objects, output)
	}
	document, err := documentOf(objects, single)
	if err != nil {
		return err
	}
	if s.generates {
		addEmptyFields(asFields(document))
	}
	text, err := encode(document, output)
	if err != nil {
		return err
	}
	if _, err := w.Write(text); err != nil {
		return fmt.Errorf("writing objects: %w", err)
	}
	return nil
}
