package api

import (
	"bytes"
	"encoding/json"
	"math/rand/v2"
	"slices"
)

// random generates random specs.
type random struct {
	*rand.Rand
	// validOnly restricts each field to valid values. It is set for half of the specs, most of which are then valid as
	// a whole. In the other specs any field can be invalid.
	validOnly bool
}

func newRandom(seed uint64) *random {
	r := &random{Rand: rand.New(rand.NewPCG(seed, 0))}
	r.validOnly = r.percent(50)
	return r
}

func (r *random) percent(n int) bool { return r.IntN(100) < n }

// object is a decoded JSON object.
type object = map[string]any

// drawn describes how to generate one field: its name, the percentage of objects that have it, and a
// generator for its value.
type drawn struct {
	name    string
	percent int
	draw    func(*random) any
}

// object generates an object from the given field descriptions.
func (r *random) object(fields []drawn) object {
	o := object{}
	for _, f := range fields {
		if r.percent(f.percent) {
			o[f.name] = f.draw(r)
		}
	}
	return o
}

// of returns a generator that picks one of the values.
func of(values ...any) func(*random) any {
	return func(r *random) any { return values[r.IntN(len(values))] }
}

// either returns a generator that picks between right, which generates valid values, and wrong, which generates
// invalid values. If validOnly is set, it always uses right.
func either(right, wrong func(*random) any) func(*random) any {
	return func(r *random) any {
		if r.validOnly || r.percent(60) {
			return right(r)
		}
		return wrong(r)
	}
}

// nested returns a generator of objects with the given fields.
func nested(fields []drawn) func(*random) any {
	return func(r *random) any { return r.object(fields) }
}

// list returns a generator of lists with 1 to most elements. Unless validOnly is set, a list may also be null, empty
// or too long.
func list(most, tooLong int, element func(*random) any) func(*random) any {
	return func(r *random) any {
		n := 1 + r.IntN(most)
		if !r.validOnly {
			switch r.IntN(20) {
			case 0:
				return nil
			case 1:
				n = tooLong
			case 2:
				n = 0
			}
		}
		elements := []any{}
		for range n {
			elements = append(elements, element(r))
		}
		return elements
	}
}

// stringMap returns a generator of maps with up to most entries.
func stringMap(most int, key, value func(*random) any) func(*random) any {
	return func(r *random) any {
		m := object{}
		for range r.IntN(most + 1) {
			m[key(r).(string)] = value(r)
		}
		return m
	}
}

// copyOf decodes a JSON object, keeping the full precision of numbers.
func copyOf(raw []byte) object {
	d := json.NewDecoder(bytes.NewReader(raw))
	d.UseNumber()
	var o object
	if err := d.Decode(&o); err != nil {
		panic(err) // generated objects always decode
	}
	return o
}

// redraw regenerates each of the given fields of o with the given probability.
func (r *random) redraw(o object, fields []drawn, percent int) {
	for _, f := range fields {
		if !r.percent(percent) {
			continue
		}
		delete(o, f.name)
		if r.percent(f.percent) {
			o[f.name] = f.draw(r)
		}
	}
}

// job returns a random Job for a create request.
func (r *random) job() object {
	spec := r.object(jobFields)
	if r.validOnly {
		r.reconcile(spec)
	}
	return object{"metadata": r.object(metaFields), "spec": spec}
}

// reconcile adjusts the fields of a Job spec that depend on each other, so that they are consistent.
func (r *random) reconcile(spec object) {
	if spec["completionMode"] == "Indexed" {
		spec["completions"] = 5
		spec["parallelism"] = r.IntN(10)
	} else {
		for _, name := range []string{"backoffLimitPerIndex", "maxFailedIndexes", "successPolicy"} {
			delete(spec, name)
		}
	}
	if spec["backoffLimitPerIndex"] == nil {
		delete(spec, "maxFailedIndexes")
	}
	template := spec["template"].(object)
	delete(spec, "selector")
	delete(spec, "manualSelector")
	if r.percent(20) {
		spec["manualSelector"], spec["selector"] = true, object{"matchLabels": object{"app": "web"}}
		template["metadata"] = object{"labels": object{"app": "web"}}
	}
	if spec["podFailurePolicy"] != nil {
		delete(spec, "podReplacementPolicy")
		template["spec"].(object)["restartPolicy"] = "Never"
	}
}

// update returns a random stored Job and an updated version of it.
func (r *random) update() (stored, updated object) {
	stored = r.job()
	identify(stored)
	if raw := marshal(stored); (r.validOnly || r.percent(60)) && !crashes(raw) {
		stored = copyOf([]byte(realCreate(raw).object))
	}
	if r.percent(70) {
		stored["metadata"].(object)["generation"] = 2
	}
	stored["status"] = r.object(statusFields)
	updated = copyOf(marshal(stored))
	r.edit(updated)
	return stored, updated
}

// edit makes random changes to a Job.
func (r *random) edit(job object) {
	spec := job["spec"].(object)
	r.redraw(spec, slices.DeleteFunc(slices.Clone(jobFields), func(f drawn) bool {
		return f.name == "template" || r.validOnly && slices.Contains(immutable, f.name)
	}), 12)
	if template, ok := spec["template"].(object); ok && r.percent(30) {
		r.redraw(template, templateFields, 20)
		if pod, ok := template["spec"].(object); ok {
			r.editPod(pod)
		}
	}
	if r.percent(20) {
		r.redraw(job["metadata"].(object), metaFields, 30)
	}
	if n, ok := spec["completions"]; ok && r.percent(20) {
		spec["parallelism"] = n
	}
	if r.percent(20) {
		job["status"] = object{"active": 3}
	}
}

// immutable lists fields of a Job spec that an update must not change.
var immutable = []string{
	"completions", "completionMode", "selector", "manualSelector", "podFailurePolicy", "successPolicy",
	"backoffLimitPerIndex", "managedBy", "maxFailedIndexes", "podReplacementPolicy",
}
