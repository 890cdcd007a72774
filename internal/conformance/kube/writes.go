package kube

import (
	"context"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/registry/rest"
)

// This file sends write requests to the real API server's registries, which implement defaulting and validation.
// An object that a real API server would reject is therefore rejected here too.

// createIn stores o as a new object, if the admission check admit returns no error. The namespace is a separate
// parameter because controllers set it only on the request, not in the object.
func (t *table) createIn(namespace string, o object, admit rest.ValidateObjectFunc) (object, error) {
	created, err := t.registry.Create(t.request(namespace, ""), asRequest(o), admit, &metav1.CreateOptions{})
	if err != nil {
		return nil, err
	}
	return asObject(t, created), nil
}

// update replaces the object named k with the result of change.UpdatedObject. If subresource is "status", only the
// status is saved. Otherwise everything except the status is saved.
func (t *table) update(k key, subresource string, change rest.UpdatedObjectInfo) (object, error) {
	var updater rest.Updater = t.registry
	if subresource == "status" {
		updater = t.status
	}
	updated, _, err := updater.Update(t.request(k.Namespace, subresource), k.Name, change,
		rest.ValidateAllObjectFunc, rest.ValidateAllObjectUpdateFunc, false, &metav1.UpdateOptions{})
	if err != nil {
		return nil, err
	}
	return asObject(t, updated), nil
}

// replace is like update, but takes the whole new object. It fails if o's resourceVersion is stale.
func (t *table) replace(o object, subresource string) (object, error) {
	return t.update(keyOf(o), subresource, rest.DefaultUpdatedObjectInfo(asRequest(o)))
}

// delete serves a delete request for the object named k. Finalizers or a grace period may delay the removal.
func (t *table) delete(k key, options *metav1.DeleteOptions) error {
	_, _, err := t.registry.Delete(t.request(k.Namespace, ""), k.Name, rest.ValidateAllObjectFunc, options.DeepCopy())
	return err
}

// removeFinalizer removes a finalizer from the object named k, as the garbage collector does.
func (t *table) removeFinalizer(k key, finalizer string) error {
	_, err := t.update(k, "", changed(func(o metav1.Object) {
		o.SetFinalizers(slices.DeleteFunc(o.GetFinalizers(), func(f string) bool { return f == finalizer }))
	}))
	return err
}

// changed returns an API server update that, like a patch, runs the given function on a copy of the stored object.
func changed[T metav1.Object](change func(T)) rest.UpdatedObjectInfo {
	return rest.DefaultUpdatedObjectInfo(nil, func(_ context.Context, _, stored runtime.Object) (runtime.Object, error) {
		o := stored.DeepCopyObject()
		change(o.(T))
		return o, nil
	})
}
