package kubectlcore

import (
	"errors"
	"fmt"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/patch"
)

// Error describes a failed request. Its fields have the same meaning as in kubectl.Error.
type Error struct {
	// Reason is the API server's reason, if there is one. Message has no prefix.
	Reason, Message string
	// Err is the underlying error, or nil.
	Err error
	// Bare is true if the message is printed without a prefix such as "error: ".
	Bare bool
}

// Public returns the error that a caller gets for e. Package kubectl replaces it during initialization, so that the
// result is a *kubectl.Error in each program that can name that type.
var Public = func(e *Error) error { return e }

// Error returns the message that kubectl prints on standard error.
func (e *Error) Error() string {
	if e.Bare {
		return e.Message
	}
	if e.Reason == "" {
		return "error: " + e.Message
	}
	return "Error from server (" + e.Reason + "): " + e.Message
}

// Unwrap returns Err.
func (e *Error) Unwrap() error { return e.Err }

func badRequest(err error) *Error {
	return &Error{Reason: "BadRequest", Message: err.Error(), Err: err}
}

// NotFound returns the error for a missing object of a resource such as "jobs.batch".
func NotFound(resource, name string) *Error {
	return &Error{Reason: "NotFound", Message: fmt.Sprintf("%s %q not found", resource, name)}
}

// Refused converts an error from the Cluster to an Error, including the API server's status reason
// if err has one.
func Refused(err error) *Error {
	if own, ok := errors.AsType[*Error](err); ok {
		return own
	}
	e := &Error{Message: err.Error(), Err: err}
	if _, invalid := errors.AsType[*jobsim.InvalidError](err); invalid {
		e.Bare = true
	}
	var status interface{ StatusReason() string }
	if errors.As(err, &status) {
		e.Reason = status.StatusReason()
	}
	return e
}

// refusedPatch returns kubectl's error for a patch that the API server rejects. If the patch does
// not apply to the object, the server's message does not say why.
func refusedPatch(err *patch.Error) *Error {
	switch err.Reason {
	case "":
		return &Error{Message: "Error from server: " + err.Message, Err: err, Bare: true}
	case "Invalid":
		return &Error{Message: "The request is invalid: the server rejected our request due to an error in our request", Err: err, Bare: true}
	}
	return &Error{Reason: err.Reason, Message: err.Message, Err: err}
}
