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

// resource defines how kubectl names, prints and handles the objects of one kind. Only kind,
// apiVersion and plural are required. By default, a kind gets a table with NAME and AGE and the
// generic describe output.
//
// The function fields may assume that an object has the Go type that the field "is" accepts. They
// must not refer to the resources variable, because that would be an initialization cycle.
type resource struct {
	// kind and apiVersion identify the object type. plural is the resource name on the command
	// line, such as "jobs".
	kind, apiVersion, plural string

	// aliases lists short names, such as "po". Group-qualified names are derived from the fields
	// above and need no entry.
	aliases []string
	// inAll makes the kind part of "get all".
	inAll         bool
	clusterScoped bool
	// notSimulated lists the operations that are rejected for this resource, such as "deleting".
	notSimulated []string

	// is reports whether an object has this kind's Go type. It is required if a callback is set.
	is func(jobsim.Object) bool
	// selectable holds the fields that --field-selector supports. If it is nil, only name and
	// namespace are supported.
	selectable *selectable
	// view is the table format of "kubectl get". legacy is the format of kubectl 1.2, or nil if it
	// is the same as view.
	view   view
	legacy *view
	// describe returns the output of "kubectl describe". If it is nil, the generic output is used.
	describe func(jobsim.Object, DescribeOptions) string
	// anyInvolvedKind makes "kubectl describe" match events by the object's name and UID without
	// comparing the kind, as kubectl's PodDescriber does.
	anyInvolvedKind bool
	// logs returns the pod whose logs are shown for the object. It is nil if the kind has no logs.
	logs func(*session, jobsim.Object) (*pod.Pod, error)
}

// kinds is a list of resource definitions, one for each kind that kubectl knows.
type kinds []*resource

// resources lists the kinds that have their own tables or other special handling, in the order of
// "kubectl get all". A cluster's other kinds need no entry here; see kinds.with.
var resources = kinds{pods, cronJobs, jobs, events, nodes}

// with returns a copy of k, plus a default resource definition for each kind in list that k lacks.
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

// inGroup appends the resource's API group to word, as in "jobs.batch". It appends nothing for the
// core group.
func (r *resource) inGroup(word string) string {
	if group, _, found := strings.Cut(r.apiVersion, "/"); found {
		return word + "." + group
	}
	return word
}

// qualified returns the plural name with its API group, such as "jobs.batch", as used in API server
// errors.
func (r *resource) qualified() string { return r.inGroup(r.plural) }

// singular returns the singular name with its API group, such as "job.batch".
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

// isNamed reports whether a lower-case command-line argument refers to this resource.
func (r *resource) isNamed(word string) bool {
	group, version, grouped := strings.Cut(r.apiVersion, "/")
	for _, name := range []string{r.plural, strings.ToLower(r.kind)} {
		if word == name || grouped && (word == name+"."+group || word == name+"."+version+"."+group) {
			return true
		}
	}
	return slices.Contains(r.aliases, word)
}

// each yields the resource's objects in a namespace, in no particular order. It may omit the objects that
// do not match the selector.
func (r *resource) each(c Cluster, namespace string, selector jobsim.LabelSelector) iter.Seq[jobsim.Object] {
	if f, finds := c.(finder); finds {
		return f.EachMatching(r.kind, namespace, selector)
	}
	return slices.Values(c.Objects(r.kind, namespace))
}

// table builds the "kubectl get" table for objects, which must be of this kind. It does not retain
// the objects.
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

// refuses returns an error if the operation, such as "deleting", is not simulated for this
// resource.
func (r *resource) refuses(verb string) error {
	if slices.Contains(r.notSimulated, verb) {
		return errorf("%s %s is not simulated", verb, r.plural)
	}
	return nil
}

// named returns the resource that a command-line argument refers to.
func (k kinds) named(word string) (*resource, error) {
	for _, r := range slices.Concat(k, policyKinds) {
		if r.isNamed(strings.ToLower(word)) {
			return r, nil
		}
	}
	known, ok := apikinds.Named(strings.ToLower(word))
	if known.Kind == "Namespace" { // an empty list would be wrong, because every cluster has namespaces
		return nil, errorf("namespaces are not simulated as objects: -n takes any name, and -A shows all")
	}
	if ok {
		return &resource{kind: known.Kind, apiVersion: known.APIVersion(), plural: known.Plural}, nil
	}
	return nil, errorf("the server doesn't have a resource type %q", word)
}

// of returns the resource definition for an object. It matches by Go type, or by kind if the
// definition accepts any Go type. For an unknown kind, it returns a generic definition.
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

// resourceOf returns the resource definition for an object, without consulting a cluster.
func resourceOf(o jobsim.Object) *resource { return resources.of(o) }

// allNamed parses a comma-separated list of resources, such as "jobs,pods", and drops duplicates.
// "all" expands to the resources of "kubectl get all".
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

// tableOf returns the table for objects, which must all be of the same kind. The table is empty if
// there are no objects.
func tableOf[T jobsim.Object](now time.Time, objects []T, o TableOptions) (*table, error) {
	if len(objects) == 0 {
		return &table{}, nil
	}
	for i, object := range objects {
		if field.IsNil(object) {
			return nil, fmt.Errorf("cannot print a table: object %d is nil", i)
		}
	}
	r := resourceOf(objects[0])
	for i, object := range objects {
		if other := resourceOf(object); other.kind != r.kind {
			return nil, fmt.Errorf("all objects in a table must have the same kind: object %d is a %s, not a %s", i, other.kind, r.kind)
		}
	}
	return r.table(now, slices.Values(asObjects(objects)), o), nil
}

func asObjects[T jobsim.Object](list []T) []jobsim.Object {
	return legible.Each(list, func(o T) jobsim.Object { return o })
}
