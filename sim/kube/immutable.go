package kube

import (
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/ptr"

	"github.com/jobsim/jobsim/sim"
)

// checkImmutable returns an error if the updated object o changes an immutable field that jobsim's types lack.
func (k *Cluster) checkImmutable(c *sim.Cluster, of *kind, o object) error {
	at := key{kind: of.gvk.Kind, namespace: o.GetNamespace(), name: o.GetName()}
	stored := c.Object(at.kind, at.namespace, at.name)
	if stored == nil || of.immutable == nil {
		return nil
	}
	// The values before and after both take the fields that jobsim models from the stored object, so they can differ
	// only in the fields that jobsim does not model.
	before, _ := of.immutable(of.toClient(stored, k.bases[at]))
	after, refusal := of.immutable(of.toClient(stored, o))
	if equality.Semantic.DeepEqual(before, after) {
		return nil
	}
	if _, err := c.DryRunUpdate(at.kind, at.namespace, at.name, of.replace(o)); err != nil {
		return err // a conflict takes precedence over the immutability error
	}
	return apierrors.NewInvalid(of.gvk.GroupKind(), at.name, field.ErrorList{refusal})
}

// immutableOfJob returns the pod spec of a Job's template, which is immutable, and the error to report if it changes.
// If the Job is suspended, immutableOfJob first clears the containers' resources in o, because they may then change
// (upstream: validatePodTemplateUpdate).
func immutableOfJob(o object) (any, *field.Error) {
	j := o.(*batchv1.Job)
	spec, path := &j.Spec.Template.Spec, field.NewPath("spec", "template")
	if ptr.Deref(j.Spec.Suspend, false) {
		path = path.Child("spec")
		dropResources(spec.InitContainers)
		dropResources(spec.Containers)
	}
	return spec, field.Invalid(path, field.OmitValueType{}, "field is immutable")
}

func dropResources(containers []corev1.Container) {
	for i := range containers {
		containers[i].Resources = corev1.ResourceRequirements{}
	}
}

// immutableOfPod returns a pod's whole spec and the error for changing it (upstream: ValidatePodUpdate). Including the
// mutable fields is harmless: jobsim models all of them, and checkImmutable ignores the fields that jobsim models.
func immutableOfPod(o object) (any, *field.Error) {
	return &o.(*corev1.Pod).Spec, field.Forbidden(field.NewPath("spec"),
		"pod updates may not change fields other than images, activeDeadlineSeconds, tolerations and terminationGracePeriodSeconds")
}
