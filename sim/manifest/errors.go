package manifest

import (
	"fmt"
	"strings"

	"github.com/jobsim/jobsim/internal/input/document"
	"github.com/jobsim/jobsim/internal/text/legible"
)

// Reason classifies an Error, a Warning or a Skip.
type Reason string

// The reasons for errors, warnings and skipped files.
const (
	// ReasonSyntax means that the input is not valid YAML or JSON, or that it
	// exceeds a limit on size, nesting depth or aliases.
	ReasonSyntax Reason = "Syntax"
	// ReasonUnknownField means that a field does not exist in the Kubernetes
	// API.
	ReasonUnknownField Reason = "UnknownField"
	// ReasonDuplicateField means that a key appears twice in one object. This is
	// only a warning, and the last value is used.
	ReasonDuplicateField Reason = "DuplicateField"
	// ReasonWrongType means that a value does not fit its field, such as a
	// string in a numeric field or a number that is too large.
	ReasonWrongType Reason = "WrongType"
	// ReasonNoKind means that a document lacks a valid apiVersion or kind.
	ReasonNoKind Reason = "NoKind"
	// ReasonUnknownKind means that an object's apiVersion and kind are not
	// recognized.
	ReasonUnknownKind Reason = "UnknownKind"
	// ReasonAlreadyExists means that an earlier object has the same kind,
	// namespace and name.
	ReasonAlreadyExists Reason = "AlreadyExists"
	// ReasonNoObjects means that the input contains no objects.
	ReasonNoObjects Reason = "NoObjects"
	// ReasonRefused means that [Reader.Check] rejected an object.
	ReasonRefused Reason = "Refused"
	// ReasonTemplate means that a document contains unrendered {{ }} actions, as
	// in a Helm chart.
	ReasonTemplate Reason = "Template"
	// ReasonNotRendered means that jobsim was asked to use Helm or Kustomize, but a file or an object was not rendered.
	ReasonNotRendered Reason = "NotRendered"
	// ReasonPlaceholder means that a document is invalid because of an
	// unexpanded placeholder such as ${NAME}, or a mark such as __NAME__.
	ReasonPlaceholder Reason = "Placeholder"
	// ReasonPatch means that a file is a kustomization or a patch, not a
	// complete manifest.
	ReasonPatch Reason = "Patch"
	// ReasonEncrypted means that a document is encrypted with SOPS.
	ReasonEncrypted Reason = "Encrypted"
	// ReasonNotSimulated means that a field is known to Kubernetes, but jobsim leaves it out.
	ReasonNotSimulated Reason = "NotSimulated"
	// ReasonRemovedAPI means that an object uses an API version that Kubernetes
	// no longer serves.
	ReasonRemovedAPI Reason = "RemovedAPI"
)

// Error describes one problem in a manifest and where it occurs.
type Error struct {
	Place
	// Reason classifies the error for programs.
	Reason Reason
	// Text describes the problem, in Kubernetes' wording where it exists.
	Text string
	// Hint is jobsim's suggestion for a fix. It is often empty.
	Hint string
	// Err is the error returned by [Reader.Check], or nil if the error has
	// another cause.
	Err error
}

// Error returns the location, the description and the hint on one line:
//
//	flaky.yaml:12: Job flaky: strict decoding error: unknown field "spec.backofLimit"; did you mean backoffLimit?
func (e *Error) Error() string {
	s := e.Place.String() + legible.Line(e.Text)
	if e.Hint != "" {
		s += "; " + legible.Line(e.Hint)
	}
	return s
}

// Unwrap returns e.Err.
func (e *Error) Unwrap() error { return e.Err }

// Errors lists all errors found in the input, ordered by source and line. Each
// element is an [*Error], a [*jobsim.InvalidError], or an error returned by
// [Reader.Check] or [Reader.Workload].
type Errors []error

// Error returns one line for each error.
func (e Errors) Error() string {
	return strings.Join(legible.Each(e, func(err error) string { return fmt.Sprint(err) }), "\n")
}

// Unwrap returns the individual errors, for use by errors.Is and errors.As.
func (e Errors) Unwrap() []error { return e }

// Warning describes manifest content that was accepted but may not have the intended effect.
type Warning struct {
	Place
	// Text names the field or object and describes the possible consequence.
	Text string
	// Reason classifies the warning for programs. It is [ReasonDuplicateField], [ReasonRemovedAPI],
	// [ReasonSyntax] for curly quotes, [ReasonUnknownField] for a misspelled annotation of jobsim's, or empty.
	Reason Reason
}

// String returns the location and the text on one line:
//
//	flaky.yaml:9: Job flaky: spec.scheduling is known to Kubernetes but not simulated; left out
func (w Warning) String() string { return w.Place.String() + legible.Escape(w.Text, "") }

// Place is a location in a manifest file.
type Place struct {
	// File is the [Source.Name] of the file. "-" means standard input.
	File string
	// Line is the line number, starting at 1, or 0 if no particular line
	// applies.
	Line int
	// Object is the kind and name of the object, such as "Job flaky". It is
	// empty if they are not known.
	Object string
	// Field is a field path, such as spec.template.spec.containers[0].image. It
	// is empty if the location is the whole object.
	Field string
}

// String returns a message prefix of the form "FILE:LINE: OBJECT: ", omitting
// any unknown parts. Like kubectl, it shows standard input as STDIN.
func (p Place) String() string {
	s := document.At(p.File, p.Line)
	if p.Object != "" {
		s += legible.Line(p.Object) + ": "
	}
	return s
}
