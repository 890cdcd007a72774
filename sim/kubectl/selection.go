package kubectl

import (
	"cmp"
	"errors"
	"iter"
	"slices"
	"strings"

	"github.com/jobsim/jobsim"
)

// selection is what a command line is about: all objects of some resources
// that a selector picks, or objects by name.
type selection struct {
	resources []*resource
	selector  selector
	fields    fieldSelector
	named     []target
	// stream is set where the names stood in standard input. They are a list then, however
	// few there are.
	stream bool
}

// isSingle reports whether one object is asked for, and not a list.
func (sel *selection) isSingle() bool { return len(sel.named) == 1 && !sel.stream }

// isEmpty reports whether the command line says nothing about objects.
func (s *session) isEmpty() bool { return len(s.args) == 0 && !s.changed("filename") }

// target is one object by name.
type target struct {
	resource *resource
	name     string
	// namespace is that of an object in a file; empty: the one that the command looks in.
	namespace string
}

// selection reads the arguments of get, describe and delete, as cli-runtime's
// resource.Builder does. Where everything is false, a resource without a name
// needs a selector or --all.
func (s *session) selection(everything bool) (*selection, error) {
	if s.changed("filename") {
		return s.inFiles()
	}
	if len(s.args) == 0 {
		return nil, errorf("You must provide one or more resources by argument or filename.\nExample resource specifications include:\n   '-f rsrc.yaml'\n   '--filename=rsrc.json'\n   '<resource> <name>'\n   '<resource>'")
	}
	sel := &selection{}
	names, err := sel.arguments(s.kinds, s.args)
	if err != nil {
		return nil, err
	}
	switch {
	case s.flag("all") && s.selects():
		return nil, errorf("setting 'all' parameter but found a non empty selector. ")
	case s.selects():
		return s.bySelector(sel, names)
	case s.flag("all") || everything && len(sel.resources) > 0 && len(names) == 0:
		return sel, sel.refuseNames(names)
	case len(sel.resources) > 0 && len(names) == 0:
		return nil, errorf("resource(s) were provided, but no name was specified")
	case len(sel.resources) > 1:
		return nil, errorf("you must specify only one resource")
	case s.flag("all-namespaces"):
		return nil, errorf("a resource cannot be retrieved by name across all namespaces")
	}
	for _, name := range names {
		sel.named = append(sel.named, target{resource: sel.resources[0], name: name})
	}
	sel.resources = nil
	return sel, nil
}

// selects reports whether the command line picks objects by their labels or fields.
func (s *session) selects() bool {
	return s.text("selector", "") != "" || s.text("field-selector", "") != ""
}

// inFiles selects the objects that manifests name.
func (s *session) inFiles() (*selection, error) {
	list, err := s.selectedManifests()
	if err != nil {
		return nil, err
	}
	sel := &selection{stream: slices.Contains(s.list("filename"), "-")}
	for _, m := range list {
		meta := m.object.GetObjectMeta()
		if meta.Name == "" {
			return nil, errNoName
		}
		sel.named = append(sel.named, target{s.kinds.of(m.object), meta.Name, meta.Namespace})
	}
	return sel, nil
}

// selectedManifests reads the objects of -f that match -l (upstream: Builder.visitByPaths).
func (s *session) selectedManifests() ([]manifest, error) {
	switch {
	case len(s.args) > 0 && strings.Contains(s.args[0], "/"):
		return nil, errorf("resource/name arguments cannot be provided when a path is specified")
	case len(s.args) > 0:
		return nil, errorf("when paths, URLs, or stdin is provided as input, you may not specify resource arguments as well")
	}
	labels, err := parseSelector(s.text("selector", ""))
	if err != nil {
		return nil, errorf("the provided selector %q is not valid: %w", s.text("selector", ""), err)
	}
	list, err := s.manifests()
	return slices.DeleteFunc(list, func(m manifest) bool { return !labels.matches(m.object.GetObjectMeta().Labels) }), err
}

// arguments reads TYPE[,TYPE…] [NAME…], of which it returns the names, or
// TYPE/NAME….
func (sel *selection) arguments(k kinds, args []string) (names []string, err error) {
	args = everyPair(args)
	slashes := 0
	for _, arg := range args {
		if strings.Contains(arg, "/") {
			slashes++
		}
	}
	switch slashes {
	case 0:
		sel.resources, err = k.allNamed(args[0])
		return args[1:], err
	case len(args):
		return nil, sel.pairs(k, args)
	}
	return nil, errorf("there is no need to specify a resource type as a separate argument when passing arguments in resource/name form (e.g. 'kubectl get resource/<resource_name>' instead of 'kubectl get resource resource/<resource_name>'")
}

// everyPair turns "jobs,pods a b" into jobs/a jobs/b pods/a pods/b.
func everyPair(args []string) []string {
	types := strings.Split(args[0], ",")
	if len(args) < 2 || len(types) < 2 {
		return args
	}
	var pairs []string
	for _, t := range types {
		for _, name := range args[1:] {
			pairs = append(pairs, t+"/"+name)
		}
	}
	return pairs
}

func (sel *selection) pairs(k kinds, args []string) error {
	for _, arg := range args {
		word, name, _ := strings.Cut(arg, "/")
		if strings.Contains(name, "/") {
			return errorf("arguments in resource/name form may not have more than one slash")
		}
		if word == "" || name == "" || strings.Contains(word, ",") {
			return errorf("arguments in resource/name form must have a single resource and name")
		}
		r, err := k.named(word)
		if err != nil {
			return err
		}
		sel.named = append(sel.named, target{resource: r, name: name})
	}
	return nil
}

// bySelector parses the selectors. In a cluster the API server does so, once for
// each resource, and kubectl wraps its errors.
func (s *session) bySelector(sel *selection, names []string) (*selection, error) {
	if err := sel.refuseNames(names); err != nil {
		return nil, err
	}
	labels, fields := strings.TrimSpace(s.text("selector", "")), strings.TrimSpace(s.text("field-selector", ""))
	var err error
	if sel.selector, err = parseSelector(labels); err == nil {
		sel.fields, err = parseFieldSelector(fields)
	}
	var refusals []error
	for _, r := range sel.resources {
		wrong := err
		if wrong == nil {
			wrong = sel.fields.check(r)
		}
		if wrong == nil {
			continue
		}
		apiVersion := r.apiVersion
		if !strings.Contains(apiVersion, "/") {
			apiVersion = "/" + apiVersion
		}
		refusals = append(refusals, badRequest("Unable to find %q that match label selector %q, field selector %q: %w",
			apiVersion+", Resource="+r.plural, labels, fields, wrong))
	}
	return sel, errors.Join(refusals...)
}

func (sel *selection) refuseNames(names []string) error {
	if len(names) > 0 {
		return errorf("name cannot be provided when a selector is specified")
	}
	if len(sel.named) > 0 {
		return errorf("selectors and the all flag cannot be used when passing resource/name arguments")
	}
	return nil
}

// listed returns the objects of one resource that are picked.
func (s *session) listed(r *resource, sel *selection) []jobsim.Object {
	return byKey(slices.Collect(s.eachListed(r, sel)))
}

// eachListed are the same objects, one after the other and in any order.
func (s *session) eachListed(r *resource, sel *selection) iter.Seq[jobsim.Object] {
	return func(yield func(jobsim.Object) bool) {
		objects := r.each(s.cluster, s.listedNamespace())
		if r == events {
			objects = eachEvent(s.cluster, s.listedNamespace(), sel.fields.mayPick)
		}
		for o := range objects {
			if sel.picks(r, o) && !yield(o) {
				return
			}
		}
	}
}

// picks reports whether the selectors pick an object of a resource.
func (sel *selection) picks(r *resource, o jobsim.Object) bool {
	return sel.selector.matches(o.GetObjectMeta().Labels) && sel.fields.matches(r, o)
}

// listedNamespace is the namespace to list; empty: all.
func (s *session) listedNamespace() string {
	if s.flag("all-namespaces") {
		return ""
	}
	return s.namespace
}

// namespaceOf is where an object is looked for.
func (s *session) namespaceOf(t target) string { return cmp.Or(t.namespace, s.namespace) }

// named returns one object by its name.
func (s *session) named(t target) (jobsim.Object, error) {
	return s.find(t.resource, s.namespaceOf(t), t.name)
}

// stored returns the object that is there of the kind, namespace and name of another.
func (s *session) stored(o jobsim.Object) (jobsim.Object, error) {
	m := o.GetObjectMeta()
	return s.find(s.kinds.of(o), m.Namespace, m.Name)
}

func (s *session) find(r *resource, namespace, name string) (jobsim.Object, error) {
	f, finds := s.cluster.(finder)
	if finds && r != events {
		if o := f.Object(r.kind, namespace, name); o != nil {
			return o, nil
		}
		return nil, notFound(r, name)
	}
	for _, o := range s.cluster.Objects(r.kind, namespace) {
		if o.GetObjectMeta().Name == name {
			return o, nil
		}
	}
	return nil, notFound(r, name)
}

// eachSelected does something with every object that the command line selects, whatever becomes
// of the others, and prints what -o asks for.
func (s *session) eachSelected(do func(jobsim.Object) error) error {
	sel, err := s.selection(false)
	if err != nil {
		return err
	}
	objects, errs := s.resolved(sel)
	for _, o := range objects {
		errs = append(errs, do(o))
	}
	return errors.Join(append(errs, s.printWhole(false))...)
}

// resolved returns the objects of a selection and, for names that are not
// there, errors.
func (s *session) resolved(sel *selection) (objects []jobsim.Object, missing []error) {
	for _, r := range sel.resources {
		objects = append(objects, s.listed(r, sel)...)
	}
	for _, t := range sel.named {
		o, err := s.named(t)
		if err != nil {
			missing = append(missing, err)
			continue
		}
		objects = append(objects, o)
	}
	if s.flag("ignore-not-found") {
		missing = nil
	}
	return objects, missing
}
