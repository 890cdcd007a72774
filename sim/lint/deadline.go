package lint

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/jobsim/jobsim/internal/apitime"
	"github.com/jobsim/jobsim/sim/bounds"
	"github.com/jobsim/jobsim/sim/sweep"
	"github.com/jobsim/jobsim/sim/workload"
)

// deadlineTooShort finds a deadline that passes before most runs complete, or before all attempts
// are made, where the waits alone do not take as long.
func (s *subject) deadlineTooShort() (*Finding, error) {
	if s.job.Spec.ActiveDeadlineSeconds == nil {
		return nil, nil
	}
	deadline := apitime.Seconds(*s.job.Spec.ActiveDeadlineSeconds)
	found := &Finding{Field: s.prefix + "spec.activeDeadlineSeconds"}
	t, err := s.run()
	if err != nil || t == nil {
		return nil, err
	}
	late := int64(0)
	for _, r := range t.Worst { // all of them
		if r.End == sweep.EndComplete && r.Took > deadline {
			late++
		}
	}
	if late > t.Complete/2 {
		found.Message = "the deadline ends most runs that would complete"
		found.Arithmetic = fmt.Sprintf("of %d trial runs without a deadline %d completed, %d of them after more than %s", Trials, t.Complete, late, deadline)
		return found, nil
	}
	if s.limitUnreachable() != nil {
		return nil, nil
	}
	failing, err := s.allFailing()
	if err != nil || failing <= deadline {
		return nil, err
	}
	found.Message = "the deadline is shorter than the attempts that the limit allows: the last of them is never made, or does not end"
	found.Arithmetic = fmt.Sprintf("where all attempts fail, each as soon as the workload allows, they take %s, and the deadline is %s", failing.Round(time.Millisecond), deadline)
	return found, nil
}

// extents are what the workload allows each container, the init containers first; nil: it is not known.
func (s *subject) extents() (runs []workload.Extent, err error) {
	spec := &s.job.Spec.Template.Spec
	for _, c := range slices.Concat(spec.InitContainers, spec.Containers) {
		r, err := workload.ExtentOf(s.work, workload.Attempt{Namespace: s.job.Namespace, Job: s.job.Name, Container: c.Name, Spec: &c})
		if errors.Is(err, workload.ErrNoExtent) {
			return nil, nil
		}
		if err != nil {
			return nil, err
		}
		runs = append(runs, r)
	}
	return runs, nil
}

// allFailing is how long the Job takes at least without its deadline if all runs fail; 0: it is not
// known.
func (s *subject) allFailing() (time.Duration, error) {
	runs, err := s.extents()
	if err != nil || runs == nil {
		return 0, err
	}
	for i := range runs {
		runs[i].MaySucceed, runs[i].MayFail, runs[i].MayHang = false, true, false
	}
	b, err := bounds.Of(s.withoutDeadline(), runs...)
	if _, ok := errors.AsType[*bounds.UnsupportedError](err); ok {
		return 0, nil
	}
	if err != nil || b.Earliest.IsEndless || b.Earliest.At == math.MaxInt64 { // runs that only hang have no time
		return 0, err
	}
	return b.Earliest.At, nil
}
