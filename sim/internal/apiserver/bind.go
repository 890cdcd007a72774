package apiserver

import (
	"fmt"

	"github.com/jobsim/jobsim/sim/internal/store"
)

// CheckBind returns the error for a request to bind the pod, or nil if the pod may be bound
// (upstream: BindingREST.setPodNodeAndMetadata).
func CheckBind(r *store.Pod) error {
	var problem string
	p := r.Outline()
	switch {
	case r.Removed():
		return NotFound("pods", r.Name())
	case p.DeletionTimestamp != nil:
		problem = "is being deleted, cannot be assigned to a host"
	case p.Spec.NodeName != "":
		problem = fmt.Sprintf("is already assigned to node %q", p.Spec.NodeName)
	case len(p.Spec.SchedulingGates) > 0:
		problem = "has non-empty .spec.schedulingGates"
	case p.IsTerminal():
		problem = "has terminated"
	default:
		return nil
	}
	return NewError(ReasonConflict, fmt.Sprintf("Operation cannot be fulfilled on pods/binding %q: pod %[1]s %s", r.Name(), problem))
}

// ReliableClient is like [Server.Client], but faults and Intercept do not apply to the client.
func (s *Server) ReliableClient(name string) *Client { return &Client{server: s, name: name} }
