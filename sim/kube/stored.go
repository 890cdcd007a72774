package kube

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/google/uuid"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/jobsim/jobsim/sim/kube/internal/apiserver"
	"github.com/jobsim/jobsim/sim/kube/internal/objects"
	"github.com/jobsim/jobsim/sim/kube/internal/table"
)

// The methods in this file write objects of the kinds that are stored but not simulated. They need
// a locked tracker, and take ownership of their argument. They accept whatever a fake client
// accepts; package apiserver makes the stricter checks of an API server.

func newUID(seed string) types.UID {
	return types.UID(uuid.NewSHA1(uuid.NameSpaceURL, []byte(seed)).String())
}

// now returns the time for a timestamp, in whole seconds.
func (t *tracker) now() metav1.Time {
	now := t.locked.Now()
	if t.cluster.server.RealTimestamps && time.Now().After(now) {
		now = time.Now().UTC()
	}
	return metav1.NewTime(now.Truncate(time.Second))
}

// createStored adds an object and fills in the metadata that it lacks.
func (t *tracker) createStored(gvr schema.GroupVersionResource, o object) (object, error) {
	k := t.cluster
	if gvr == nodesResource && !t.serves {
		k.ownNodes = true
	}
	all := k.currentTable(gvr)
	k.identified++
	uid := newUID(fmt.Sprintf("%T %s/%s %d", o, o.GetNamespace(), o.GetName(), k.identified))
	if prefix := o.GetGenerateName(); o.GetName() == "" && prefix != "" {
		for seed := uid; o.GetName() == "" || all.Get(table.KeyOf(o)) != nil; seed = newUID(string(seed)) {
			o.SetName(prefix[:min(len(prefix), 58)] + string(seed[:5]))
		}
	}
	if all.Get(table.KeyOf(o)) != nil {
		return nil, apierrors.NewAlreadyExists(gvr.GroupResource(), o.GetName())
	}
	o.SetUID(cmp.Or(o.GetUID(), uid))
	o.SetCreationTimestamp(cmp.Or(o.GetCreationTimestamp(), t.now()))
	if objects.HasGeneration(o) {
		o.SetGeneration(max(o.GetGeneration(), 1))
	}
	return t.put(gvr, o, false)
}

// findStored returns the object with the key at, for a write with the given verb. It fails if the object does
// not exist or is read-only for this client. The caller must not modify the result.
func (t *tracker) findStored(gvr schema.GroupVersionResource, at table.Key, verb string) (object, error) {
	o := t.cluster.currentTable(gvr).Get(at)
	switch {
	case o == nil:
		return nil, apierrors.NewNotFound(gvr.GroupResource(), at.Name)
	case gvr == nodesResource && !t.cluster.ownNodes && !t.serves:
		return nil, apierrors.NewMethodNotSupported(gvr.GroupResource(), verb)
	}
	return o, nil
}

// updateStored replaces an object, or only its status. An update that changes nothing creates no
// revision.
func (t *tracker) updateStored(gvr schema.GroupVersionResource, o object, subresource string) (object, error) {
	old, err := t.findStored(gvr, table.KeyOf(o), "update")
	if err != nil {
		return nil, err
	}
	if old, err = objects.As(old, o); err != nil {
		return nil, err
	}
	if subresource == "status" {
		given := o
		o = objects.Copy(old)
		objects.CopyStatus(o, given)
		o.SetManagedFields(given.GetManagedFields())
	}
	o.SetUID(old.GetUID())
	o.SetResourceVersion(old.GetResourceVersion())
	o.SetCreationTimestamp(cmp.Or(o.GetCreationTimestamp(), old.GetCreationTimestamp()))
	o.SetDeletionTimestamp(cmp.Or(old.GetDeletionTimestamp(), o.GetDeletionTimestamp()))
	o.SetGeneration(max(o.GetGeneration(), old.GetGeneration()))
	if objects.Equal(o, old) && !t.alwaysRevises {
		return old, nil
	}
	if objects.HasGeneration(o) && !objects.Equal(o, old, objects.Metadata, objects.Status) {
		o.SetGeneration(max(o.GetGeneration(), old.GetGeneration()+1))
	}
	return t.put(gvr, o, old.GetDeletionTimestamp() != nil && !t.cluster.collector.holds(o))
}

// deleteStored removes an object, or marks it for deletion if it has finalizers.
func (t *tracker) deleteStored(gvr schema.GroupVersionResource, at table.Key, opts metav1.DeleteOptions) error {
	old, err := t.findStored(gvr, at, "delete")
	if err != nil {
		return err
	}
	if err := checkPreconditions(gvr, old, opts.Preconditions); err != nil {
		return err
	}
	o := objects.Copy(old)
	finalizer := map[metav1.DeletionPropagation]string{
		metav1.DeletePropagationOrphan: metav1.FinalizerOrphanDependents, metav1.DeletePropagationForeground: metav1.FinalizerDeleteDependents,
	}[metav1.DeletionPropagation(deleteOptions(opts).PropagationPolicy)]
	if finalizer != "" && !slices.Contains(o.GetFinalizers(), finalizer) {
		o.SetFinalizers(append(o.GetFinalizers(), finalizer))
	}
	if ns, ok := o.(*corev1.Namespace); ok && t.serves && ns.DeletionTimestamp == nil {
		t.asked(opts.DryRun).terminateNamespace(ns)
	}
	held := t.cluster.collector.holds(o)
	if held && o.GetDeletionTimestamp() == nil {
		o.SetDeletionTimestamp(new(t.now()))
		o.SetDeletionGracePeriodSeconds(new(int64(0)))
		if o.GetGeneration() > 0 {
			o.SetGeneration(o.GetGeneration() + 1)
		}
	}
	if !held || !objects.Equal(o, old) {
		_, err = t.asked(opts.DryRun).put(gvr, o, !held)
	}
	return err
}

// put stores o at a new revision, or removes o if deleted is true. It returns a copy of o.
func (t *tracker) put(gvr schema.GroupVersionResource, o object, deleted bool) (object, error) {
	k := t.cluster
	if ns, ok := o.(*corev1.Namespace); ok && t.serves { // set here, because a generated name is not known earlier
		metav1.SetMetaDataLabel(&ns.ObjectMeta, corev1.LabelMetadataName, ns.Name)
	}
	if err := t.takeEffect(gvr, o, deleted); err != nil || t.dry {
		return o, err
	}
	o.SetResourceVersion(strconv.FormatInt(t.nextVersion(gvr, o), 10))
	at, stored := address{gvr, table.KeyOf(o)}, func() object { return o }
	k.table(gvr).Put(at.Key, stored, deleted)
	k.copyEvent(gvr, at.Key, stored, deleted)
	k.collector.observe(at, o, deleted)
	if deleted && gvr == apiserver.CRDs { // the real API server deletes the custom resources itself, without a controller
		if err := t.deleteContents(at); err != nil {
			return nil, err
		}
	}
	if t.serves {
		t.notifyControllers(at, o, deleted)
	}
	k.unprotectLater(at)
	return objects.Copy(o), nil
}

// countsPerObject reports whether each object has its own resourceVersion counter that starts at 1, as
// controller-runtime's fake client expects. It is false once the API server is in use: clients of that server
// resume watches from an object's resourceVersion, so the resourceVersion must be the cluster-wide revision.
func (t *tracker) countsPerObject() bool { return t.fills && !t.cluster.connected.Load() }

// nextVersion increments the cluster's revision, and returns the new resourceVersion for o.
func (t *tracker) nextVersion(gvr schema.GroupVersionResource, o object) int64 {
	k := t.cluster
	k.storedRevision++
	version := k.storedRevision
	switch given, _ := table.ParseRevision(o.GetResourceVersion()); {
	case t.imports && given > 0: // a fixture keeps its version, so that the test can update it
		version = given
	case t.countsPerObject() && k.table(gvr).Get(table.KeyOf(o)) == nil:
		version = 1
	case t.countsPerObject():
		version = given + 1
	}
	k.storedRevision = max(k.storedRevision, version)
	return version
}
