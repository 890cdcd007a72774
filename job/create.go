package job

import (
	"errors"
	"slices"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/pod"
)

// APIVersion and Kind of a Job.
const (
	APIVersion = "batch/v1"
	Kind       = "Job"
)

// ErrNotTried is the result of a creation that [SlowStart] left out after
// another one failed.
var ErrNotTried = errors.New("not tried, since another creation failed")

// ErrFinalizer is to be wrapped by the result of a [Deletion] whose
// TrackingFinalizer could not be removed.
var ErrFinalizer = errors.New("removing completion finalizer")

// ErrPodGone is the result of a [Deletion] whose pod was not found when the TrackingFinalizer
// was to be removed. That is no failure, but the sync goes on counting the pod as ready if it
// was (upstream: deleteJobPods).
var ErrPodGone = errors.New("the pod is gone")

func isPodGone(err error) bool { return errors.Is(err, ErrPodGone) }

func isFinalizerError(err error) bool { return errors.Is(err, ErrFinalizer) }

func isNotTried(err error) bool { return errors.Is(err, ErrNotTried) }

// slowStartInitialBatchSize is the size of the first batch of creations
// (upstream: controller.SlowStartInitialBatchSize).
const slowStartInitialBatchSize = 1

var errNilCreate = errors.New("job: SlowStart: the function is nil")

// SlowStart makes the creations of a Plan in batches of 1, 2, 4 and so on.
// After a batch in which one failed the rest is left out, with [ErrNotTried],
// so that what would fail them all is not tried for each (upstream: manageJob).
// What it returns is Results.Create. A nil function creates nothing: the first
// creation has failed.
func SlowStart(creations []Creation, create func(Creation) error) []error {
	if create == nil {
		return SlowStartBatches(creations, nil)
	}
	return SlowStartBatches(creations, func(batch []Creation) (errs []error) {
		for i, c := range batch {
			err := create(c)
			if err != nil && errs == nil {
				errs = make([]error, len(batch))
			}
			if err != nil {
				errs[i] = err
			}
		}
		return errs
	})
}

// SlowStartBatches is [SlowStart] for a function that makes a whole batch, such
// as one that makes its creations at the same time, as upstream does. It returns
// their errors by position, or nil if there are none.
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

// NewPod returns the pod to create for a Creation: the Job's template with its
// [Creation.Additions]. Whoever creates it gives it a name that begins with its
// GenerateName. What the Job does not change is shared with the template.
func (j *Job) NewPod(c Creation) *pod.Pod {
	template, a := &j.Spec.Template, c.Additions(j)
	p := &pod.Pod{
		TypeMeta: jobsim.TypeMeta{APIVersion: "v1", Kind: "Pod"},
		ObjectMeta: jobsim.ObjectMeta{
			GenerateName: a.GenerateName, Namespace: a.Namespace,
			Labels: template.Labels, Annotations: template.Annotations,
			Finalizers: template.Finalizers, OwnerReferences: []jobsim.OwnerReference{a.Owner},
		},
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

// ControllerReference is the owner reference by which a pod belongs to the Job.
func (j *Job) ControllerReference() jobsim.OwnerReference {
	return jobsim.NewControllerRef(&j.ObjectMeta, APIVersion, Kind)
}
