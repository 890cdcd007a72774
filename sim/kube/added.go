package kube

import (
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// Add puts an object in with its UID, its age and its status: a list is one of objects. With
// t.fills, one of a simulated kind that has a resourceVersion is filled with what was stored, so
// that it can be updated.
func (t *tracker) Add(o runtime.Object) error {
	if meta.IsListType(o) {
		return meta.EachListItem(o, t.Add)
	}
	k := kindOfObject(o)
	if k == nil {
		added := o.DeepCopyObject()
		t.cluster.identify(added)
		return t.cluster.others.Add(added)
	}
	importer := &tracker{cluster: t.cluster, imports: true}
	return importer.atOnce(func(importer *tracker) error {
		added, err := importer.add(k, o.(object))
		if o.(object).GetResourceVersion() == "" {
			return err
		}
		return t.answer(o, added, err)
	})
}

// add creates an object, and deletes it if it was being deleted.
func (t *tracker) add(k *kind, o object) (object, error) {
	added, err := t.create(k, o, o.GetNamespace())
	if err != nil || o.GetDeletionTimestamp() == nil {
		return added, err
	}
	return t.deleteHeld(k, added, metav1.DeleteOptions{PropagationPolicy: new(metav1.DeletePropagationBackground)})
}
