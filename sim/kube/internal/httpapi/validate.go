package httpapi

import (
	"maps"
	"reflect"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apivalidation "k8s.io/apimachinery/pkg/api/validation"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/jobsim/jobsim/sim/kube/internal/objects"
)

// This file validates the built-in kinds that the server only stores. Operators match the words of these errors, so they
// are Kubernetes' words.

// validateStored returns the errors in the data and the immutable fields of o. old is nil if o is new.
func validateStored(old, o objects.Object) field.ErrorList {
	errs := validateData(o)
	for _, before := range validateData(old) { // a fake client may have stored invalid data, which must not block an update
		errs = slices.DeleteFunc(errs, func(err *field.Error) bool { return err.Field == before.Field })
	}
	return slices.Concat(errs, validateImmutable(old, o), validateFixedFields(old, o))
}

// validateData checks the keys and the size of the data in a ConfigMap or Secret. o may be nil.
func validateData(o objects.Object) field.ErrorList {
	switch o := o.(type) {
	case *corev1.ConfigMap:
		size := sizeOf(o.Data) + sizeOf(o.BinaryData)
		return slices.Concat(validateKeys("data", o.Data), validateKeys("binaryData", o.BinaryData), validateSize("", size))
	case *corev1.Secret:
		return append(validateKeys("data", o.Data), validateSize("data", sizeOf(o.Data))...)
	}
	return nil
}

func validateKeys[T string | []byte](path string, data map[string]T) (errs field.ErrorList) {
	for _, key := range slices.Sorted(maps.Keys(data)) {
		for _, message := range validation.IsConfigMapKey(key) {
			errs = append(errs, field.Invalid(field.NewPath(path).Key(key), key, message))
		}
	}
	return errs
}

func sizeOf[T string | []byte](data map[string]T) (size int) {
	for _, value := range data {
		size += len(value)
	}
	return size
}

func validateSize(path string, size int) field.ErrorList {
	if size > corev1.MaxSecretSize {
		return field.ErrorList{field.TooLong(field.NewPath(path), "", corev1.MaxSecretSize)}
	}
	return nil
}

// validateImmutable returns an error if o changes the data of an immutable Secret or ConfigMap.
func validateImmutable(old, o objects.Object) field.ErrorList {
	var immutable *bool
	switch old := old.(type) {
	case *corev1.Secret:
		immutable = old.Immutable
	case *corev1.ConfigMap:
		immutable = old.Immutable
	}
	if immutable == nil || !*immutable || objects.Equal(old, o, objects.Metadata) {
		return nil
	}
	return field.ErrorList{field.Forbidden(field.NewPath("data"), "field is immutable when `immutable` is set")}
}

// validateFixedFields returns an error for each common field that o changes, although it cannot change once it is set.
func validateFixedFields(old, o objects.Object) field.ErrorList {
	if reflect.TypeOf(old) != reflect.TypeOf(o) { // o is new, or a fake client has stored an unstructured object
		return nil
	}
	switch o := o.(type) {
	case *corev1.Secret:
		return validateFixed("type", old.(*corev1.Secret).Type, o.Type)
	case *corev1.Service:
		return validateServiceUpdate(&old.(*corev1.Service).Spec, &o.Spec)
	case *corev1.PersistentVolumeClaim:
		return validateClaimUpdate(&old.(*corev1.PersistentVolumeClaim).Spec, &o.Spec)
	case *appsv1.Deployment:
		return validateFixed("spec.selector", old.(*appsv1.Deployment).Spec.Selector, o.Spec.Selector)
	case *appsv1.DaemonSet:
		return validateFixed("spec.selector", old.(*appsv1.DaemonSet).Spec.Selector, o.Spec.Selector)
	case *appsv1.StatefulSet:
		return validateStatefulSetUpdate(&old.(*appsv1.StatefulSet).Spec, &o.Spec)
	case *rbacv1.RoleBinding:
		return validateRoleRefUpdate(old.(*rbacv1.RoleBinding).RoleRef, o.RoleRef)
	case *rbacv1.ClusterRoleBinding:
		return validateRoleRefUpdate(old.(*rbacv1.ClusterRoleBinding).RoleRef, o.RoleRef)
	}
	return nil
}

// isOverwritten reports whether a field was set, and now has another value. An unset field may get a value, because
// an object that a fake client has created lacks defaults, and may lack required fields.
func isOverwritten[T any](before, after T) bool {
	return !reflect.ValueOf(before).IsZero() && !equality.Semantic.DeepEqual(before, after)
}

func validateFixed[T any](path string, before, after T) field.ErrorList {
	if isOverwritten(before, after) {
		return field.ErrorList{field.Invalid(field.NewPath(path), after, apivalidation.FieldImmutableErrorMsg)}
	}
	return nil
}

func validateServiceUpdate(old, s *corev1.ServiceSpec) field.ErrorList {
	if s.Type != corev1.ServiceTypeExternalName && isOverwritten(old.ClusterIP, s.ClusterIP) {
		return field.ErrorList{field.Invalid(field.NewPath("spec.clusterIPs[0]"), []string{s.ClusterIP}, "may not change once set")}
	}
	return nil
}

// validateClaimUpdate lets even a pending claim be resized, because a real cluster would have bound it.
func validateClaimUpdate(old, s *corev1.PersistentVolumeClaimSpec) field.ErrorList {
	const message = "spec is immutable after creation except resources.requests and volumeAttributesClassName for bound claims\n"
	changes := slices.Concat(
		validateFixed("accessModes", old.AccessModes, s.AccessModes),
		validateFixed("storageClassName", old.StorageClassName, s.StorageClassName),
		validateFixed("volumeMode", old.VolumeMode, s.VolumeMode),
		validateFixed("volumeName", old.VolumeName, s.VolumeName))
	if len(changes) > 0 { // Kubernetes ends the message with a diff
		return field.ErrorList{field.Forbidden(field.NewPath("spec"), message+"("+changes[0].Field+" has changed)")}
	}
	return nil
}

func validateStatefulSetUpdate(old, s *appsv1.StatefulSetSpec) field.ErrorList {
	return slices.Concat(
		validateFixed("spec.selector", old.Selector, s.Selector),
		validateFixed("spec.volumeClaimTemplates", claimTemplates(old), claimTemplates(s)),
		validateFixed("spec.serviceName", old.ServiceName, s.ServiceName),
		validateFixed("spec.podManagementPolicy", old.PodManagementPolicy, s.PodManagementPolicy))
}

// claimTemplates returns the claim templates of s in a form that does not depend on whether they spell out their defaults.
func claimTemplates(s *appsv1.StatefulSetSpec) []corev1.PersistentVolumeClaim {
	claims := []corev1.PersistentVolumeClaim{} // not nil, because an update cannot add the first template either
	for _, c := range s.VolumeClaimTemplates {
		setDefault(&c.Spec.VolumeMode, new(corev1.PersistentVolumeFilesystem))
		claims = append(claims, corev1.PersistentVolumeClaim{ObjectMeta: c.ObjectMeta, Spec: c.Spec})
	}
	return claims
}

// validateRoleRefUpdate ignores the apiGroup, which has only one valid value and may be omitted.
func validateRoleRefUpdate(old, ref rbacv1.RoleRef) field.ErrorList {
	if old.Name != "" {
		old.APIGroup = ref.APIGroup
	}
	return validateFixed("roleRef", old, ref)
}
