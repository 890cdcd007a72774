package controller

import (
	"context"
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/klog/v2"

	"github.com/jobsim/jobsim/job"
)

// selectorSeparator marks an orphan queue key that selects pods by label, as in "default/?app=x". The key of a
// single pod is namespace/name, which never contains this separator (upstream: orphanPodKey).
const selectorSeparator = "/?"

// enqueueOrphans is called for a finished or deleted Job. It queues the Job's selector, so that a worker removes the
// tracking finalizer from the pods that the Job has left behind (upstream: enqueueLabelSelector).
func (r *jobs) enqueueOrphans(j *batchv1.Job) {
	selector, err := metav1.LabelSelectorAsSelector(j.Spec.Selector)
	if err != nil {
		return // an API server rejects a Job with an invalid selector
	}
	r.orphans.queue.Add(j.Namespace + selectorSeparator + selector.String())
}

// syncOrphan removes the tracking finalizer from the orphan pods that key selects, by name or by label (see
// selectorSeparator). If the removal fails for a pod selected by label, that pod is queued again by name (upstream:
// syncOrphanPod, syncOrphanPodsBySelector).
func (r *jobs) syncOrphan(ctx context.Context, key string) error {
	namespace, text, several := strings.Cut(key, selectorSeparator)
	if !several {
		p, there, err := r.pods.GetByKey(key)
		if !there || err != nil {
			return err
		}
		return r.releaseOrphan(ctx, p.(*corev1.Pod))
	}
	selector, err := labels.Parse(text)
	if err != nil {
		return err
	}
	pods, err := r.podsBy.Pods(namespace).List(selector)
	for _, p := range pods {
		if err := r.releaseOrphan(ctx, p); err != nil {
			klog.FromContext(ctx).Error(err, "Failed to remove a pod's finalizer, will retry", "pod", keyOf(p))
			r.orphans.queue.AddRateLimited(keyOf(p))
		}
	}
	return err
}

// releaseOrphan removes the tracking finalizer of a pod that no Job will count (upstream:
// handleSingleOrphanPod).
func (r *jobs) releaseOrphan(ctx context.Context, p *corev1.Pod) error {
	ref := metav1.GetControllerOfNoCopy(p)
	owner := r.owner(p.Namespace, ref)
	isOther := ref != nil && (ref.Kind != job.Kind || ref.APIVersion != job.APIVersion)
	if !hasFinalizer(p) || isOther || owner != nil && (!isFinished(owner) || !r.isOurs(owner)) {
		return nil
	}
	return ignoreNotFound(r.patch(ctx, p.Namespace, p.Name, string(p.UID), withoutFinalizer()))
}
