package kubelet_test

import (
	"testing"

	"github.com/jobsim/jobsim/internal/dev/nilcall"
	"github.com/jobsim/jobsim/pod/kubelet"
)

func TestNothingPanicsOnNil(t *testing.T) {
	nilcall.Package{
		Functions: map[string]any{
			"Rules": kubelet.Rules,
		},
		Types: []any{
			(*kubelet.Cadence)(nil), (*kubelet.Kubelet)(nil), (*kubelet.ProbeKind)(nil), (*kubelet.Probing)(nil),
			(*kubelet.Run)(nil),
		},
	}.Check(t)
}
