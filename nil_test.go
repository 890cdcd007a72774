package jobsim_test

import (
	"testing"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/dev/nilcall"
)

func TestNothingPanicsOnNil(t *testing.T) {
	nilcall.Package{
		Functions: map[string]any{
			"NameArg":          jobsim.NameArg[string],
			"NewControllerRef": jobsim.NewControllerRef,
			"NumberArg":        jobsim.NumberArg[int],
		},
		Types: []any{
			(*jobsim.FieldError)(nil), (*jobsim.InvalidError)(nil), (*jobsim.LabelSelector)(nil),
			(*jobsim.ObjectMeta)(nil), (*jobsim.Reason)(nil), (*jobsim.Rule)(nil), (*jobsim.TypeMeta)(nil),
		},
		Handles: []string{"LabelSelector"},
	}.Check(t)
}
