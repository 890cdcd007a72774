package lint

import (
	"errors"
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/policy"
)

// resourcePolicies returns the ResourceQuotas and LimitRanges among the objects, by namespace.
func resourcePolicies(objects []jobsim.Object) map[string][]policy.Object {
	policies := map[string][]policy.Object{}
	for _, o := range objects {
		switch o.(type) {
		case *policy.ResourceQuota, *policy.LimitRange:
			if m := o.GetObjectMeta(); m != nil {
				policies[namespaceOf(m)] = append(policies[namespaceOf(m)], o.(policy.Object))
			}
		}
	}
	return policies
}

// podsRefused reports a Job whose first pod is rejected by a ResourceQuota or LimitRange, even in
// an otherwise empty namespace.
func (s *subject) podsRefused() (*Finding, error) {
	if len(s.policies) == 0 {
		return nil, nil
	}
	c, err := sim.New(sim.Config{Policies: s.policies})
	if err != nil {
		return nil, err
	}
	j := s.withoutDeadline()
	j.Spec.Parallelism = new(int32(1))
	found := &Finding{Field: s.prefix + "spec.template", Message: "a ResourceQuota or LimitRange keeps the Job from getting any pod"}
	err = c.Create(j)
	if refusal, ok := errors.AsType[*sim.APIError](err); ok {
		found.Arithmetic = refusal.Message
		return found, nil
	}
	if err := errors.Join(err, c.RunFor(time.Second)); err != nil {
		return nil, err
	}
	events := slices.Collect(c.EventsWhere("", func(e *jobsim.Event) bool { return e.Reason == "FailedCreate" }))
	if len(events) == 0 || c.Totals().Pods > 0 {
		return nil, nil
	}
	found.Arithmetic = events[0].Message
	return found, nil
}
