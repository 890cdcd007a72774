package policy_test

import (
	"testing"

	"github.com/jobsim/jobsim/internal/dev/nilcall"
	"github.com/jobsim/jobsim/sim/policy"
)

func TestNothingPanicsOnNil(t *testing.T) {
	nilcall.Package{
		Functions: map[string]any{
			"New":                             policy.New,
			"PodCount.MarshalJSON":            policy.PodCount.MarshalJSON,
			"PodCount.UnmarshalJSON":          (*policy.PodCount).UnmarshalJSON,
			"LimitRange.APIResource":          (*policy.LimitRange).APIResource,
			"PodDisruptionBudget.APIResource": (*policy.PodDisruptionBudget).APIResource,
			"PriorityClass.APIResource":       (*policy.PriorityClass).APIResource,
			"ResourceQuota.APIResource":       (*policy.ResourceQuota).APIResource,
		},
	}.Check(t)
}
