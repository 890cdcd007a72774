package gc

import (
	"slices"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/sim/internal/apiserver"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// objectChanged updates the graph and queues the work that results from a change (upstream:
// processGraphChanges).
func (c *Collector) objectChanged(change store.AnyChange) {
	m, gone := change.Row.Meta(), change.Type == store.Deleted
	var before, now references
	if change.Old != nil {
		before = referencesOf(change.Old.GetObjectMeta())
	}
	if !gone {
		now = referencesOf(m)
	}
	if !now.same(before) {
		c.updateGraph(change.Row, before, now)
	}
	if !gone && !startsWaiting(m, change.Old) {
		return
	}
	d := c.byOwner[m.UID]
	if d != nil {
		d.ownerAbsent, d.syncAll = d.ownerAbsent || gone, true
	}
	if d != nil || !gone {
		c.owners.Add(change.Row)
	}
}

// waitsForDependents reports whether the object is being deleted and has one of the collector's
// finalizers (upstream: deletionStartsWithFinalizer).
func waitsForDependents(m *jobsim.ObjectMeta) bool {
	return m.DeletionTimestamp != nil && (m.HasFinalizer(apiserver.OrphanFinalizer) || m.HasFinalizer(apiserver.ForegroundFinalizer))
}

// startsWaiting reports whether a change makes the object wait for its dependents (upstream:
// startsWaitingForDependentsOrphaned and -Deleted).
func startsWaiting(m *jobsim.ObjectMeta, old jobsim.Object) bool {
	if !waitsForDependents(m) {
		return false
	}
	if old == nil {
		return true
	}
	before := old.GetObjectMeta()
	changed := func(finalizer string) bool { return before.HasFinalizer(finalizer) != m.HasFinalizer(finalizer) }
	return before.DeletionTimestamp == nil || changed(apiserver.OrphanFinalizer) || changed(apiserver.ForegroundFinalizer)
}

func isDeletingDependents(r store.AnyRow) bool {
	m := r.Meta()
	return m.DeletionTimestamp != nil && m.HasFinalizer(apiserver.ForegroundFinalizer)
}

// references holds the owner references of an object at one revision.
type references struct {
	owners   []jobsim.OwnerReference
	deleting bool // the object is being deleted
}

func referencesOf(m *jobsim.ObjectMeta) references {
	return references{m.OwnerReferences, m.DeletionTimestamp != nil}
}

// same reports whether two revisions have the same owner references and deletion state. The store
// never modifies a slice in place, so it is enough to compare addresses.
func (r references) same(s references) bool {
	return len(r.owners) == len(s.owners) && (len(r.owners) == 0 || &r.owners[0] == &s.owners[0] && r.deleting == s.deleting)
}

// updateGraph replaces the references of an object, and queues the owners that may have been
// waiting for it.
func (c *Collector) updateGraph(r store.AnyRow, before, now references) {
	for i := range now.owners {
		ref := &now.owners[i]
		d := c.byOwner[ref.UID]
		if d == nil {
			d = &dependents{}
			field.Put(&c.byOwner, ref.UID, d)
		}
		if !store.HasOwner(before.owners, ref.UID) {
			d.add(ref.UID, r)
			if c.findOwner(r.Meta().Namespace, ref) == nil {
				c.dangling.Add(r)
			}
		}
		d.tally(ref, now.deleting, 1)
	}
	for i := range before.owners {
		ref := &before.owners[i]
		d := c.byOwner[ref.UID]
		d.tally(ref, before.deleting, -1)
		if d.count == 0 {
			delete(c.byOwner, ref.UID)
		}
		mayDeleteMore := d.undeleted != 0 && !store.HasOwner(now.owners, ref.UID)
		if d.blocking > 0 && !mayDeleteMore {
			continue // the owner is still blocked and has no further dependent to delete
		}
		if owner := c.findOwner(r.Meta().Namespace, ref); owner != nil && isDeletingDependents(owner) {
			c.owners.Add(owner)
		}
	}
}

// findOwner returns the referenced object in the view, or nil if there is none.
func (c *Collector) findOwner(namespace string, ref *jobsim.OwnerReference) store.AnyRow {
	if t := c.opts.View.Table(ref.Kind); t != nil {
		if r := t.FindAny(namespace, ref.Name); r != nil && r.Meta().UID == ref.UID {
			return r
		}
	}
	return nil
}

// dependentsOf returns the objects that refer to the owner.
func (c *Collector) dependentsOf(owner jobsim.UID) []store.AnyRow {
	if d := c.byOwner[owner]; d != nil {
		return d.current(owner)
	}
	return nil
}

// dependents tracks the objects that refer to one owner.
type dependents struct {
	// rows lists the dependents, oldest reference first. It may hold duplicates and former
	// dependents.
	rows []store.AnyRow
	// count is the number of references to the owner. blocking counts the references with
	// blockOwnerDeletion set, and undeleted counts the references from objects that are not being
	// deleted.
	count, blocking, undeleted int
	// ownerAbsent is set if the owner is known to be gone (upstream: absentOwnerCache).
	ownerAbsent bool
	// syncAll is set if the next sync must visit all dependents, not only those with
	// blockOwnerDeletion (upstream: processTransitions, processDeletingDependentsItem).
	syncAll bool
}

func (d *dependents) add(owner jobsim.UID, r store.AnyRow) {
	if len(d.rows) > 64+d.count+d.count/8 { // stale rows keep removed objects in memory
		d.rows = d.current(owner)
	}
	if len(d.rows) == cap(d.rows) { // append would grow a long list by only a quarter
		d.rows = slices.Grow(d.rows, max(4, len(d.rows)))
	}
	d.rows = append(d.rows, r)
}

// current returns the objects that still refer to the owner, without duplicates.
func (d *dependents) current(owner jobsim.UID) []store.AnyRow {
	if len(d.rows) == 1 && store.IsDependent(d.rows[0], owner) { // the most common case
		return d.rows
	}
	found := make([]store.AnyRow, 0, d.count+1)
	seen := make(map[store.AnyRow]bool, d.count)
	for _, r := range d.rows {
		if store.IsDependent(r, owner) && !seen[r] {
			seen[r] = true
			found = append(found, r)
		}
	}
	return found
}

// tally updates the counters for an owner reference that was added (n is 1) or removed (n is -1).
func (d *dependents) tally(ref *jobsim.OwnerReference, deleting bool, n int) {
	d.count += n
	if ref.BlockOwnerDeletion != nil && *ref.BlockOwnerDeletion {
		d.blocking += n
	}
	if !deleting {
		d.undeleted += n
	}
}
