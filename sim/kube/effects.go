package kube

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/jobsim/jobsim/sim"
)

// referenceKinds are the core resources that pods refer to, and that can be missing.
var referenceKinds = map[string]string{
	"secrets": "Secret", "configmaps": "ConfigMap", "serviceaccounts": "ServiceAccount", "persistentvolumeclaims": "PersistentVolumeClaim",
}

// takeEffect tells the simulation about a change to a stored object. It returns an error if the
// simulation rejects the object.
func (t *tracker) takeEffect(gvr schema.GroupVersionResource, o object, deleted bool) error {
	ref := sim.Reference{Kind: referenceKinds[gvr.Resource], Namespace: o.GetNamespace(), Name: o.GetName()}
	if gvr.Group == "" && !t.dry && slices.ContainsFunc(t.cluster.missing, func(m sim.Reference) bool {
		return ref == sim.Reference{Kind: m.Kind, Namespace: cmp.Or(m.Namespace, ref.Namespace), Name: cmp.Or(m.Name, ref.Name)}
	}) {
		return t.locked.SetMissing(ref, deleted)
	}
	return nil
}
