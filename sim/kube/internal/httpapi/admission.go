package httpapi

import (
	"cmp"
	"fmt"
	"slices"

	admissionv1 "k8s.io/api/admission/v1"
	registrationv1 "k8s.io/api/admissionregistration/v1"
	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/rand"

	"github.com/jobsim/jobsim/sim/kube/internal/objects"
	"github.com/jobsim/jobsim/sim/kube/internal/storage"
	"github.com/jobsim/jobsim/sim/kube/internal/webhook"
)

// Webhooks are called without the cluster's lock, because they may use the API themselves. A handler
// that needs their verdict returns a *pendingVerdict before it has changed anything. The server then
// calls the webhooks and runs the handler again. A verdict counts only while the object is unchanged.

// maxReviews limits how often one request runs an admission phase (mutating or validating) for one object. The server
// repeats a phase if another client changes the object while the webhooks run.
const maxReviews = 10

// verdictKey identifies one admission phase, mutating or validating, for one object.
type verdictKey struct {
	mutating bool
	object   storage.Key
}

// verdict is the combined result of calling the mutating or the validating webhooks for one object.
type verdict struct {
	webhook.Result
	version string // the old object's resourceVersion when the webhooks were called
	reviews int
}

// pendingVerdict is the error that a request handler returns if it needs the result of admission webhooks. The server
// then unlocks the cluster, calls the webhooks through the call field, and runs the handler again.
type pendingVerdict struct {
	call func()
}

func (*pendingVerdict) Error() string { return "the request awaits admission webhooks" }

// review is an admission request for the mutating or the validating webhooks.
type review struct {
	admissionv1.AdmissionRequest
	mutating bool
	hooks    []webhook.Hook // the hooks whose rules and namespace selector match
}

// webhooks returns the configured webhooks in the order in which they are called.
func (s *Server) webhooks(store Store) []webhook.Hook {
	mutating := store.Table(registrationv1.SchemeGroupVersion.WithResource("mutatingwebhookconfigurations"))
	validating := store.Table(registrationv1.SchemeGroupVersion.WithResource("validatingwebhookconfigurations"))
	if changed := max(mutating.Changed(), validating.Changed()); changed != s.hooksRead {
		s.hooks, s.hooksRead = nil, changed
		for _, t := range []*storage.Table{mutating, validating} {
			for _, row := range t.List(storage.Selector{}) {
				var c registrationv1.MutatingWebhookConfiguration
				_ = objects.Convert(row.Object(), &c) // only a fake client can store an object that does not convert
				for _, w := range c.Webhooks {
					s.hooks = append(s.hooks, webhook.Hook{MutatingWebhook: w, Mutating: t == mutating})
				}
			}
		}
	}
	return s.hooks
}

// newReview builds the admission request for an operation on o, and selects the mutating or validating webhooks that
// match it. It leaves the request's Object and OldObject empty. options is a value such as *metav1.CreateOptions.
func (r *request) newReview(mutating bool, operation admissionv1.Operation, o objects.Object, options runtime.Object, dryRun []string) *review {
	v, all := &review{mutating: mutating}, r.server.webhooks(r.store)
	if len(all) == 0 || r.verdicts == nil || r.gvk.Group == registrationv1.GroupName {
		return v
	}
	v.AdmissionRequest = admissionv1.AdmissionRequest{
		Kind: metav1.GroupVersionKind(r.gvk), Resource: metav1.GroupVersionResource(r.gvk.GroupVersion().WithResource(r.storage.Resource)),
		SubResource: r.subresource, RequestSubResource: r.subresource, Name: o.GetName(), Namespace: r.key.Namespace,
		Operation: operation, UserInfo: r.user(), DryRun: new(len(dryRun) > 0), Options: runtime.RawExtension{Object: options},
	}
	if r.subresource == "eviction" {
		v.Kind = metav1.GroupVersionKind{Group: "policy", Version: "v1", Kind: "Eviction"}
	}
	v.RequestKind, v.RequestResource = new(v.Kind), new(v.Resource)
	var namespace labels.Set
	if _, isNamespace := o.(*corev1.Namespace); isNamespace {
		v.Namespace, namespace = o.GetName(), labels.Merge(o.GetLabels(), labels.Set{corev1.LabelMetadataName: o.GetName()})
	} else if r.namespaced {
		namespace = labels.Set{corev1.LabelMetadataName: v.Namespace}
		if ns := r.store.Table(corev1.SchemeGroupVersion.WithResource("namespaces")).Get(storage.Key{Name: v.Namespace}); ns != nil {
			namespace = labels.Merge(ns.GetLabels(), namespace)
		}
	}
	var versions []string
	for _, other := range r.server.resources {
		if other.storage == r.storage {
			versions = append(versions, other.gvk.Version)
		}
	}
	for _, h := range all {
		h, matches := h.Match(&v.AdmissionRequest, versions, namespace)
		if !matches || h.Mutating != mutating {
			continue
		}
		if reason := h.Unsupported(); reason != "" {
			r.warnOnce(fmt.Sprintf("admission webhook %q is skipped, so it neither changes nor refuses objects: %s", h.Name, reason))
		} else {
			v.hooks = append(v.hooks, h)
		}
	}
	return v
}

// user returns the user that the client impersonates, or else the administrator that envtest creates.
func (r *request) user() authenticationv1.UserInfo {
	user := authenticationv1.UserInfo{Username: "admin", Groups: []string{"system:masters"}}
	if name := r.Header.Get(authenticationv1.ImpersonateUserHeader); name != "" {
		user = authenticationv1.UserInfo{Username: name, Groups: slices.Clone(r.Header.Values(authenticationv1.ImpersonateGroupHeader))}
	}
	user.Groups = append(user.Groups, "system:authenticated")
	return user
}

// webhookResult returns o as JSON, patched by the webhooks of the admission request v, or an error if a webhook rejects
// the request. old is nil for a create, and o is nil for a delete.
//
// If the webhooks have yet to be called, webhookResult returns a *pendingVerdict error. The server then calls them
// without the cluster's lock, and runs the request's handler again.
func (r *request) webhookResult(v *review, old, o objects.Object) (_ []byte, err error) {
	key := verdictKey{mutating: v.mutating, object: storage.KeyOf(cmp.Or(old, o))}
	version := ""
	if old != nil {
		version = old.GetResourceVersion()
	}
	last, asked := r.verdicts[key]
	switch {
	case asked && last.version == version: // the stored object has not changed since the webhooks answered
		r.server.Warn(last.Warnings...)
		return last.Object, last.Err
	case last.reviews == maxReviews: // other clients keep changing the object
		return nil, apierrors.NewConflict(r.storage.GroupResource(), key.object.Name, errModified)
	}
	if v.Object.Raw, err = encodeForReview(v, o); err != nil {
		return nil, err
	}
	if v.OldObject.Raw, err = encodeForReview(v, old); err != nil {
		return nil, err
	}
	callWebhooks := func() {
		result := webhook.Admit(r.Context(), v.hooks, v.AdmissionRequest)
		r.verdicts[key] = verdict{Result: result, version: version, reviews: last.reviews + 1}
	}
	return nil, &pendingVerdict{callWebhooks}
}

// encodeForReview returns o as JSON for the admission request v, or nil if o is nil.
func encodeForReview(v *review, o objects.Object) ([]byte, error) {
	if o == nil {
		return nil, nil
	}
	return encode(objects.WithKind(clientView(o), schema.GroupVersionKind(v.Kind)))
}

// reviewWrite builds the admission request for creating o, or for updating old to o if old is not nil.
func (r *request) reviewWrite(mutating bool, old, o objects.Object, dryRun []string) *review {
	manager := r.query.Get("fieldManager")
	if old == nil {
		options := &metav1.CreateOptions{TypeMeta: metaType("CreateOptions"), DryRun: dryRun, FieldManager: manager}
		return r.newReview(mutating, admissionv1.Create, o, options, dryRun)
	}
	options := &metav1.UpdateOptions{TypeMeta: metaType("UpdateOptions"), DryRun: dryRun, FieldManager: manager}
	return r.newReview(mutating, admissionv1.Update, o, options, dryRun)
}

// callMutating sets the defaults of o, passes o to the matching mutating webhooks, and returns the object with their
// patches applied. If no webhook matches, it returns o unchanged.
func (r *request) callMutating(old, o objects.Object, dryRun []string) (objects.Object, error) {
	v := r.reviewWrite(true, old, o, dryRun)
	if len(v.hooks) == 0 {
		return o, nil
	}
	o = r.store.Defaulted(o)
	if _, isService := o.(*corev1.Service); !isService { // a Service's defaults include its IP address, which is allocated later
		r.defaultBuiltin(o)
	}
	data, err := r.webhookResult(v, old, o)
	if err != nil {
		return nil, err
	}
	mutated, err := r.decode(data, metav1.FieldValidationIgnore)
	if err != nil {
		return nil, apierrors.NewInternalError(fmt.Errorf("a mutating admission webhook returned an invalid object: %w", err))
	}
	mutated, err = r.restrict(old, mutated)
	if err == nil {
		mutated.SetManagedFields(o.GetManagedFields())
	}
	return mutated, err
}

// callValidating returns an error if a validating webhook refuses o. The webhooks see o as it would be
// stored, so callValidating generates the name of o if it has none.
func (r *request) callValidating(old, o objects.Object, dryRun []string) error {
	v := r.reviewWrite(false, old, o, dryRun)
	if len(v.hooks) == 0 {
		return nil
	}
	if prefix := o.GetGenerateName(); o.GetName() == "" && prefix != "" {
		o.SetName(r.generateName(prefix))
		v.Name = o.GetName()
	}
	stored, err := r.write(old, objects.Copy(o), []string{metav1.DryRunAll})
	if apierrors.IsAlreadyExists(err) { // Kubernetes detects a duplicate name only after admission
		stored = r.store.Defaulted(o)
		err = nil
	}
	if err == nil {
		_, err = r.webhookResult(v, old, stored)
	}
	return err
}

// generateName returns a name for an object with the given generateName. All calls for one request use the same suffix.
func (r *request) generateName(prefix string) string {
	const maxPrefix = 58 // leaves room for a suffix of 5 characters in a name of 63
	if r.suffix == "" {
		r.server.generated++
		// Scramble the counter into five hex digits that look random. An odd factor keeps all 2^20 values distinct.
		scrambled := r.server.generated * 648_391 % (1 << 20)
		r.suffix = rand.SafeEncodeString(fmt.Sprintf("%05x", scrambled))
	}
	return prefix[:min(len(prefix), maxPrefix)] + r.suffix
}

// callAllWebhooks calls both kinds of admission webhooks for a delete, eviction or binding, and returns any rejection. For
// a delete, old is the object and o is nil. Otherwise, old is nil and o is the Eviction or Binding.
func (r *request) callAllWebhooks(old, o objects.Object, opts metav1.DeleteOptions) error {
	opts.TypeMeta = metaType("DeleteOptions")
	for _, mutating := range []bool{true, false} {
		var v *review
		if old == nil {
			v = r.reviewWrite(mutating, nil, o, opts.DryRun)
		} else {
			v = r.newReview(mutating, admissionv1.Delete, old, &opts, opts.DryRun)
		}
		if len(v.hooks) > 0 {
			if _, err := r.webhookResult(v, old, o); err != nil {
				return err
			}
		}
	}
	return nil
}
