package setup

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/input/document"
	"github.com/jobsim/jobsim/internal/input/strict"
	"github.com/jobsim/jobsim/internal/workloads/firstrun"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/internal/missing"
)

// A mention is a reference from the Cluster document to an object such as a Secret. place is the
// reference's "file:line" prefix for messages.
type mention struct {
	sim.Reference
	place string
}

func (d *decoder) reference(v strict.Value) mention {
	r, err := sim.ParseReference(strict.ScalarText(v.Node))
	if err != nil {
		d.Invalid(v, err.Error())
	}
	return mention{r, document.At(d.file, d.before+v.Line)}
}

func (d *decoder) missing(o strict.Object, c *Cluster) {
	for _, v := range d.optionalList(o, "missing") {
		m := d.reference(v)
		c.Missing, c.declared = append(c.Missing, m.Reference), append(c.declared, m)
	}
}

// create reads a "create" step, which makes an object from the document's "missing" list exist.
func (d *decoder) create(o strict.Object, field string) action {
	if !o.Get(field).Given() {
		d.Required(o, field, "must be TYPE/NAME, such as secret/db")
		return nil
	}
	m := d.reference(o.Get(field))
	m.Namespace = cmp.Or(m.Namespace, d.OptionalText(o, "namespace"))
	d.created = append(d.created, m)
	return func(c *sim.Cluster, _ string) error { return c.SetMissing(m.Reference, false) }
}

// Warnings returns a warning for each entry of c.Missing that no pod of the given Jobs, CronJobs
// and Pods refers to, and for each create step whose object is not missing. Both are likely typos.
// It also warns of a forbidden fault that is aimed at the objects themselves, and so has no effect.
func (c *Cluster) Warnings(objects []jobsim.Object) (warnings []string) {
	if c == nil {
		return nil
	}
	return slices.Concat(c.faultWarnings(objects), c.missingWarnings(objects), c.createWarnings())
}

// faultWarnings returns a warning for each fault that forbids the creation of the only kind among the objects.
func (c *Cluster) faultWarnings(objects []jobsim.Object) (warnings []string) {
	for i, f := range c.config.Faults {
		forbidsCreation := f.Failure == sim.Forbidden && f.Verb == "create"
		isOther := func(o jobsim.Object) bool { return o.GetTypeMeta().Kind != f.Kind }
		aimsAtInput := len(objects) > 0 && !slices.ContainsFunc(objects, isOther)
		if forbidsCreation && aimsAtInput {
			const format = "%s: faults[%d] does not refuse the %ss in the input: faults affect only the requests of Kubernetes' components"
			warnings = append(warnings, fmt.Sprintf(format, c.file, i, f.Kind))
		}
	}
	return warnings
}

// missingWarnings returns a warning for each entry of c.Missing that no pod of the objects refers to.
func (c *Cluster) missingWarnings(objects []jobsim.Object) (warnings []string) {
	var used []missing.Ref
	for _, o := range objects {
		if spec := firstrun.PodSpec(o); spec != nil {
			used = append(used, missing.References(cmp.Or(o.GetObjectMeta().Namespace, sim.DefaultNamespace), spec)...)
		}
	}
	for i, r := range c.Missing {
		isDuplicate := slices.Index(c.Missing, r) < i
		if isDuplicate || slices.ContainsFunc(used, missing.Ref(r).Covers) {
			continue
		}
		place := ""
		if n := slices.IndexFunc(c.declared, func(m mention) bool { return m.Reference == r }); n >= 0 {
			place = c.declared[n].place
		}
		text := fmt.Sprintf("%s%s is declared missing, but no pod refers to it", place, r)
		if r.Kind == missing.Secret {
			text += " in env, envFrom or volumes; for a missing image pull secret, use the outcome imageCannotBePulled"
		}
		warnings = append(warnings, text)
	}
	return warnings
}

// createWarnings returns a warning for each create step whose object is not missing.
func (c *Cluster) createWarnings() (warnings []string) {
	for _, m := range c.created {
		created := missing.Ref(m.Reference)
		overlaps := func(r sim.Reference) bool { return created.Covers(missing.Ref(r)) || missing.Ref(r).Covers(created) }
		if !slices.ContainsFunc(c.Missing, overlaps) {
			warnings = append(warnings, fmt.Sprintf("%screate: %s is assumed to exist already; add it to the list missing", m.place, m.Reference))
		}
	}
	return warnings
}
