package kube

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/sim"
)

// codes maps the reason in a Status to its HTTP status code.
var codes = map[metav1.StatusReason]int32{
	metav1.StatusReasonNotFound:      http.StatusNotFound,
	metav1.StatusReasonAlreadyExists: http.StatusConflict,
	metav1.StatusReasonConflict:      http.StatusConflict,
	metav1.StatusReasonForbidden:     http.StatusForbidden,
	metav1.StatusReasonBadRequest:    http.StatusBadRequest,
	metav1.StatusReasonInvalid:       http.StatusUnprocessableEntity,

	metav1.StatusReasonTooManyRequests: http.StatusTooManyRequests,
}

// apiError converts an error from the simulated API server to a StatusError, which package
// apierrors recognizes. It returns other errors unchanged.
func (k *kind) apiError(name string, err error) error {
	if invalid, ok := errors.AsType[*jobsim.InvalidError](err); ok {
		return k.status(invalid.Name, metav1.StatusReasonInvalid, k.invalidMessage(invalid), causes(invalid))
	}
	if rejected, ok := errors.AsType[*sim.APIError](err); ok {
		reason := metav1.StatusReason(rejected.Reason)
		if rejected.Reason == "NamespaceTerminating" {
			reason = metav1.StatusReasonForbidden
		}
		return k.status(name, reason, rejected.Message, nil)
	}
	return err
}

func (k *kind) status(name string, reason metav1.StatusReason, message string, causes []metav1.StatusCause) error {
	details := &metav1.StatusDetails{Group: k.gvr.Group, Kind: k.gvr.Resource, Name: name, Causes: causes}
	if reason == metav1.StatusReasonInvalid {
		details.Kind = k.gvk.Kind // apierrors.NewInvalid also uses the kind, not the resource
	}
	return &apierrors.StatusError{ErrStatus: metav1.Status{
		Status: metav1.StatusFailure, Code: cmp.Or(codes[reason], http.StatusInternalServerError), Reason: reason, Message: message, Details: details,
	}}
}

// invalidMessage formats e with the same wording as apierrors.NewInvalid.
func (k *kind) invalidMessage(e *jobsim.InvalidError) string {
	texts := make([]string, len(e.Errs))
	for i, err := range e.Errs {
		texts[i] = err.Error()
	}
	text := strings.Join(texts, ", ")
	if len(texts) > 1 {
		text = "[" + text + "]"
	}
	return fmt.Sprintf("%s %q is invalid: %s", k.gvk.GroupKind(), e.Name, text)
}

// causes returns a StatusCause for each field error in e. As in Kubernetes, the message of a cause omits the field's path.
func causes(e *jobsim.InvalidError) []metav1.StatusCause {
	list := make([]metav1.StatusCause, len(e.Errs))
	for i, err := range e.Errs {
		parts := []string{field.ErrorType(err.Type).String(), err.BadValue, err.Detail}
		parts = slices.DeleteFunc(parts, func(part string) bool { return part == "" })
		list[i] = metav1.StatusCause{Type: metav1.CauseType(err.Type), Field: err.Field, Message: strings.Join(parts, ": ")}
	}
	return list
}
