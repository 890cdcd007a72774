package job

import (
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/tools/cache"
	basemetrics "k8s.io/component-base/metrics"
	"k8s.io/kubernetes/pkg/controller/job/metrics"
	"k8s.io/utils/ptr"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// The upstream tests check the real controller's metrics. This file emulates them, using informers for the
// metrics that can be derived from stored objects.

func count(of *basemetrics.CounterVec, n int, labels ...string) {
	if n > 0 {
		of.WithLabelValues(labels...).Add(float64(n))
	}
}

// observe registers informer handlers that update the metrics. If managedBy is true, it also counts the Jobs
// that an external controller manages.
func observe(pods, jobs cache.SharedIndexInformer, managedBy bool) error {
	metrics.Register()
	_, err := pods.AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc:    func(is any) { countHeld(nil, is) },
		UpdateFunc: countHeld,
		DeleteFunc: func(was any) { countHeld(was, nil) },
	})
	if err != nil {
		return err
	}
	_, err = jobs.AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc: func(o any) {
			if by := o.(*batchv1.Job).Spec.ManagedBy; managedBy && by != nil && *by != job.ControllerName {
				count(metrics.JobByExternalControllerTotal, 1, *by)
			}
		},
		UpdateFunc: func(was, is any) { countStatus(was.(*batchv1.Job), is.(*batchv1.Job)) },
	})
	return err
}

// countHeld updates the metric of terminated pods that still have the tracking finalizer.
func countHeld(was, is any) {
	held := func(o any) bool {
		p, ok := o.(*corev1.Pod)
		return ok && (p.Status.Phase == corev1.PodSucceeded || p.Status.Phase == corev1.PodFailed) && slices.Contains(p.Finalizers, job.TrackingFinalizer)
	}
	switch {
	case held(is) && !held(was):
		count(metrics.TerminatedPodsTrackingFinalizerTotal, 1, metrics.Add)
	case held(was) && !held(is):
		count(metrics.TerminatedPodsTrackingFinalizerTotal, 1, metrics.Delete)
	}
}

// countStatus updates the metrics for a change in a Job's status.
func countStatus(was, is *batchv1.Job) {
	mode := string(batchv1.NonIndexedCompletion)
	succeeded := int(is.Status.Succeeded - was.Status.Succeeded)
	if is.Spec.CompletionMode != nil && *is.Spec.CompletionMode == batchv1.IndexedCompletion {
		mode = string(batchv1.IndexedCompletion)
		limit := "global"
		if is.Spec.BackoffLimitPerIndex != nil {
			limit = "perIndex"
		}
		succeeded = newIndexes(is, was.Status.CompletedIndexes, is.Status.CompletedIndexes)
		count(metrics.JobFinishedIndexesTotal, succeeded, metrics.Succeeded, limit)
		failed := newIndexes(is, ptr.Deref(was.Status.FailedIndexes, ""), ptr.Deref(is.Status.FailedIndexes, ""))
		count(metrics.JobFinishedIndexesTotal, failed, metrics.Failed, limit)
	}
	count(metrics.JobPodsFinished, succeeded, mode, metrics.Succeeded)
	count(metrics.JobPodsFinished, int(is.Status.Failed-was.Status.Failed), mode, metrics.Failed)
	for _, c := range is.Status.Conditions {
		results := map[batchv1.JobConditionType]string{batchv1.JobComplete: metrics.Succeeded, batchv1.JobFailed: metrics.Failed}
		isNew := !slices.ContainsFunc(was.Status.Conditions, func(b batchv1.JobCondition) bool { return b.Type == c.Type })
		if result := results[c.Type]; result != "" && isNew {
			count(metrics.JobFinishedNum, 1, mode, result, c.Reason)
		}
	}
}

// newIndexes returns how many of j's completion indexes are in the new index list (is) but not in the old list (was).
func newIndexes(j *batchv1.Job, was, is string) int {
	n := 0
	before, _ := job.ParseIndexes(was) // the controller wrote both lists, so they are valid
	after, _ := job.ParseIndexes(is)
	for i := range int(*j.Spec.Completions) {
		if after.Contains(i) && !before.Contains(i) {
			n++
		}
	}
	return n
}

// measured wraps the controller to update the metrics that informers cannot derive, such as why a pod was created.
type measured struct{ job.Controller }

func (m measured) Settle(o job.Observation, p job.Plan, r job.Results) job.Outcome {
	out := m.Controller.Settle(o, p, r)
	if r.Release != nil {
		return out // Settle is called twice in this sync, and the first call already updated the metrics
	}
	for _, f := range p.Findings.Finished {
		if f.Counts == pod.Failed && f.Action != "" && slices.Contains(out.Release, f.Pod) {
			count(metrics.PodFailuresHandledByFailurePolicy, 1, string(f.Action))
		}
	}
	reason := metrics.PodCreateNew
	replace := o.Job.Spec.PodReplacementPolicy
	switch {
	case p.Findings.Failed > 0 && replace != nil && *replace == job.ReplaceFailed:
		reason = metrics.PodRecreateFailed
	case p.Findings.Failed+p.Findings.Terminating > 0:
		reason = metrics.PodRecreateTerminatingOrFailed
	}
	for i := range p.Create {
		result := metrics.Succeeded
		if i < len(r.Create) && r.Create[i] != nil {
			result = metrics.Failed
		}
		count(metrics.JobPodsCreationTotal, 1, reason, result)
	}
	return out
}
