package lint

import (
	"fmt"
	"time"

	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/sim/bounds"
	"github.com/jobsim/jobsim/sim/sweep"
)

// deadlineTooShort reports an activeDeadlineSeconds that expires before most simulated runs of the
// Job complete, or before the Job uses up its retries. limitUnreachable covers a deadline that is
// shorter than the back-off delays alone.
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
	for _, r := range t.Worst { // Worst holds every trial run
		if r.End == sweep.EndComplete && r.Took > deadline {
			late++
		}
	}
	if late > t.Complete/2 {
		found.Message = "the deadline ends most runs that would complete"
		found.Arithmetic = fmt.Sprintf("of %d trial runs without a deadline %d completed, %d of them after more than %s", Trials, t.Complete, late, deadline)
		return found, nil
	}
	if s.work == nil || !s.setsLimit() || s.limitUnreachable() != nil {
		return nil, nil
	}
	failing, err := bounds.TimeToLimitIn(s.config(), s.job)
	if err != nil || failing <= deadline {
		return nil, err
	}
	found.Message = "the deadline is too short for all the attempts that the limit allows"
	found.Arithmetic = fmt.Sprintf("if every attempt fails as fast as the workload allows, they take %s, and the deadline is %s", failing.Round(time.Millisecond), deadline)
	return found, nil
}
