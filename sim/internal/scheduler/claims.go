package scheduler

import (
	"iter"

	"github.com/jobsim/jobsim/internal/k8s/unschedulable"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/missing"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// claims yields the names of the PersistentVolumeClaims that the pod's volumes refer to.
func claims(p *pod.Pod) iter.Seq[string] {
	return func(yield func(string) bool) {
		if p.Spec.Extra == nil {
			return
		}
		for i := range p.Spec.Extra.Volumes {
			if v := p.Spec.Extra.Volumes[i].PersistentVolumeClaim; v != nil && !yield(v.ClaimName) {
				return
			}
		}
	}
}

// missingClaim returns the name of the pod's first PersistentVolumeClaim that does not exist, or ""
// if all exist (upstream: VolumeRestrictions.PreFilter).
func (s *Scheduler) missingClaim(p *pod.Pod) string {
	for name := range claims(p) {
		if s.opts.Missing.Has(missing.PersistentVolumeClaim, p.Namespace, name) {
			return name
		}
	}
	return ""
}

// watchClaims arranges for waiting pods to be retried when one of their claims is created (upstream:
// isSchedulableAfterPersistentVolumeClaimAdded).
func (s *Scheduler) watchClaims() {
	if s.watchesClaims {
		return
	}
	s.watchesClaims = true
	s.opts.Missing.OnCreate(func(created missing.Ref) {
		s.enqueue(s.waiting.Again(func(r *store.Pod, reasons unschedulable.Reasons) bool {
			return reasons&unschedulable.NoClaim != 0 && usesClaim(r.Get(), created)
		})...)
	})
}

// usesClaim reports whether the reference matches one of the pod's claims.
func usesClaim(p *pod.Pod, ref missing.Ref) bool {
	for name := range claims(p) {
		if ref.Covers(missing.Ref{Kind: missing.PersistentVolumeClaim, Namespace: p.Namespace, Name: name}) {
			return true
		}
	}
	return false
}
