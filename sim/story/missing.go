package story

import (
	"slices"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/setup"
)

// createVerb creates an object that was declared with the "missing" command. All other "create"
// commands go to kubectl.
var createVerb = &verb{name: "create", args: "TYPE/NAME…", what: "creates objects that were declared missing; any other create command is kubectl's",
	do: func(s *Session, c *call) (string, error) { return s.setMissing(c, false) }}

// createsMissing reports whether the arguments of "create" start with TYPE/, for a type that can be
// declared missing, such as secret.
func createsMissing(args string) bool {
	kind, _, hasSlash := strings.Cut(strings.TrimSpace(args), "/")
	_, err := sim.ParseReference(kind + "/name")
	return hasSlash && err == nil
}

// declareMissing implements the "missing" command, which declares that a Secret or other object
// does not exist.
func (s *Session) declareMissing(c *call) (string, error) { return s.setMissing(c, true) }

// setMissing declares that the objects which the command names are missing or, if isMissing is false, creates them.
func (s *Session) setMissing(c *call, isMissing bool) (string, error) {
	var refs []sim.Reference
	for word := c.word("TYPE/NAME"); word != ""; word = c.word("") {
		r, err := sim.ParseReference(word)
		if err != nil {
			c.fail("Invalid value: %q: %w", word, err)
		}
		refs = append(refs, r)
		if len(c.args) == 0 {
			break
		}
	}
	if err := c.end(); err != nil {
		return "", err
	}
	var b strings.Builder
	for _, r := range refs {
		if err := s.cluster.SetMissing(r, isMissing); err != nil {
			return b.String(), err
		}
		if !isMissing {
			b.WriteString(r.String() + " created\n")
		}
	}
	switch {
	case s.hasBegun():
		if isMissing {
			s.warnOfUnused(nil, refs, nil)
		}
	case isMissing: // stored as a setting, so it survives when a Cluster document replaces the cluster
		s.setting.Missing = slices.Concat(s.setting.Missing, refs)
	default:
		s.setting.Missing = slices.DeleteFunc(slices.Clone(s.setting.Missing), func(r sim.Reference) bool { return slices.Contains(refs, r) })
	}
	return b.String(), nil
}

// warnOfUnused warns about objects that are declared missing but that no existing or new object
// refers to. document may be nil.
func (s *Session) warnOfUnused(document *setup.Cluster, refs []sim.Reference, objects []jobsim.Object) {
	var check setup.Cluster
	if document != nil {
		check = *document
	}
	check.Missing = refs
	if len(refs) > 0 {
		objects = slices.Concat(objects, s.objects())
	}
	s.warnOwn(check.Warnings(objects)...)
}
