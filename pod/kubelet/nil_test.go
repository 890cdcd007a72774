package kubelet_test

import (
	"testing"

	"github.com/jobsim/jobsim/internal/dev/nilcall"
	"github.com/jobsim/jobsim/pod/kubelet"
)

func TestNothingPanicsOnNil(t *testing.T) {
	nilcall.Package{
		Functions: map[string]any{
			"Cadence.NextRelist":  kubelet.Cadence.NextRelist,
			"Cadence.RetryAfter":  kubelet.Cadence.RetryAfter,
			"Kubelet.Sync":        kubelet.Kubelet.Sync,
			"ProbeKind.Of":        kubelet.ProbeKind.Of,
			"ProbeKind.Unhealthy": kubelet.ProbeKind.Unhealthy,
			"Probing.IsDue":       (*kubelet.Probing).IsDue,
			"Probing.IsNew":       (*kubelet.Probing).IsNew,
			"Probing.IsSettled":   (*kubelet.Probing).IsSettled,
			"Probing.Look":        (*kubelet.Probing).Look,
			"Probing.Note":        (*kubelet.Probing).Note,
			"Probing.Restart":     (*kubelet.Probing).Restart,
			"Rules":               kubelet.Rules,
			"Run.Apply":           (*kubelet.Run).Apply,
			"Run.Restart":         (*kubelet.Run).Restart,
		},
	}.Check(t)
}
