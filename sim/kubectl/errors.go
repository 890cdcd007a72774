package kubectl

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/jobsim/jobsim"
)

// Error describes a failed kubectl command.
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
	// bare is set where the message is printed without a word before it.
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

// IsNotFound reports whether err means that an object named on the command line does not exist.
func IsNotFound(err error) bool {
	var e *Error
	return errors.As(err, &e) && e.Reason == "NotFound"
}

// errorf is the refusal of a command line that is wrong; %w in the format is kept as Err.
func errorf(format string, args ...any) *Error {
	err := failedf(format, args...)
	err.Misuse = true
	return err
}

// failedf is an error of kubectl itself about what it found in the cluster.
func failedf(format string, args ...any) *Error {
	err := fmt.Errorf(format, args...)
	return &Error{Message: err.Error(), Err: errors.Unwrap(err)}
}

func badRequest(format string, args ...any) *Error {
	err := failedf(format, args...)
	err.Reason = "BadRequest"
	return err
}

func notFound(r *resource, name string) *Error {
	return &Error{Reason: "NotFound", Message: fmt.Sprintf("%s %q not found", r.qualified(), name)}
}

// refused makes an Error of what the Cluster answered, with the API server's
// reason where the answer has one.
func refused(err error) *Error {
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

// answered is the API server's own message, which kubectl create puts behind its words
// (upstream: NewInvalid in k8s.io/apimachinery). For files kubectl prints a list of its own.
func answered(o jobsim.Object, err error) string {
	invalid, ok := errors.AsType[*jobsim.InvalidError](err)
	if !ok {
		return err.Error()
	}
	var texts []string
	for _, e := range invalid.Errs {
		if text := e.Error(); !slices.Contains(texts, text) {
			texts = append(texts, text)
		}
	}
	group, _, _ := strings.Cut(o.GetTypeMeta().APIVersion, "/")
	return fmt.Sprintf("%s.%s %q is invalid: %s", invalid.Kind, group, invalid.Name, together(texts))
}

// together lists what is wrong as the API server does (upstream: Aggregate in k8s.io/apimachinery).
func together(texts []string) string {
	if len(texts) == 1 {
		return texts[0]
	}
	return "[" + strings.Join(texts, ", ") + "]"
}

// whenDoing is refused for an object of a file (upstream: AddSourceToErr).
func whenDoing(what, file string, err error) *Error {
	e := refused(err)
	if !e.bare {
		e.Message = fmt.Sprintf("error when %s %q: %s", what, file, e.Message)
	}
	return e
}
