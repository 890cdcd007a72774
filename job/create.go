package job

import (
	"errors"
	"slices"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/pod"
)

// The apiVersion and kind of a Job.
const (
	APIVersion = "batch/v1"
	Kind       = "Job"
)

// ErrNotTried is the error for a pod creation that [SlowStart] skipped because
// an earlier creation failed.
var ErrNotTried = errors.New("skipped because an earlier pod creation failed")

// ErrFinalizer means that a pod was not deleted because its TrackingFinalizer
// could not be removed. Wrap it in the error that you report for that pod in
// [Results.Delete].
var ErrFinalizer = errors.New("removing completion finalizer")

// ErrPodGone is the error to report in [Results.Delete] if a pod was not found
// when the caller tried to remove its [TrackingFinalizer] before deleting it.
// The error does not fail the sync. If the pod was ready, the status that this
// sync writes still counts it as ready (upstream: deleteJobPods).
var ErrPodGone = errors.New("the pod is gone")

func isPodGone(err error) bool { return errors.Is(err, ErrPodGone) }

func isFinalizerError(err error) bool { return errors.Is(err, ErrFinalizer) }

func isNotTried(err error) bool { return errors.Is(err, ErrNotTried) }

// slowStartInitialBatchSize is the size of the first batch of creations
// (upstream: controller.SlowStartInitialBatchSize).
const slowStartInitialBatchSize = 1

var errNilCreate = errors.New("job: SlowStart: the function is nil")

// SlowStart calls the create function for each pod in creations, in batches of
// 1, 2, 4 and so on. If a call fails, SlowStart finishes that batch and skips
// the remaining creations with [ErrNotTried]. This avoids sending many requests
// that would fail for the same reason (upstream: manageJob).
//
// SlowStart returns the errors to pass as [Results.Create]. If the create
// function is nil, the first creation fails.
func SlowStart(creations []Creation, create func(Creation) error) []error {
	if create == nil {
		return SlowStartBatches(creations, nil)
	}
	return SlowStartBatches(creations, func(batch []Creation) (errs []error) {
		for i, c := range batch {
			if err := create(c); err != nil {
				if errs == nil {
					errs = make([]error, len(batch))
				}
				errs[i] = err
			}
		}
		return errs
	})
}

// SlowStartBatches is like [SlowStart] but passes a whole batch to the create
// function, which can then create the pods concurrently as Kubernetes does. The
// function must return one error value per creation, in order, or nil if all
// succeeded.
func SlowStartBatches(creations []Creation, create func(batch []Creation) []error) []error {
	if create == nil {
		create = func([]Creation) []error { return []error{errNilCreate} }
	}
	for from, size := 0, slowStartInitialBatchSize; from < len(creations); from, size = from+size, 2*size {
		to := min(from+size, len(creations))
		errs := create(creations[from:to])
		if !slices.ContainsFunc(errs, func(err error) bool { return err != nil }) {
			continue
		}
		all := make([]error, len(creations))
		copy(all[from:to], errs)
		for i := to; i < len(all); i++ {
			all[i] = ErrNotTried
		}
		return all
	}
	return nil
}

// NewPod builds the pod that c describes, from the Job's pod template and
// [Creation.Additions]. The pod has no name yet, so the caller must generate
// one from its GenerateName. Without an API server, the caller must also set a
// unique UID, by which the Job counts the pod. The pod shares unchanged maps and
// slices with the template.
func (j *Job) NewPod(c Creation) *pod.Pod {
	template, a := &j.Spec.Template, c.Additions(j)
	p := &pod.Pod{
		APIVersion: "v1", Kind: "Pod",
		GenerateName: a.GenerateName, Namespace: a.Namespace,
		Labels: template.Labels, Annotations: template.Annotations,
		Finalizers: template.Finalizers, OwnerReferences: []jobsim.OwnerReference{a.Owner},
		Spec: template.Spec,
	}
	if !p.HasFinalizer(a.Finalizer) {
		p.Finalizers = append(slices.Clip(p.Finalizers), a.Finalizer)
	}
	if a.Env != nil {
		p.Spec.InitContainers = withEnv(p.Spec.InitContainers, *a.Env)
		p.Spec.Containers = withEnv(p.Spec.Containers, *a.Env)
	}
	c.SetIndex(j, p)
	return p
}

// ControllerReference returns the owner reference that marks j as a pod's
// controller.
func (j *Job) ControllerReference() jobsim.OwnerReference {
	return jobsim.NewControllerRef(&j.ObjectMeta, APIVersion, Kind)
}
