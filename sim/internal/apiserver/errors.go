package apiserver

import (
	"fmt"

	"github.com/jobsim/jobsim/sim/internal/store"
)

// APIError is an error response. Package sim exports it under the same name.
type APIError struct {
	// Reason is the machine-readable cause, such as NotFound, AlreadyExists, Forbidden, Conflict,
	// BadRequest, Invalid or NamespaceTerminating.
	Reason string
	// Message is the human-readable description, in the API server's wording.
	Message string
}

// Error returns e.Message.
func (e *APIError) Error() string { return e.Message }

// Is always reports false, so an APIError matches only itself.
//
// Deprecated: Check Reason.
func (e *APIError) Is(error) bool { return false }

// StatusReason returns e.Reason. The simulated kubectl prints it in "Error from server (Reason)".
func (e *APIError) StatusReason() string { return e.Reason }

// These are the reasons that components distinguish. In Kubernetes, NamespaceTerminating is the
// cause of a Forbidden error and not a reason of its own.
const (
	ReasonNotFound             = "NotFound"
	ReasonAlreadyExists        = "AlreadyExists"
	ReasonConflict             = "Conflict"
	ReasonNamespaceTerminating = "NamespaceTerminating"
)

// HasReason reports whether err is an *APIError with the given reason.
func HasReason(err error, reason string) bool {
	e, ok := err.(*APIError)
	return ok && e.Reason == reason
}

// IsNotFound reports whether err says that the object does not exist.
func IsNotFound(err error) bool { return HasReason(err, ReasonNotFound) }

// IgnoreNotFound returns err, or nil if err says that the object does not exist.
func IgnoreNotFound(err error) error {
	if IsNotFound(err) {
		return nil
	}
	return err
}

// NotFound returns the error for a missing object of a resource such as "pods".
func NotFound(resource, name string) error {
	return &APIError{ReasonNotFound, fmt.Sprintf("%s %q not found", resource, name)}
}

// AlreadyExists returns the error for a name that is in use (upstream: Store.create).
func AlreadyExists(resource, name string, beingDeleted bool) error {
	message := fmt.Sprintf("%s %q already exists", resource, name)
	if beingDeleted {
		message = "object is being deleted: " + message
	}
	return &APIError{ReasonAlreadyExists, message}
}

// BadRequest returns the error for a request that makes no sense in the current state.
func BadRequest(message string) error { return &APIError{"BadRequest", message} }

func conflict(k *store.Kind, name string) error {
	return &APIError{ReasonConflict, fmt.Sprintf("Operation cannot be fulfilled on %s %q: the object has been modified; "+
		"please apply your changes to the latest version and try again", k.Resource, name)}
}
