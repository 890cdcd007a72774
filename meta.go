package jobsim

import (
	"slices"
	"time"
)

// TypeMeta holds the kind and API version of an object. It is always set on
// objects that a cluster returns. It may be left empty when creating an object.
type TypeMeta struct {
	// Kind is the object's kind, such as "Job". APIVersion is its API group and
	// version, such as "batch/v1", or just "v1" for the core group.
	Kind       string `json:"kind,omitempty"`
	APIVersion string `json:"apiVersion,omitempty"`
}

// GetTypeMeta returns t. Types that embed TypeMeta use it to implement
// [Object].
func (t *TypeMeta) GetTypeMeta() *TypeMeta { return t }

// APIResource describes a resource type, as listed by kubectl api-resources.
type APIResource struct {
	// Name is the plural resource name, such as "jobs".
	Name string
	// APIVersion and Kind are the apiVersion and kind of the resource's
	// objects, such as "batch/v1" and "Job".
	APIVersion, Kind string
}

// Object is an API object of any kind, such as *job.Job, *pod.Pod or *Event. It
// lets generic code read an object's kind, name and owners. A type implements
// Object by embedding [TypeMeta] and [ObjectMeta].
type Object interface {
	// GetTypeMeta and GetObjectMeta return pointers into the object, not
	// copies.
	GetTypeMeta() *TypeMeta
	GetObjectMeta() *ObjectMeta
}

// ObjectMeta is the metadata of a stored object: its name, UID, labels, owners
// and finalizers. The JSON field names match meta/v1 ObjectMeta.
//
// A cluster returns copies of its objects, so the caller may modify them. In
// contrast, Pods built by package job share maps and slices with the Job's
// template. Copy those maps and slices before modifying them.
type ObjectMeta struct {
	// Name is unique among the existing objects of the same kind and namespace.
	Name string `json:"name,omitempty"`
	// GenerateName is the prefix from which the API server generates a name if
	// the object is created without one.
	GenerateName string `json:"generateName,omitempty"`
	// Namespace is the object's namespace. If it is empty, it is set to
	// "default" when the object is created.
	Namespace string `json:"namespace,omitempty"`
	// UID is set when the object is created.
	UID UID `json:"uid,omitempty"`
	// ResourceVersion identifies a revision of the object. It is opaque, so
	// compare it only for equality.
	ResourceVersion string `json:"resourceVersion,omitempty"`
	// Generation starts at 1 and increases with each change to the spec.
	Generation int64 `json:"generation,omitempty"`
	// CreationTimestamp is when the object was created, in UTC and in whole
	// seconds.
	CreationTimestamp time.Time `json:"creationTimestamp,omitzero"`
	// DeletionTimestamp is the time of the delete request plus
	// DeletionGracePeriodSeconds, in whole seconds. Both fields are nil until
	// deletion is requested.
	DeletionTimestamp          *time.Time `json:"deletionTimestamp,omitempty"`
	DeletionGracePeriodSeconds *int64     `json:"deletionGracePeriodSeconds,omitempty"`
	// Labels are key-value pairs that selectors can match. Annotations are
	// free-form key-value pairs.
	Labels      map[string]string `json:"labels,omitempty"`
	Annotations map[string]string `json:"annotations,omitempty"`
	// OwnerReferences lists the objects that own this object.
	OwnerReferences []OwnerReference `json:"ownerReferences,omitempty"`
	// Finalizers keep a deleted object in the store until all of them have been
	// removed.
	Finalizers []string `json:"finalizers,omitempty"`
}

// GetObjectMeta returns m. Types that embed ObjectMeta use it to implement
// [Object].
func (m *ObjectMeta) GetObjectMeta() *ObjectMeta { return m }

// UID uniquely identifies an object. An object that is deleted and created
// again with the same name gets a new UID.
type UID string

// OwnerReference identifies an owner of an object. The garbage collector
// deletes the object once all of its owners are gone.
type OwnerReference struct {
	// APIVersion, Kind, Name and UID identify the owner, which must be in the
	// same namespace. An object with the same name but a different UID is not
	// the owner.
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	Name       string `json:"name"`
	UID        UID    `json:"uid"`
	// Controller is true if this owner manages the object. At most one owner is
	// the controller.
	Controller *bool `json:"controller,omitempty"`
	// BlockOwnerDeletion makes a foreground deletion of the owner wait for
	// this object.
	BlockOwnerDeletion *bool `json:"blockOwnerDeletion,omitempty"`
}

// NewControllerRef returns an OwnerReference to owner with Controller and
// BlockOwnerDeletion set to true (upstream: metav1.NewControllerRef).
func NewControllerRef(owner *ObjectMeta, apiVersion, kind string) OwnerReference {
	if owner == nil {
		owner = &ObjectMeta{}
	}
	return OwnerReference{
		APIVersion: apiVersion, Kind: kind, Name: owner.Name, UID: owner.UID,
		Controller: new(true), BlockOwnerDeletion: new(true),
	}
}

// ControllerOf returns the owner reference of the object's controller, or nil
// if the object has no controller.
func (m *ObjectMeta) ControllerOf() *OwnerReference {
	for i := range m.OwnerReferences {
		if r := &m.OwnerReferences[i]; r.Controller != nil && *r.Controller {
			return r
		}
	}
	return nil
}

// HasFinalizer reports whether the object has the named finalizer.
func (m *ObjectMeta) HasFinalizer(name string) bool { return slices.Contains(m.Finalizers, name) }

// ConditionStatus is True, False or Unknown.
type ConditionStatus string

// The values of a condition's status.
const (
	ConditionTrue    ConditionStatus = "True"
	ConditionFalse   ConditionStatus = "False"
	ConditionUnknown ConditionStatus = "Unknown"
)

// ObjectReference refers to an object or, if FieldPath is set, to a part of the
// object.
type ObjectReference struct {
	// Kind, Namespace, Name, UID, APIVersion and ResourceVersion identify the
	// object. An empty field is unspecified.
	Kind            string `json:"kind,omitempty"`
	Namespace       string `json:"namespace,omitempty"`
	Name            string `json:"name,omitempty"`
	UID             UID    `json:"uid,omitempty"`
	APIVersion      string `json:"apiVersion,omitempty"`
	ResourceVersion string `json:"resourceVersion,omitempty"`
	// FieldPath selects a part of the object, such as "spec.containers{main}".
	// It is empty for the whole object.
	FieldPath string `json:"fieldPath,omitempty"`
}

// DeletionPropagation specifies what happens to an object's dependents when the
// object is deleted.
type DeletionPropagation string

// The propagation policies. The empty value selects the API server's default.
// For a Job the default is [PropagateOrphan], and the API server returns a
// warning.
const (
	// PropagateOrphan keeps the dependents and removes their reference to the
	// owner.
	PropagateOrphan DeletionPropagation = "Orphan"
	// PropagateBackground deletes the object at once and its dependents
	// afterwards. kubectl delete uses it by default.
	PropagateBackground DeletionPropagation = "Background"
	// PropagateForeground deletes the dependents before the object.
	PropagateForeground DeletionPropagation = "Foreground"
)

// DeleteOptions holds the options of a delete request. The zero value uses the
// API server's defaults for the object's kind.
type DeleteOptions struct {
	// GracePeriodSeconds is how long a Pod's containers have to stop. If it is
	// 0, the Pod is removed at once. If it is nil,
	// spec.terminationGracePeriodSeconds applies. Kinds without graceful
	// deletion, such as Job, ignore it.
	GracePeriodSeconds *int64 `json:"gracePeriodSeconds,omitempty"`
	// PropagationPolicy specifies what happens to the object's dependents. If
	// it is empty, the kind's default applies. It is ignored for Pods, which
	// have no dependents in jobsim.
	PropagationPolicy DeletionPropagation `json:"propagationPolicy,omitempty"`
}
