package kubectlcore

import (
	"errors"
	"fmt"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/patch"
)

// Error describes a failed kubectl command. It is public as kubectl.Error, so its exported fields and
// methods must stay.
type Error struct {
	// Reason is the API server's reason, such as "NotFound" or "BadRequest". It is empty if the
	// error comes from kubectl itself.
	Reason string
	// Message describes the failure, without a prefix such as "error: ".
	Message string
	// Err is the underlying error, such as one from the Cluster, or nil.
	Err error
	// Misuse reports whether the command line is invalid regardless of the cluster's state: it has
	// an unknown command, flag or resource type, or conflicting flags.
	Misuse bool
	// bare is true if the message is printed without a prefix such as "error: ".
	bare bool
}

// Error returns the message that kubectl prints on standard error.
func (e *Error) Error() string {
	if e.bare {
		return e.Message
	}
	if e.Reason == "" {
		return "error: " + e.Message
	}
	return "Error from server (" + e.Reason + "): " + e.Message
}

// Unwrap returns Err.
func (e *Error) Unwrap() error { return e.Err }

// Bare makes e print its message without a prefix such as "error: ", and returns e.
func Bare(e *Error) *Error {
	e.bare = true
	return e
}

// IsBare reports whether e prints its message without a prefix.
func IsBare(e *Error) bool { return e.bare }

// BadRequest returns the error for a request that the API server cannot read. An error wrapped with
// %w is stored in Err.
func BadRequest(format string, args ...any) *Error {
	err := fmt.Errorf(format, args...)
	return &Error{Reason: "BadRequest", Message: err.Error(), Err: errors.Unwrap(err)}
}

// NotFound returns the error for a missing object of a resource such as "jobs.batch".
func NotFound(resource, name string) *Error {
	return &Error{Reason: "NotFound", Message: fmt.Sprintf("%s %q not found", resource, name)}
}

// Refused converts an error from the Cluster to an Error, including the API server's status reason
// if err has one.
func Refused(err error) *Error {
	if own, ok := errors.AsType[*Error](err); ok {
		again := *own
		return &again
	}
	e := &Error{Message: err.Error(), Err: err}
	if _, invalid := errors.AsType[*jobsim.InvalidError](err); invalid {
		e.bare = true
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
		return &Error{Message: "Error from server: " + err.Message, Err: err, bare: true}
	case "Invalid":
		return &Error{Message: "The request is invalid: the server rejected our request due to an error in our request", Err: err, bare: true}
	}
	return &Error{Reason: err.Reason, Message: err.Message, Err: err}
}
