package httpapi

import (
	"cmp"
	"errors"
	"net/http"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	apivalidation "k8s.io/apimachinery/pkg/api/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/client-go/rest"

	"github.com/jobsim/jobsim/sim/kube/internal/objects"
	"github.com/jobsim/jobsim/sim/kube/internal/storage"
)

func (r *request) create() (*response, error) {
	var opts metav1.CreateOptions
	if err := cmp.Or(r.options(&opts), invalidOptions("CreateOptions", validation.ValidateCreateOptions(&opts))); err != nil {
		return nil, err
	}
	o, err := r.bodyObject(opts.FieldValidation)
	if err != nil {
		return nil, err
	}
	o.SetUID("")
	return r.replace(nil, o, opts.DryRun)
}

func (r *request) update() (*response, error) {
	var opts metav1.UpdateOptions
	if err := cmp.Or(r.options(&opts), invalidOptions("UpdateOptions", validation.ValidateUpdateOptions(&opts))); err != nil {
		return nil, err
	}
	o, err := r.bodyObject(opts.FieldValidation)
	if err != nil {
		return nil, err
	}
	old, err := r.existing()
	if err != nil {
		return nil, err
	}
	if r.custom && o.GetResourceVersion() == "" {
		return nil, r.invalid(o, field.ErrorList{field.Invalid(metadataPath.Child("resourceVersion"), 0, "must be specified for an update")})
	}
	return r.replace(old, o, opts.DryRun)
}

func (r *request) bodyObject(fieldValidation string) (objects.Object, error) {
	data, err := r.bodyJSON()
	if err != nil {
		return nil, err
	}
	return r.decode(data, fieldValidation)
}

// manager returns the field manager of the request, which is named by the fieldManager parameter or else by the
// User-Agent.
func (r *request) manager() objects.Manager {
	program, _, _ := strings.Cut(r.UserAgent(), "/")
	const maxLength = 128 // of a field manager's name
	name := cmp.Or(r.query.Get("fieldManager"), program[:min(len(program), maxLength)])
	return objects.Manager{Name: name, Kind: r.gvk, Subresource: r.subresource, Types: r.mergeTypes()}
}

// replace serves a create, update or patch other than a server-side apply. It drops the changes that the request may
// not make (see request.restrict), updates o's managedFields, and saves o. old is nil if o is new.
func (r *request) replace(old, o objects.Object, dryRun []string) (*response, error) {
	o, err := r.restrict(old, o)
	if err != nil {
		return nil, err
	}
	dropRepeatedOwners(o)
	if err := r.manager().Track(old, o); err != nil {
		return nil, err
	}
	return r.save(old, o, dryRun)
}

// dropRepeatedOwners removes each owner reference that equals an earlier one (upstream: dedupOwnerReferences).
func dropRepeatedOwners(o objects.Object) {
	var distinct []metav1.OwnerReference
	all, seen := o.GetOwnerReferences(), map[string]bool{}
	for _, ref := range all {
		if text := ref.String(); !seen[text] {
			seen[text] = true
			distinct = append(distinct, ref)
		}
	}
	if len(distinct) < len(all) {
		o.SetOwnerReferences(distinct)
	}
}

// restrict returns o without the changes that the request may not make. A write to the status subresource may change
// only the status. If a resource has that subresource, a write to the main resource may not change the status.
func (r *request) restrict(old, o objects.Object) (_ objects.Object, err error) {
	if old != nil {
		if old, err = objects.As(old, o); err != nil {
			return nil, err
		}
	}
	if r.subresource == "status" {
		objects.CopyStatus(old, o)
		old.SetResourceVersion(o.GetResourceVersion())
		old.SetUID(o.GetUID())
		return old, nil
	}
	if _, isNode := o.(*corev1.Node); r.has("status") && (old != nil || !isNode) { // a Node is created with its status
		objects.CopyField(o, old, objects.Status)
	}
	return o, nil
}

// save runs admission and validation on o, and stores it. old is the previous version, or nil if o is new.
func (r *request) save(old, o objects.Object, dryRun []string) (*response, error) {
	o, err := r.callMutating(old, o, dryRun)
	if err != nil {
		return nil, err
	}
	dropRepeatedOwners(o) // a webhook may have added some
	r.normalize(o)        // restrict may have removed a status that has a default
	if err := r.admit(old, o); err != nil {
		return nil, err
	}
	if err := r.setDefaults(o); err != nil {
		return nil, err
	}
	if err := r.invalid(o, validateStored(old, o)); err != nil {
		return nil, err
	}
	if err := r.validateCustom(old, o); err != nil {
		return nil, err
	}
	if err := r.callValidating(old, o, dryRun); err != nil {
		return nil, err
	}
	if o, err = r.write(old, o, dryRun); err != nil {
		return nil, err
	}
	answer := &response{code: http.StatusOK}
	if old == nil {
		answer.code = http.StatusCreated
	}
	if old == nil || o.GetGeneration() != old.GetGeneration() {
		r.warnOfAssumptions(o)
	}
	answer.value = r.present(r.store, o)
	return answer, nil
}

// write creates o if old is nil, and otherwise updates it.
func (r *request) write(old, o objects.Object, dryRun []string) (objects.Object, error) {
	if old == nil {
		return r.store.Create(r.storage, o, dryRun)
	}
	return r.store.Update(r.storage, undoClientView(o, r.rows().Get(r.key)), r.subresource, dryRun)
}

// warnOfAssumptions adds a response warning for each guess that the simulator makes about a Job, CronJob or Pod, such
// as a container's exit code. The messages come from Server.Assumptions, if that is set.
func (r *request) warnOfAssumptions(o objects.Object) {
	if r.server.Assumptions != nil && simulatedPodSpec(o) != nil {
		r.server.Warn(r.server.Assumptions(r.store.Simulated(o))...)
	}
}

var (
	metadataPath = field.NewPath("metadata")
	errModified  = errors.New("the object has been modified; please apply your changes to the latest version and try again")
)

// admit resets the metadata fields of o that only the server may set, and validates the other metadata.
func (r *request) admit(old, o objects.Object) error {
	switch {
	case old == nil && o.GetResourceVersion() != "":
		return apierrors.NewBadRequest("resourceVersion should not be set on objects to be created")
	case old == nil:
		old = objects.New(r.gvk)
	case o.GetUID() != "" && o.GetUID() != old.GetUID() && r.Method == http.MethodPut:
		return apierrors.NewConflict(r.storage.GroupResource(), o.GetName(), errors.New("the UID in the object does not match the UID in record"))
	case o.GetResourceVersion() != "" && o.GetResourceVersion() != old.GetResourceVersion():
		return apierrors.NewConflict(r.storage.GroupResource(), o.GetName(), errModified)
	}
	o.SetUID(cmp.Or(o.GetUID(), old.GetUID()))
	o.SetResourceVersion(old.GetResourceVersion())
	isNew := old.GetName() == ""
	if !isNew || objects.HasGeneration(o) { // a new object of a kind without generations keeps the client's value
		o.SetGeneration(old.GetGeneration())
	}
	o.SetCreationTimestamp(old.GetCreationTimestamp())
	o.SetDeletionTimestamp(old.GetDeletionTimestamp())
	o.SetDeletionGracePeriodSeconds(old.GetDeletionGracePeriodSeconds())
	if isNew {
		return r.invalid(o, r.validateNew(o))
	}
	if r.custom && !r.has("status") { // without a status subresource, a change to the status also increments the generation
		before, err := objects.As(old, o)
		if err == nil && !objects.Equal(before, o, objects.Metadata) {
			o.SetGeneration(old.GetGeneration() + 1)
		}
	}
	return r.invalid(o, append(validateAddedFinalizers(old, o), apivalidation.ValidateObjectMetaAccessorUpdate(o, old, metadataPath)...))
}

// validateAddedFinalizers returns the errors in the finalizers that o has and old lacks. The others may be invalid, after a
// fake client's write or two deletions with different policies, and must not block an update.
func validateAddedFinalizers(old, o objects.Object) field.ErrorList {
	isOld := func(name string) bool { return slices.Contains(old.GetFinalizers(), name) }
	added := slices.DeleteFunc(slices.Clone(o.GetFinalizers()), isOld)
	return apivalidation.ValidateFinalizers(added, metadataPath.Child("finalizers"))
}

// validateNew returns the errors in the metadata of a new object.
func (r *request) validateNew(o objects.Object) field.ErrorList {
	validName := apivalidation.NameIsDNSSubdomain
	switch {
	case r.gvk.Group == "batch" || r.has("log"):
		return nil // the simulator reports these errors together with the errors in the spec
	case r.gvk.Group == rbacv1.GroupName || r.gvk.Kind == "Event":
		validName = func(name string, _ bool) []string { return rest.IsValidPathSegmentName(name) }
	case r.gvk.Group == "" && (r.gvk.Kind == "Namespace" || r.gvk.Kind == "Service"):
		validName = apivalidation.NameIsDNSLabel
	}
	m := meta.AsPartialObjectMetadata(o)
	if m.Name == "" && m.GenerateName != "" {
		m.Name = "generated"
	}
	return apivalidation.ValidateObjectMetaAccessor(m, r.namespaced, validName, metadataPath)
}

// invalid returns an Invalid status, or nil if there are no errors.
func (r *request) invalid(o objects.Object, errs field.ErrorList) error {
	if len(errs) == 0 {
		return nil
	}
	return apierrors.NewInvalid(r.gvk.GroupKind(), o.GetName(), errs)
}

// setDefaults sets the defaults of a built-in kind other than Job, CronJob and Pod. For a CustomResourceDefinition, it
// instead validates o and sets its status.
func (r *request) setDefaults(o objects.Object) error {
	if crd, ok := o.(*unstructured.Unstructured); ok && r.storage == CRDs {
		return establish(crd, r.store.Sim().Now())
	}
	r.defaultBuiltin(o)
	return nil
}

// deleteOptions returns the options in the body. Like kube-apiserver, it reads the query only if there is no body, so
// the body "{}" hides a propagationPolicy in the query.
func (r *request) deleteOptions() (opts metav1.DeleteOptions, err error) {
	if len(r.body) > 0 {
		err = r.decodeBody(&opts)
	} else {
		err = r.options(&opts)
	}
	return opts, cmp.Or(err, invalidOptions("DeleteOptions", validation.ValidateDeleteOptions(&opts)))
}

// delete deletes an object. It responds with the object if that still exists or is a pod, and otherwise with a Status.
func (r *request) delete() (*response, error) {
	opts, err := r.deleteOptions()
	old, missing := r.existing()
	if err := cmp.Or(err, missing); err != nil {
		return nil, err
	}
	permanent := []string{metav1.NamespaceDefault, metav1.NamespaceSystem, metav1.NamespacePublic}
	if r.storage.GroupResource() == corev1.Resource("namespaces") && slices.Contains(permanent, r.key.Name) {
		return nil, apierrors.NewForbidden(r.storage.GroupResource(), r.key.Name, errors.New("this namespace may not be deleted"))
	}
	if err := r.callAllWebhooks(old, nil, opts); err != nil {
		return nil, err
	}
	if err := r.store.Delete(r.storage, r.key, opts); err != nil {
		return nil, err
	}
	isPod := r.has("log")
	if left := r.rows().Get(r.key); left != nil || isPod {
		return &response{value: r.present(r.store, cmp.Or(left, old))}, nil
	}
	details := &metav1.StatusDetails{Name: r.key.Name, Group: r.gvk.Group, Kind: r.storage.Resource, UID: old.GetUID()}
	return &response{value: metav1.Status{TypeMeta: statusType, Status: metav1.StatusSuccess, Details: details}}, nil
}

func (r *request) deleteCollection() (*response, error) {
	opts, err := r.deleteOptions()
	_, selector, selectorErr := r.selection()
	if err := cmp.Or(err, selectorErr); err != nil {
		return nil, err
	}
	deleted := objectsOf(r.rows().List(selector))
	for _, o := range deleted {
		if err := r.callAllWebhooks(o, nil, opts); err != nil {
			return nil, err
		}
	}
	for _, o := range deleted {
		if err := r.store.Delete(r.storage, storage.KeyOf(o), opts); err != nil && !apierrors.IsNotFound(err) {
			return nil, err
		}
	}
	return &response{value: r.presentList(r.store, metav1.ListMeta{}, deleted)}, nil
}

func (r *request) evict() (*response, error) {
	var create metav1.CreateOptions
	var eviction policyv1.Eviction
	if err := cmp.Or(r.options(&create), r.decodeBody(&eviction)); err != nil {
		return nil, err
	}
	if eviction.Name != r.key.Name {
		return nil, apierrors.NewBadRequest("name in URL does not match name in Eviction object")
	}
	opts := cmp.Or(eviction.DeleteOptions, new(metav1.DeleteOptions))
	opts.DryRun = slices.Concat(opts.DryRun, create.DryRun)
	if err := invalidOptions("DeleteOptions", validation.ValidateDeleteOptions(opts)); err != nil {
		return nil, err
	}
	if err := r.callAllWebhooks(nil, &eviction, *opts); err != nil {
		return nil, err
	}
	success := metav1.Status{TypeMeta: statusType, Status: metav1.StatusSuccess, Code: http.StatusCreated}
	return &response{code: http.StatusCreated, value: success}, r.store.Evict(r.key, *opts)
}
