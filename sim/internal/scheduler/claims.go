package scheduler

import (
	"github.com/jobsim/jobsim/internal/k8s/unschedulable"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/missing"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// findClaim returns the name of the pod's first PersistentVolumeClaim that satisfies match, or "" if
// there is none.
func findClaim(p *pod.Pod, match func(missing.Ref) bool) string {
	if p.Spec.Extra == nil {
		return ""
	}
	for i := range p.Spec.Extra.Volumes {
		v := p.Spec.Extra.Volumes[i].PersistentVolumeClaim
		if v != nil && match(missing.Ref{Kind: missing.PersistentVolumeClaim, Namespace: p.Namespace, Name: v.ClaimName}) {
			return v.ClaimName
		}
	}
	return ""
}

// missingClaim returns the name of the pod's first PersistentVolumeClaim that does not exist, or ""
// if all exist (upstream: VolumeRestrictions.PreFilter).
func (s *Scheduler) missingClaim(p *pod.Pod) string {
	return findClaim(p, func(r missing.Ref) bool { return s.opts.Missing.Has(r.Kind, r.Namespace, r.Name) })
}

// watchClaims arranges for waiting pods to be retried when one of their claims is created (upstream:
// isSchedulableAfterPersistentVolumeClaimAdded).
func (s *Scheduler) watchClaims() {
	if s.watchesClaims {
		return
	}
	s.watchesClaims = true
	s.opts.Missing.OnCreate(func(created missing.Ref) {
		waitsForClaim := func(r *store.Pod, reasons unschedulable.Reasons) bool {
			return reasons&unschedulable.NoClaim != 0 && findClaim(r.Get(), created.Covers) != ""
		}
		s.enqueue(s.waiting.Again(waitsForClaim)...)
	})
}
