package setup

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/input/strict"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/manifest"
)

// target is the object that a step acts on.
type target struct{ kind, namespace, name string }

// in returns the target's namespace. It falls back to the given namespace, and then to "default".
func (t target) in(namespace string) string {
	return cmp.Or(t.namespace, namespace, sim.DefaultNamespace)
}

// kindOf maps the TYPE in kubectl's TYPE/NAME syntax to a kind.
var kindOf = map[string]string{"job": job.Kind, "cronjob": cronjob.Kind, "pod": pod.Kind}

// target reads a TYPE/NAME field, whose type must be one of kinds.
func (d *decoder) target(o strict.Object, verb string, kinds ...string) target {
	wanted := "must be " + strings.Join(legible.Each(kinds, func(kind string) string { return strings.ToLower(kind) + "/NAME" }), " or ")
	v := o.Get(verb)
	if !v.Given() {
		d.Required(o, verb, wanted)
		return target{}
	}
	kind, name, _ := strings.Cut(strict.ScalarText(v.Node), "/")
	t := target{kindOf[kind], d.OptionalText(o, "namespace"), name}
	if t.name == "" || !slices.Contains(kinds, t.kind) {
		d.Invalid(v, wanted)
		return t
	}
	d.aims = append(d.aims, aim{t, d.before + v.Line, v.Path})
	return t
}

// eachPod returns a step function that calls do for the pod t or, if t is a Job, for each of its
// scheduled, unfinished pods.
func (t target) eachPod(do func(c *sim.Cluster, namespace, name string) error) action {
	return func(c *sim.Cluster, namespace string) error {
		namespace = t.in(namespace)
		if t.kind == pod.Kind {
			return do(c, namespace, t.name)
		}
		var errs []error
		for _, p := range c.PodsOf(namespace, t.name) {
			if !p.IsTerminal() && p.Spec.NodeName != "" {
				errs = append(errs, do(c, namespace, p.Name))
			}
		}
		return errors.Join(errs...)
	}
}

// knownNode reads a node name, and checks that the document declares that node or adds it in a
// step.
func (d *decoder) knownNode(o strict.Object, field string) string {
	name := d.name(o, field)
	known := slices.Clone(d.nodes)
	for _, added := range d.addedNodes {
		if !slices.Contains(known, added) {
			known = append(known, added)
		}
	}
	if name != "" && !slices.Contains(known, name) {
		v := o.Get(field)
		d.Add(jobsim.ErrorTypeNotSupported, v.Line, v.Path, strconv.Quote(name), "there is no such node: supported values: "+strict.QuoteAll(known))
	}
	return name
}

// checkFields records an error for each field of a patch that is unknown for the kind or has the
// wrong type.
func (d *decoder) checkFields(kind string, with strict.Value) {
	versions := map[string]string{job.Kind: job.APIVersion, cronjob.Kind: cronjob.APIVersion, pod.Kind: pod.APIVersion}
	if versions[kind] == "" {
		return
	}
	// Read the patch as a manifest of that kind, and keep the errors that name a field.
	fields := strings.TrimPrefix(string(with.JSON()), "{")
	object := fmt.Sprintf(`{"apiVersion":%q,"kind":%q,%s`, versions[kind], kind, fields)
	_, err := manifest.Read("", []byte(object))
	var all manifest.Errors
	errors.As(err, &all)
	for _, one := range all {
		if wrong, ok := errors.AsType[*manifest.Error](one); ok && wrong.Field != "" {
			detail := wrong.Text
			if wrong.Hint != "" {
				detail += "; " + wrong.Hint
			}
			d.Add(jobsim.ErrorTypeInvalid, with.LineOf(wrong.Field), with.Path+"."+wrong.Field, "", detail)
		}
	}
}
