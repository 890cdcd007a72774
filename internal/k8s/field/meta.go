package field

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/uuid"
)

// maxAnnotationsSize is the limit, in bytes, on the total size of an object's annotation keys and
// values.
const maxAnnotationsSize = 256 * 1024

// These standard finalizers need no domain prefix.
const (
	finalizerKubernetes = "kubernetes"
	finalizerOrphan     = "orphan"
	finalizerForeground = "foregroundDeletion"
)

// nameCheck returns the validation errors for a name. If prefix is true, a suffix will be appended
// to the name later.
type nameCheck func(name string, prefix bool) []string

// ObjectMeta checks the metadata of a namespaced object whose name is a DNS subdomain, such as a
// Job, Pod or CronJob. A generated name must already be set.
func (e *Errors) ObjectMeta(p Path, m *jobsim.ObjectMeta) {
	e.objectMeta(p, m, isSubdomainName)
	e.finalizerNames(p.Child("finalizers"), m.Finalizers)
}

func (e *Errors) objectMeta(p Path, m *jobsim.ObjectMeta, check nameCheck) {
	e.objectNames(p, m, check)
	if m.Namespace == "" {
		e.Required(p.Child("namespace"), "")
	} else {
		e.InvalidEach(p.Child("namespace"), m.Namespace, IsDNS1123Label(m.Namespace))
	}
	e.Nonnegative(p.Child("generation"), m.Generation)
	e.Labels(p.Child("labels"), m.Labels)
	e.Annotations(p.Child("annotations"), m.Annotations)
	e.ownerReferences(p.Child("ownerReferences"), m.OwnerReferences)
	e.finalizers(p.Child("finalizers"), m.Finalizers)
}

func (e *Errors) objectNames(p Path, m *jobsim.ObjectMeta, check nameCheck) {
	if m.GenerateName != "" {
		e.InvalidEach(p.Child("generateName"), m.GenerateName, check(m.GenerateName, true))
	}
	if m.Name == "" {
		e.Required(p.Child("name"), "name or generateName is required")
	} else {
		e.InvalidEach(p.Child("name"), m.Name, check(m.Name, false))
	}
}

// isSubdomainName validates a DNS subdomain name. If prefix is true, the name may end in a dash.
// Its last two bytes are then not checked, as in upstream's maskTrailingDash.
func isSubdomainName(name string, prefix bool) []string {
	if prefix && len(name) > 1 && strings.HasSuffix(name, "-") {
		name = name[:len(name)-2] + "a"
	}
	return IsDNS1123Subdomain(name)
}

// ObjectMetaUpdate checks the new metadata as rest.BeforeUpdate does for all kinds, and then checks
// the changes from the old metadata.
func (e *Errors) ObjectMetaUpdate(p Path, m, old *jobsim.ObjectMeta) {
	e.objectMeta(p, m, isPathSegment)
	if old.DeletionTimestamp != nil {
		e.noNewFinalizers(p.Child("finalizers"), m.Finalizers, old.Finalizers)
	}
	if m.ResourceVersion == "" {
		e.Invalid(p.Child("resourceVersion"), m.ResourceVersion, "must be specified for an update")
	}
	if m.Generation < old.Generation {
		e.Invalid(p.Child("generation"), m.Generation, "must not be decremented")
	}
	e.Immutable(p.Child("name"), m.Name, old.Name)
	e.Immutable(p.Child("namespace"), m.Namespace, old.Namespace)
	e.Immutable(p.Child("uid"), m.UID, old.UID)
	e.Immutable(p.Child("creationTimestamp"), timestamp(&m.CreationTimestamp), timestamp(&old.CreationTimestamp))
	e.Immutable(p.Child("deletionTimestamp"), timestamp(m.DeletionTimestamp), timestamp(old.DeletionTimestamp))
	e.Immutable(p.Child("deletionGracePeriodSeconds"), m.DeletionGracePeriodSeconds, old.DeletionGracePeriodSeconds)
	e.finalizerNames(p.Child("finalizers"), m.Finalizers)
}

// ObjectMetaCreate checks that the names are valid URL path segments, as rest.BeforeCreate does for
// an otherwise valid object. Only the end of a generateName can still fail here, because the DNS
// subdomain check ignores it. Upstream also rechecks the rest of the metadata, which
// [Errors.ObjectMeta] has already validated.
func (e *Errors) ObjectMetaCreate(p Path, m *jobsim.ObjectMeta) {
	if len(e.list) == 0 {
		e.objectNames(p, m, isPathSegment)
	}
}

// timestamp formats a time like metav1.Time, in whole seconds and UTC. It returns nil for a nil or
// zero time.
func timestamp(t *time.Time) *string {
	if t == nil || t.IsZero() {
		return nil
	}
	return new(t.UTC().Format(time.RFC3339))
}

func (e *Errors) noNewFinalizers(p Path, finalizers, old []string) {
	isOld := func(f string) bool { return slices.Contains(old, f) }
	added := slices.DeleteFunc(slices.Clone(finalizers), isOld)
	if len(added) == 0 {
		return
	}
	slices.Sort(added)
	e.Forbidden(p, fmt.Sprintf("no new finalizers can be added if the object is being deleted, found new finalizers %#v",
		slices.Compact(added)))
}

// wrongKeys returns the sorted keys of the entries for which isWrong is true.
func wrongKeys(m map[string]string, isWrong func(key, value string) bool) []string {
	var keys []string
	for key, value := range m {
		if isWrong(key, value) {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	return keys
}

// Labels checks the keys and values of labels. It reports errors in key order, whereas upstream's
// order is random.
func (e *Errors) Labels(p Path, labels map[string]string) {
	isWrong := func(key, value string) bool { return len(IsQualifiedName(key))+len(IsLabelValue(value)) > 0 }
	for _, key := range wrongKeys(labels, isWrong) {
		e.InvalidEach(p, key, IsQualifiedName(key))
		e.InvalidEach(p, labels[key], IsLabelValue(labels[key]))
	}
}

// Annotations checks the annotation keys, ignoring case, and the total size of the annotations.
func (e *Errors) Annotations(p Path, annotations map[string]string) {
	var size int64
	isWrong := func(key, value string) bool {
		size += int64(len(key)) + int64(len(value))
		return len(IsQualifiedName(strings.ToLower(key))) > 0
	}
	for _, key := range wrongKeys(annotations, isWrong) {
		e.InvalidEach(p, key, IsQualifiedName(strings.ToLower(key)))
	}
	if size > maxAnnotationsSize {
		e.TooLong(p, maxAnnotationsSize)
	}
}

func (e *Errors) ownerReferences(p Path, refs []jobsim.OwnerReference) {
	controller := ""
	for i := range refs {
		r := &refs[i]
		e.ownerReference(p.Index(i), r)
		if r.Controller == nil || !*r.Controller {
			continue
		}
		name := r.Kind + "/" + r.Name
		if controller == "" {
			controller = name
			continue
		}
		e.Invalid(p, refs, fmt.Sprintf(
			"Only one reference can have Controller set to true. Found \"true\" in references for %s and %s", controller, name))
	}
}

func (e *Errors) ownerReference(p Path, r *jobsim.OwnerReference) {
	group, version := groupVersion(r.APIVersion)
	if r.APIVersion != "" && version == "" {
		e.Invalid(p.Child("apiVersion"), r.APIVersion, "must be <group>/<version> or <version>")
	}
	for _, f := range []struct{ name, value string }{
		{"apiVersion", r.APIVersion}, {"kind", r.Kind}, {"name", r.Name}, {"uid", string(r.UID)},
	} {
		if f.value == "" {
			e.Required(p.Child(f.name), "must not be empty")
		}
	}
	if group == "" && version == "v1" && r.Kind == "Event" {
		e.Invalid(p, *r, "/v1, Kind=Event is disallowed from being an owner")
	}
}

// groupVersion splits an apiVersion like schema.ParseGroupVersion. It returns empty strings if
// there is more than one slash.
func groupVersion(apiVersion string) (group, version string) {
	group, version, found := strings.Cut(apiVersion, "/")
	if !found {
		return "", apiVersion
	}
	if strings.Contains(version, "/") {
		return "", ""
	}
	return group, version
}

func (e *Errors) finalizers(p Path, finalizers []string) {
	for _, f := range finalizers {
		e.InvalidEach(p, f, IsQualifiedName(f))
	}
	if slices.Contains(finalizers, finalizerOrphan) && slices.Contains(finalizers, finalizerForeground) {
		e.Invalid(p, finalizers, "finalizer "+finalizerOrphan+" and "+finalizerForeground+" cannot be both set")
	}
}

// finalizerNames checks that each finalizer has a domain prefix or is one of the three standard
// finalizers.
func (e *Errors) finalizerNames(p Path, finalizers []string) {
	standard := []string{finalizerKubernetes, finalizerOrphan, finalizerForeground}
	for i, f := range finalizers {
		if !strings.Contains(f, "/") && !slices.Contains(standard, f) {
			e.Invalid(p.Index(i), f, "name is neither a standard finalizer name nor is it fully qualified")
		}
	}
}

// Identify gives a new object a namespace and a UID, if it lacks them, for the Prepare methods. The UID
// depends only on the namespace, the name and salt. An object with only a generateName is invalid.
func Identify(m *jobsim.ObjectMeta, kind, salt string) error {
	if m.Name == "" && m.GenerateName != "" {
		missing := &jobsim.FieldError{Type: jobsim.ErrorTypeRequired, Field: "metadata.name", Detail: "Prepare does not use generateName; set Name"}
		return &jobsim.InvalidError{Kind: kind, Errs: []*jobsim.FieldError{missing}}
	}
	m.Namespace = cmp.Or(m.Namespace, "default")
	if m.UID == "" {
		h := fnv.New128a()
		h.Write([]byte(salt + m.Namespace + "/" + m.Name))
		m.UID = jobsim.UID(uuid.Text([16]byte(h.Sum(nil))))
	}
	return nil
}

// KeepServerManaged copies the fields that only the API server sets into the metadata of an update
// (upstream: rest.BeforeUpdate). It keeps the timestamps, increments the generation if the spec
// changes, and fills in the UID and grace period if the request omits them.
func KeepServerManaged(m, old *jobsim.ObjectMeta, specChanges bool) {
	m.Generation = old.Generation
	if specChanges {
		m.Generation++
	}
	m.UID = cmp.Or(m.UID, old.UID)
	if !old.CreationTimestamp.IsZero() {
		m.CreationTimestamp = old.CreationTimestamp
	}
	if old.DeletionTimestamp != nil {
		m.DeletionTimestamp = old.DeletionTimestamp
	}
	if m.DeletionGracePeriodSeconds == nil {
		m.DeletionGracePeriodSeconds = old.DeletionGracePeriodSeconds
	}
}
