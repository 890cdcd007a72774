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

// A key of the queue of orphans is that of a pod, or a namespace and a selector, which no pod
// has for its name (upstream: orphanPodKey).
const bySelector = "/?"

// leave queues the pods that a Job has selected and no longer looks after (upstream:
// enqueueLabelSelector).
func (r *jobs) leave(j *batchv1.Job) {
	selector, err := metav1.LabelSelectorAsSelector(j.Spec.Selector)
	if err != nil {
		return // no API server has such a Job
	}
	r.orphans.queue.Add(j.Namespace + bySelector + selector.String())
}

// syncOrphan does what a key of the queue asks for. A pod of a selector whose finalizer
// could not be removed is tried again by its name (upstream: syncOrphanPod,
// syncOrphanPodsBySelector).
func (r *jobs) syncOrphan(ctx context.Context, key string) error {
	namespace, text, several := strings.Cut(key, bySelector)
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
			klog.FromContext(ctx).Error(err, "The finalizer of a pod stays, tried again later", "pod", keyOf(p))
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
