package apiserver

import (
	"fmt"

	"github.com/jobsim/jobsim/sim/internal/store"
)

// An Admission decides whether an object may be created. It returns an error to reject the object.
type Admission func(Creation) error

// AddAdmission adds an admission plugin. Plugins run in the order in which they were added.
func (s *Server) AddAdmission(a Admission) { s.admissions = append(s.admissions, a) }

// A Creation is a request to create an object that has passed validation.
type Creation struct {
	// Row holds the object. It is not in its table yet.
	Row store.AnyRow
	// Ahead is the number of objects of the same kind and namespace that the same call will create
	// first.
	Ahead int

	server *Server
	owner  *store.Job // the Job whose controller creates the pod, or nil
}

// Forbid returns the error with which an admission plugin rejects the object.
func (c Creation) Forbid(reason string) error {
	m := c.Row.Meta()
	name := m.Name
	if c.owner != nil {
		name = c.server.rejectedPodName(c.owner, m.GenerateName)
	}
	return NewError("Forbidden", fmt.Sprintf("%s %q is forbidden: %s", c.Row.Kind().Resource, name, reason))
}

// admit runs the admission plugins, and then checks that the name is free.
func (c Creation) admit(t store.AnyTable) error {
	for _, admission := range c.server.admissions {
		if err := admission(c); err != nil {
			return err
		}
	}
	m := c.Row.Meta()
	if other := t.FindAny(m.Namespace, m.Name); other != nil {
		return AlreadyExists(t.Kind().Resource, m.Name, other.Meta().DeletionTimestamp != nil)
	}
	return nil
}
