// Package gc is the garbage collector of a simulated cluster (upstream:
// pkg/controller/garbagecollector).
//
// The [Collector] owns the graph of owner references for all kinds. It deletes objects whose owners
// are gone, and carries out foreground and orphan deletions. It uses the event loop, a view of the
// store and an API client.
package gc

import (
	"slices"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/apikinds"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/sim/internal/apiserver"
	"github.com/jobsim/jobsim/sim/internal/loop"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// Options are the dependencies of a [Collector].
type Options struct {
	// Loop runs the collector's work.
	Loop *loop.Loop
	// View is the collector's view of the store.
	View store.View
	// Client makes the collector's requests.
	Client *apiserver.Client
}

// A Collector is the garbage collector.
type Collector struct {
	opts Options
	// owners queues objects that are gone or are waiting for their dependents.
	owners loop.WorkQueue[store.AnyRow]
	// dangling queues objects with a reference to an owner that is not in the view.
	dangling loop.WorkQueue[store.AnyRow]
	// byOwner has an entry for each UID that some object refers to.
	byOwner map[jobsim.UID]*dependents
	// blocked holds the objects whose latest sync failed and would fail on every retry. mayRecover
	// is set if a request of the current sync has failed but may succeed on a retry.
	blocked    map[store.AnyRow]bool
	mayRecover bool
}

// New returns a Collector that is subscribed to all tables of the view.
func New(opts Options) *Collector {
	c := &Collector{opts: opts}
	c.owners = loop.NewWorkQueue(opts.Loop, loop.DefaultRetry, func(r store.AnyRow) error { return c.synced(r, c.syncOwner(r)) })
	c.dangling = loop.NewWorkQueue(opts.Loop, loop.DefaultRetry, func(r store.AnyRow) error { return c.synced(r, c.syncDependent(r)) })
	c.owners.FailsAgain = c.isBlocked
	c.dangling.FailsAgain = c.owners.FailsAgain
	changed := c.objectChanged
	for _, t := range opts.View.Tables() {
		t.SubscribeAny(changed)
	}
	return c
}

// Busy reports whether the collector has work that a run must wait for.
func (c *Collector) Busy() bool { return c.owners.Busy() || c.dangling.Busy() }

// synced records whether an object's sync, which returned err, will keep failing. It returns err.
func (c *Collector) synced(r store.AnyRow, err error) error {
	delete(c.blocked, r)
	if err != nil && !c.mayRecover {
		field.Put(&c.blocked, r, true)
	}
	c.mayRecover = false
	return err
}

func (c *Collector) isBlocked(r store.AnyRow) bool { return c.blocked[r] }

// result returns a request's error, or nil for NotFound. It sets c.mayRecover if a retry could
// succeed.
func (c *Collector) result(verb apiserver.Verb, kind *store.Kind, err error) error {
	if err = apiserver.IgnoreNotFound(err); err != nil && !c.opts.Client.AlwaysFails(verb, kind) {
		c.mayRecover = true
	}
	return err
}

// syncOwner deletes or orphans the dependents of a deleted owner. It removes the owner's finalizer
// once no dependent blocks the deletion.
func (c *Collector) syncOwner(owner store.AnyRow) error {
	var errs apiserver.Errors
	m := owner.Meta()
	if !owner.Removed() && !waitsForDependents(m) {
		return nil // the finalizer was removed in the meantime
	}
	orphan := !owner.Removed() && m.HasFinalizer(apiserver.OrphanFinalizer)
	d := c.byOwner[m.UID]
	blocksDeletion := func(ref jobsim.OwnerReference) bool {
		return ref.UID == m.UID && ref.BlockOwnerDeletion != nil && *ref.BlockOwnerDeletion
	}
	for _, r := range c.dependentsOf(m.UID) {
		if orphan {
			errs.Add(c.patch(r, apiserver.MetaPatch{RemoveOwners: []jobsim.UID{m.UID}}))
		} else if d.syncAll || slices.ContainsFunc(r.OutlineMeta().OwnerReferences, blocksDeletion) {
			errs.Add(c.syncDependent(r))
		}
	}
	if d = c.byOwner[m.UID]; d != nil && len(errs) == 0 && !owner.Removed() {
		d.syncAll = false
	}
	switch {
	case len(errs) > 0 || owner.Removed():
	case orphan:
		errs.Add(c.removeFinalizer(owner, apiserver.OrphanFinalizer))
	case d == nil || d.blocking == 0:
		errs.Add(c.removeFinalizer(owner, apiserver.ForegroundFinalizer))
	}
	return errs.Err()
}

// syncDependent deletes an object if all its owners are gone or are being deleted in the
// foreground. If only some are, it removes the references to those owners instead. It reads from
// the API server, not from the cache (upstream: attemptToDeleteItem).
func (c *Collector) syncDependent(r store.AnyRow) error {
	if r.Meta().DeletionTimestamp != nil {
		return nil
	}
	latest, err := c.get(r.Kind().Name, r.Key(), r.UID())
	if latest == nil {
		return err
	}
	m := latest.Meta()
	var lost []jobsim.UID
	ownerWaits := false
	for i := range m.OwnerReferences {
		ref := &m.OwnerReferences[i]
		if t := c.opts.View.Table(ref.Kind); t == nil || !apikinds.InGroupOf(t.Kind().APIVersion, ref.APIVersion, ref.Kind) {
			return nil // an owner of an unknown kind may exist (upstream: restMappingError)
		}
		owner, err := c.getOwner(m.Namespace, ref)
		switch {
		case err != nil:
			return err
		case owner == nil || isDeletingDependents(owner):
			lost = append(lost, ref.UID)
			ownerWaits = ownerWaits || owner != nil
		}
	}
	switch len(lost) {
	case 0:
		return nil
	case len(m.OwnerReferences):
		return c.delete(latest, ownerWaits)
	}
	return c.patch(latest, apiserver.MetaPatch{RemoveOwners: lost})
}

// get requests the object with the given name and UID. It returns nil if the object is gone
// (upstream: getObject).
func (c *Collector) get(kind string, key store.Key, uid jobsim.UID) (store.AnyRow, error) {
	r, err := c.opts.Client.Get(kind, key)
	if err != nil || r.Meta().UID != uid {
		return nil, c.result(apiserver.VerbGet, c.opts.View.Table(kind).Kind(), err)
	}
	return r, nil
}

// getOwner is like get, but makes no request for an owner that is known to be gone (upstream:
// isDangling).
func (c *Collector) getOwner(namespace string, ref *jobsim.OwnerReference) (store.AnyRow, error) {
	d := c.byOwner[ref.UID]
	if d != nil && d.ownerAbsent {
		return nil, nil
	}
	r, err := c.get(ref.Kind, store.Key{Namespace: namespace, Name: ref.Name}, ref.UID)
	if d != nil {
		d.ownerAbsent = r == nil && err == nil
	}
	return r, err
}

// delete deletes an object that has lost all its owners.
func (c *Collector) delete(latest store.AnyRow, ownerWaits bool) error {
	m := latest.Meta()
	policy := c.policyFor(m, ownerWaits)
	if policy == jobsim.PropagateForeground && slices.ContainsFunc(c.dependentsOf(m.UID), isDeletingDependents) {
		// The owner references may form a cycle, which would block forever.
		if err := c.patch(latest, apiserver.MetaPatch{UnblockOwners: true}); err != nil {
			return err
		}
	}
	return c.result(apiserver.VerbDelete, latest.Kind(), c.opts.Client.Delete(latest, jobsim.DeleteOptions{PropagationPolicy: policy}))
}

// policyFor returns the propagation policy for deleting a dependent. It returns Foreground if an
// owner waits for the object and the object has dependents too. Otherwise the finalizers decide.
func (c *Collector) policyFor(m *jobsim.ObjectMeta, ownerWaits bool) jobsim.DeletionPropagation {
	switch {
	case c.byOwner[m.UID] != nil && ownerWaits:
		return jobsim.PropagateForeground
	case m.HasFinalizer(apiserver.OrphanFinalizer):
		return jobsim.PropagateOrphan
	case m.HasFinalizer(apiserver.ForegroundFinalizer):
		return jobsim.PropagateForeground
	}
	return jobsim.PropagateBackground
}

// removeFinalizer removes a finalizer if the stored owner still has it (upstream: removeFinalizer).
func (c *Collector) removeFinalizer(owner store.AnyRow, finalizer string) error {
	latest, err := c.get(owner.Kind().Name, owner.Key(), owner.Meta().UID)
	if latest == nil || !latest.Meta().HasFinalizer(finalizer) {
		return err
	}
	return c.patch(latest, apiserver.MetaPatch{RemoveFinalizer: finalizer})
}

// patch changes an object's metadata. It ignores a NotFound error.
func (c *Collector) patch(r store.AnyRow, p apiserver.MetaPatch) error {
	return c.result(apiserver.VerbPatch, r.Kind(), c.opts.Client.Patch(r, p))
}
