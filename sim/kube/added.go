package kube

import (
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// Add stores a test fixture, or each item of a list of fixtures, and keeps its UID, creationTimestamp and status. If
// t.writesBack is set and o is a Job, CronJob or Pod with a resourceVersion, Add overwrites o with the stored object,
// so that the caller can update it.
func (t *tracker) Add(o runtime.Object) error {
	if meta.IsListType(o) {
		return meta.EachListItem(o, t.Add)
	}
	importer := &tracker{cluster: t.cluster, imports: true}
	k := kindOfObject(o)
	if k == nil {
		return importer.addUnsimulated(o)
	}
	return importer.withLock(func(importer *tracker) error {
		added, err := importer.add(k, o)
		if o.(object).GetResourceVersion() == "" {
			return err
		}
		return t.writeBack(o, added, err)
	})
}

// add creates a Job, CronJob or Pod from a test fixture. If the fixture has a deletionTimestamp, add then starts
// deleting the new object.
func (t *tracker) add(k *kind, given runtime.Object) (object, error) {
	o, err := k.typed(given)
	if err != nil {
		return nil, err
	}
	added, err := t.create(k, o)
	if err != nil || o.GetDeletionTimestamp() == nil {
		return added, err
	}
	return t.deleteAndGet(k.gvr, added, metav1.DeleteOptions{PropagationPolicy: new(metav1.DeletePropagationBackground)})
}

// addUnsimulated adds a test fixture that is not a Job, CronJob or Pod. Like client-go's tracker, it guesses the
// resource from the kind.
func (t *tracker) addUnsimulated(given runtime.Object) error {
	gvks, _, err := t.cluster.known.ObjectKinds(given)
	// A PartialObjectMetadata stands for an object of another kind, which its TypeMeta names.
	if partial, ok := given.(*metav1.PartialObjectMetadata); ok && partial.APIVersion != "" {
		gvks = []schema.GroupVersionKind{partial.GroupVersionKind()}
	}
	if err != nil {
		return err
	}
	for _, gvk := range gvks {
		gvr, _ := meta.UnsafeGuessKindToResource(gvk)
		o, err := accept(gvr, given, "") // returns a copy
		if err == nil {
			_, err = t.createIn(gvr, o)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
