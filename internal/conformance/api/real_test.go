package api

import (
	"context"
	"errors"
	"fmt"
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/warning"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	"k8s.io/kubernetes/pkg/apis/batch"
	_ "k8s.io/kubernetes/pkg/apis/batch/install" // registers the API group's types in legacyscheme.Scheme
	"k8s.io/kubernetes/pkg/apis/core"
	_ "k8s.io/kubernetes/pkg/apis/core/install" // registers the API group's types in legacyscheme.Scheme
	"k8s.io/kubernetes/pkg/registry/batch/job"
	"k8s.io/kubernetes/pkg/registry/core/pod"

	"github.com/jobsim/jobsim/internal/conformance/registry"
)

// realCreate runs Kubernetes' defaulting and validation for the creation of a Job.
func realCreate(raw []byte) (a answer) {
	defer caught(&a)
	j := realJob(raw)
	var w warnings
	err := beforeCreate(w.of(registry.Jobs, j.Namespace), job.Strategy, j)
	return realSays(commonJob(external[batchv1.Job](j)), err, w)
}

// realUpdate runs Kubernetes' defaulting and validation for an update of a stored Job.
func realUpdate(raw, stored []byte) (a answer) {
	defer caught(&a)
	j, old := realJob(raw), realJob(stored)
	var w warnings
	err := rest.BeforeUpdate(job.Strategy, w.of(registry.Jobs, j.Namespace), j, old)
	return realSays(commonJob(external[batchv1.Job](j)), err, w)
}

// realPod runs Kubernetes' defaulting and validation for the creation of a Pod.
func realPod(raw []byte) (a answer) {
	defer caught(&a)
	p := internal[core.Pod, corev1.Pod](raw)
	var w warnings
	err := beforeCreate(w.of(registry.Pods, p.Namespace), pod.Strategy, p)
	return realSays(commonPod(external[corev1.Pod](p)), err, w)
}

// realSays builds Kubernetes' response to a request, in the form that is compared with jobsim's. It drops the warnings
// of a rejected request, because Kubernetes emits some of them before it rejects the request, and jobsim emits none.
func realSays(object string, err error, w warnings) answer {
	if err != nil {
		w.texts = nil
	}
	return answer{object: object, errs: causes(err), warnings: w.texts}
}

// warnings collects the API server's warnings.
type warnings struct{ texts []string }

func (w *warnings) AddWarning(_, text string) { w.texts = append(w.texts, text) }

// of returns a request context that sends its warnings to w.
func (w *warnings) of(r registry.Resource, namespace string) context.Context {
	return warning.WithWarningRecorder(r.Request(namespace, ""), w)
}

// beforeCreate runs the API server's preparation and validation of a new object, which must already
// have a UID. It sets the creation timestamp that this requires and restores the old value afterwards,
// because creation times are not compared.
func beforeCreate(ctx context.Context, strategy rest.RESTCreateStrategy, o metav1.Object) error {
	drawn := o.GetCreationTimestamp()
	o.SetCreationTimestamp(metav1.Now())
	defer o.SetCreationTimestamp(drawn)
	return rest.BeforeCreate(strategy, ctx, o.(runtime.Object))
}

// caught recovers from a panic in Kubernetes' code and stores the panic message in a.panics. It must be deferred.
func caught(a *answer) {
	if r := recover(); r != nil {
		*a = answer{panics: fmt.Sprint(r)}
	}
}

func realJob(raw []byte) *batch.Job { return internal[batch.Job, batchv1.Job](raw) }

// internal decodes an object of a versioned type, sets its defaults and converts it to the internal
// type, as the API server does with every object that it reads.
func internal[Internal, Versioned any](raw []byte) *Internal {
	versioned := read[Versioned](raw)
	legacyscheme.Scheme.Default(any(versioned).(runtime.Object))
	var object Internal
	convert(versioned, &object)
	return &object
}

// external converts an object from Kubernetes' internal type to the versioned API type.
func external[Versioned any](object any) *Versioned {
	var versioned Versioned
	convert(object, &versioned)
	return &versioned
}

func convert(from, to any) {
	if err := legacyscheme.Scheme.Convert(from, to, nil); err != nil {
		panic(fmt.Errorf("converting %T: %w", from, err))
	}
}

// causes returns the field errors of a validation error. Like jobsim, it lists duplicates only once.
func causes(err error) []string {
	if err == nil {
		return nil
	}
	var status *apierrors.StatusError
	if !errors.As(err, &status) || status.ErrStatus.Reason != metav1.StatusReasonInvalid {
		panic(err)
	}
	var list []string
	for _, c := range status.ErrStatus.Details.Causes {
		list = appendOnce(list, string(c.Type)+"|"+c.Field+": "+c.Message)
	}
	return list
}

func appendOnce(list []string, text string) []string {
	if slices.Contains(list, text) {
		return list
	}
	return append(list, text)
}
