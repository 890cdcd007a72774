package sim

import "github.com/jobsim/jobsim/sim/internal/apiserver"

// APIError is an error response from the API server, such as NotFound or Conflict. Validation
// errors in an object's fields are reported as *jobsim.InvalidError instead.
type APIError struct {
	// Reason is the machine-readable cause, such as NotFound, AlreadyExists, Forbidden, Conflict,
	// BadRequest, Invalid or NamespaceTerminating.
	Reason string
	// Message is the human-readable description, in the API server's wording.
	Message string
}

func (e *APIError) Error() string { return e.Message }

// Is reports false: an APIError matches no other error. Check Reason instead.
func (e *APIError) Is(error) bool { return false }

// StatusReason returns e.Reason. The simulated kubectl prints it in "Error from server (Reason)".
func (e *APIError) StatusReason() string { return e.Reason }

func init() {
	apiserver.NewError = func(reason, message string) apiserver.Error { return &APIError{reason, message} }
}
