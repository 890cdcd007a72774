package kube

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/kube/internal/apiserver"
	"github.com/jobsim/jobsim/sim/kube/internal/table"
)

var claimsResource = corev1.SchemeGroupVersion.WithResource("persistentvolumeclaims")

// unprotectLater schedules the removal of the protection finalizer from a PersistentVolumeClaim or
// PersistentVolume that is being deleted and is no longer in use (upstream: the pvc-protection and
// pv-protection controllers). The cluster must be locked.
func (k *Cluster) unprotectLater(at address) {
	finalizer := apiserver.ProtectionFinalizers[at.gvr]
	held := func() bool {
		o := k.table(at.gvr).Get(at.Key)
		return o != nil && o.GetDeletionTimestamp() != nil && slices.Contains(o.GetFinalizers(), finalizer)
	}
	if finalizer == "" || !k.served || !held() {
		return
	}
	(&tracker{cluster: k, locked: k.sim}).after(0, func(t *tracker) error {
		if !held() || k.inUse(at) {
			return nil
		}
		return t.dropFinalizer(at, finalizer)
	})
}

// inUse reports whether the PersistentVolume or PersistentVolumeClaim at the given address is in use. A volume is in
// use if it is bound. A claim is in use if a scheduled pod, even a finished one, refers to it.
func (k *Cluster) inUse(at address) bool {
	if at.gvr != claimsResource {
		volume, ok := k.table(at.gvr).Get(at.Key).(*corev1.PersistentVolume)
		return ok && volume.Status.Phase == corev1.VolumeBound
	}
	for o := range k.sim.EachObject(pod.Kind, at.Namespace) {
		if p := o.(*pod.Pod); p.Spec.NodeName != "" && slices.Contains(claimsOf(p), at) {
			return true
		}
	}
	return false
}

// claimsOf returns the PersistentVolumeClaims that p's volumes refer to.
func claimsOf(p *pod.Pod) (claims []address) {
	for _, v := range valueOf(p.Spec.Extra).Volumes {
		if c := v.PersistentVolumeClaim; c != nil {
			claims = append(claims, address{gvr: claimsResource, Key: table.Key{Namespace: p.Namespace, Name: c.ClaimName}})
		}
	}
	return claims
}
