package policy_test

import (
	"testing"

	"github.com/jobsim/jobsim/internal/dev/nilcall"
	"github.com/jobsim/jobsim/sim/policy"
)

func TestNothingPanicsOnNil(t *testing.T) {
	nilcall.Package{
		Functions: map[string]any{
			"New": policy.New,
		},
		Types: []any{
			(*policy.LimitRange)(nil), (*policy.PodCount)(nil), (*policy.PodDisruptionBudget)(nil),
			(*policy.PriorityClass)(nil), (*policy.ResourceQuota)(nil),
		},
	}.Check(t)
}
