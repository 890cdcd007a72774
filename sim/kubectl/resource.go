package kubectl

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/apikinds"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/pod"
)

// resource is how kubectl names, prints and treats the objects of one kind.
// Only the first group of fields is needed; a kind without the others has a
// table of NAME and AGE and the generic page of describe.
//
// A function of a row may assert the Go type for which is reports true. It must
// not look into the table itself: Go would refuse the initialization cycle.
type resource struct {
	// kind and apiVersion are the type of one object, and plural is the word in
	// a command line.
	kind, apiVersion, plural string

	// aliases are further words that mean the same, such as po. The forms with
	// the API group follow from the fields above.
	aliases []string
	// inAll makes the kind part of "get all".
	inAll bool
	// inNoNamespace: the objects belong to the whole cluster.
	inNoNamespace bool
	// notSimulated are the verbs that are refused, as "deleting".
	notSimulated []string

	// is reports whether an object has the Go type that the functions below
	// expect. A row with any of them needs it.
	is func(jobsim.Object) bool
	// selectable are the fields for --field-selector; nil: name and namespace.
	selectable *selectable
	// view is the table of get, and legacy the one of kubectl 1.2; nil: view.
	view   view
	legacy *view
	// describe returns the page of describe; nil: the generic one.
	describe func(jobsim.Object, DescribeOptions) string
	// anyInvolvedKind lets describe show the events on the object's name and
	// UID whatever kind they give. kubectl's PodDescriber searches so.
	anyInvolvedKind bool
	// logs returns the pod whose logs are shown for the object; nil: the kind
	// has none.
	logs func(*session, jobsim.Object) (*pod.Pod, error)
}

// kinds are the kinds that kubectl knows, one row each.
type kinds []*resource

// resources are the kinds of which kubectl knows more than their names, in the
// order in which it prints them for "get all". All other kinds of a cluster
// need no row: see kinds.with.
var resources = kinds{pods, cronJobs, jobs, events, nodes}

// with returns the table with a row added for each further kind of a cluster.
func (k kinds) with(list []jobsim.APIResource) kinds {
	all := slices.Clone(k)
	for _, r := range list {
		if !slices.ContainsFunc(k, func(known *resource) bool { return known.kind == r.Kind }) {
			all = append(all, &resource{kind: r.Kind, apiVersion: r.APIVersion, plural: r.Name})
		}
	}
	return all
}

// KindNamed returns the kind for a resource type as it is typed on a command line, such as "Pod"
// for "po". It searches the built-in kinds and the given resources, and returns "" if none
// matches.
func KindNamed(word string, cluster ...jobsim.APIResource) string {
	for _, r := range resources.with(cluster) {
		if r.isNamed(strings.ToLower(word)) {
			return r.kind
		}
	}
	return ""
}

// ResourceTypes returns the plural names, such as "pods", of the built-in kinds and the given
// resources.
func ResourceTypes(cluster ...jobsim.APIResource) []string {
	return legible.Each(resources.with(cluster), func(r *resource) string { return r.plural })
}

// inGroup returns a word with the API group behind it: "jobs.batch". The core
// group has no name.
func (r *resource) inGroup(word string) string {
	if group, _, found := strings.Cut(r.apiVersion, "/"); found {
		return word + "." + group
	}
	return word
}

// qualified is the plural with its group, as the API server's errors have it.
func (r *resource) qualified() string { return r.inGroup(r.plural) }

// singular is the word for one object with its group, as in "job.batch/pi".
func (r *resource) singular() string { return r.inGroup(strings.ToLower(r.kind)) }

// Reference returns the name that kubectl prints for an object, such as "job.batch/pi". For an
// unknown kind, the name is derived from the object's kind and apiVersion. Reference returns ""
// if o is nil.
func Reference(o jobsim.Object) string {
	if field.IsNil(o) {
		return ""
	}
	return resourceOf(o).singular() + "/" + o.GetObjectMeta().Name
}

// isNamed reports whether a word of the command line, in lower case, means the
// kind.
func (r *resource) isNamed(word string) bool {
	group, version, grouped := strings.Cut(r.apiVersion, "/")
	for _, name := range []string{r.plural, strings.ToLower(r.kind)} {
		if word == name || grouped && (word == name+"."+group || word == name+"."+version+"."+group) {
			return true
		}
	}
	return slices.Contains(r.aliases, word)
}

// each are the objects of a namespace, one after the other and in any order.
func (r *resource) each(c Cluster, namespace string) iter.Seq[jobsim.Object] {
	if l, ok := c.(lister); ok {
		return l.EachObject(r.kind, namespace)
	}
	return slices.Values(c.Objects(r.kind, namespace))
}

// table is what get prints of the objects, which must be of this kind. It keeps none of them.
func (r *resource) table(now time.Time, objects iter.Seq[jobsim.Object], o TableOptions) *table {
	v := &r.view
	if o.Legacy && r.legacy != nil {
		v = r.legacy
	}
	if v.columns == nil {
		v = &genericView
	}
	t := &table{kind: cmp.Or(v.prefix, r.singular()), columns: v.columns}
	for object := range objects {
		t.bare = v.hidden != nil
		if v.hidden == nil || o.ShowAll || !v.hidden(object) {
			t.add(object.GetObjectMeta(), v.cells(now, object), o)
		}
	}
	return t
}

// refuses returns the error for a verb that is not simulated for the kind.
func (r *resource) refuses(verb string) error {
	if slices.Contains(r.notSimulated, verb) {
		return errorf("%s %s is not simulated", verb, r.plural)
	}
	return nil
}

// named returns the row that a word of the command line means.
func (k kinds) named(word string) (*resource, error) {
	for _, r := range slices.Concat(k, policyKinds) {
		if r.isNamed(strings.ToLower(word)) {
			return r, nil
		}
	}
	known, ok := apikinds.Named(strings.ToLower(word))
	if known.Kind == "Namespace" { // every cluster has some
		return nil, errorf("namespaces are not simulated as objects: -n takes any name, and -A shows all")
	}
	if ok {
		return &resource{kind: known.Kind, apiVersion: known.APIVersion(), plural: known.Plural}, nil
	}
	return nil, errorf("the server doesn't have a resource type %q", word)
}

// of returns the row of an object: the one for its Go type, or for its kind
// where that row does not depend on the Go type. An object of another kind gets
// a row that has a name only.
func (k kinds) of(o jobsim.Object) *resource {
	m := o.GetTypeMeta()
	for _, r := range k {
		if r.is != nil && r.is(o) || r.is == nil && r.kind == m.Kind {
			return r
		}
	}
	if i := slices.IndexFunc(policyKinds, func(r *resource) bool { return r.kind == m.Kind }); i >= 0 {
		return policyKinds[i]
	}
	return &resource{kind: m.Kind, apiVersion: m.APIVersion, plural: strings.ToLower(m.Kind) + "s"}
}

// resourceOf is the row of an object where there is no cluster to ask.
func resourceOf(o jobsim.Object) *resource { return resources.of(o) }

// allNamed reads "jobs,pods", each resource once; "all" are those that kubectl
// counts among all.
func (k kinds) allNamed(words string) ([]*resource, error) {
	var list []*resource
	for _, word := range strings.Split(words, ",") {
		for _, r := range k {
			if word == "all" && r.inAll && !slices.Contains(list, r) {
				list = append(list, r)
			}
		}
		if word == "all" {
			continue
		}
		r, err := k.named(word)
		if err != nil {
			return nil, err
		}
		if !slices.Contains(list, r) {
			list = append(list, r)
		}
	}
	return list, nil
}

// tableOf returns the table of objects that must all be of one kind; of none,
// an empty table.
func tableOf[T jobsim.Object](now time.Time, objects []T, o TableOptions) (*table, error) {
	if len(objects) == 0 {
		return &table{}, nil
	}
	for i, object := range objects {
		if field.IsNil(object) {
			return nil, fmt.Errorf("a table is of objects: object %d is nil", i)
		}
	}
	r := resourceOf(objects[0])
	list := make([]jobsim.Object, len(objects))
	for i, object := range objects {
		if other := resourceOf(object); other.kind != r.kind {
			return nil, fmt.Errorf("a table is of one kind: object %d is a %s, not a %s", i, other.kind, r.kind)
		}
		list[i] = object
	}
	return r.table(now, slices.Values(list), o), nil
}
