package setup

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim"
)

// aim is the object that a step acts on, with the step's line and field path for error messages.
type aim struct {
	target
	line int
	path string
}

// Check verifies that each step (scheduled action) of the Cluster document targets an object that
// can exist. A target can exist if it is one of the given objects, or if its name could be
// generated from one of them, as a pod's name is generated from its Job's name. The error is a
// *[jobsim.InvalidError] with one entry for each step that fails the check.
func (c *Cluster) Check(objects []jobsim.Object) error {
	if c == nil {
		return nil
	}
	var wrong []*jobsim.FieldError
	for _, a := range c.aims {
		if slices.ContainsFunc(objects, func(o jobsim.Object) bool { return a.mayBeGeneratedBy(o, c.Namespace) }) {
			continue
		}
		var there []string
		for _, o := range objects {
			m := o.GetObjectMeta()
			there = append(there, strings.ToLower(o.GetTypeMeta().Kind)+"/"+cmp.Or(m.Name, m.GenerateName+"*"))
		}
		others := legible.Names(there)
		wrong = append(wrong, &jobsim.FieldError{
			Type: jobsim.ErrorTypeInvalid, Field: a.path, BadValue: strconv.Quote(strings.ToLower(a.kind) + "/" + a.name), Line: a.line,
			Detail: "there is no such object in namespace " + a.in(c.Namespace) + ": the manifests have " + others,
		})
	}
	if len(wrong) == 0 {
		return nil
	}
	return &jobsim.InvalidError{File: c.file, Kind: Kind, Name: c.Name, Errs: wrong}
}

// mayBeGeneratedBy reports whether t refers to the object o or, judging by the name prefix, to an
// object created from o, such as a pod of a Job.
func (t target) mayBeGeneratedBy(o jobsim.Object, namespace string) bool {
	m := o.GetObjectMeta()
	if cmp.Or(m.Namespace, sim.DefaultNamespace) != t.in(namespace) {
		return false
	}
	return m.Name == t.name && o.GetTypeMeta().Kind == t.kind || strings.HasPrefix(t.name, cmp.Or(m.GenerateName, m.Name+"-"))
}
