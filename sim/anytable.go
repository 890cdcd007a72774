package sim

import (
	"time"

	"github.com/jobsim/jobsim"
)

// anyTable is a table where the type of its objects does not matter.
type anyTable interface {
	// takes reports whether an object is of the table's type.
	takes(jobsim.Object) bool
	// admit is what the API server makes of an object that the user is to create.
	admit(*Cluster, *batch, jobsim.Object) (admitted, error)
	// create creates an object that is not used otherwise. One that is known to be valid is
	// not checked.
	create(c *Cluster, who Component, o jobsim.Object, valid bool) (stored, error)
	// update edits the object of that name.
	update(c *Cluster, who Component, namespace, name string, edit func(jobsim.Object)) error
	// dryUpdate is what the API server would make of the user's edit.
	dryUpdate(c *Cluster, namespace, name string, edit func(jobsim.Object)) (jobsim.Object, error)
	updateStatus(c *Cluster, who Component, o jobsim.Object) error
	of() *kind
	lookup(namespace, name string) stored
	// lookupKept finds a removed one too, as long as it is kept.
	lookupKept(namespace, name string) stored
	each(namespace string, f func(stored))
	// observe is subscribe without types.
	observe(func(*Cluster, anyNotice))
	replica(*watch) anyTable
	weight() (objects, bytes int64)
}

// admitted is an object that the user may create.
type admitted interface {
	// store makes the request.
	store(*Cluster) error
	// takeStatus gives the stored object the status of another, unchecked, if that has one.
	takeStatus(from jobsim.Object)
	// look returns the object as it would be stored, and toKeep as it is.
	look() jobsim.Object
	toKeep() jobsim.Object
}

// stored is a row where the type of its object does not matter.
type stored interface {
	target
	subject
	asObject() jobsim.Object
	meta() *jobsim.ObjectMeta
	// outlineMeta is meta for a look at the namespace, the owners or the labels of many objects.
	outlineMeta() *jobsim.ObjectMeta
	of() *kind
	eventsOf() *objectEvents
	// explain keeps the reasons of a decision about the object, and explained
	// returns them.
	explain(at time.Duration, reasons []jobsim.Reason)
	explained() []Explanation
	// toRead and toKeep are the object as clients see it, see row.snapshot and
	// row.copied.
	toRead() jobsim.Object
	toKeep() jobsim.Object
	// askMeta asks for a change of the metadata, and askDelete for the deletion.
	askMeta(*Cluster, Component, metaChange) error
	askDelete(*Cluster, Component, jobsim.DeleteOptions) error
	// delete is the effect of a deletion that was asked for.
	delete(*Cluster, jobsim.DeleteOptions)
}

// anyNotice is a notice where the type of the object does not matter. Old is
// nil when the object is Added.
type anyNotice struct {
	kind WatchType
	row  stored
	old  jobsim.Object
}

func (t *table[T, D]) takes(o jobsim.Object) bool {
	_, ok := any(o).(*T)
	return ok
}

func (t *table[T, D]) of() *kind { return t.kind }

func (t *table[T, D]) lookup(namespace, name string) stored {
	if r := t.find(namespace, name); r != nil {
		return r
	}
	return nil
}

func (t *table[T, D]) lookupKept(namespace, name string) stored {
	if r := t.findKept(namespace, name); r != nil {
		return r
	}
	return nil
}

func (t *table[T, D]) each(namespace string, f func(stored)) {
	for r := range t.all(namespace) {
		f(r)
	}
}

func (t *table[T, D]) observe(f func(*Cluster, anyNotice)) {
	t.subscribers = append(t.subscribers, subscriber[T, D]{untyped: f})
}

func (r *row[T, D]) of() *kind { return r.table.kind }

func (r *row[T, D]) isRemoved() bool { return r.removed }

func (r *row[T, D]) eventsOf() *objectEvents {
	r = r.origin()
	if r.events == nil {
		r.events = r.table.cluster.recorder.objects.New(objectEvents{of: r})
	}
	return r.events
}

func (r *row[T, D]) toRead() jobsim.Object { return any(r.snapshot()).(jobsim.Object) }

func (r *row[T, D]) toKeep() jobsim.Object { return any(r.copied()).(jobsim.Object) }

func (r *row[T, D]) askMeta(c *Cluster, who Component, m metaChange) error {
	stored := r.origin()
	q := request{actor: who, verb: VerbPatch, kind: stored.table.kind, about: stored}
	return doEffect(c, q, metaWriting[T, D]{stored, m})
}

// askPatch is askMeta with the answer: the outline of the metadata, and its revision. If the object is gone with the
// change, the answer shows the change, with the revision which it had before (upstream: deleteDuringUpdate).
func (r *row[T, D]) askPatch(c *Cluster, who Component, m metaChange) (answer *jobsim.ObjectMeta, revision int64, err error) {
	stored := r.origin()
	revision = stored.revision
	if err := r.askMeta(c, who, m); err != nil {
		return nil, 0, err
	}
	if !stored.removed {
		return stored.outlineMeta(), stored.revision, nil
	}
	last := *stored.get()
	ofMeta[T](m).apply(&last)
	return any(&last).(jobsim.Object).GetObjectMeta(), revision, nil
}

// metaWriting is the effect of askMeta.
type metaWriting[T, D any] struct {
	row    *row[T, D]
	change metaChange
}

func (w metaWriting[T, D]) take() error {
	if w.change.addOwner != nil {
		if err := w.row.validateMeta(w.change); err != nil {
			return err
		}
	}
	write(w.row, ofMeta[T](w.change))
	return nil
}

// tables are those of each kind, in the order of kinds.
type tables []anyTable

// of returns the table of a kind; nil: there is none.
func (ts tables) of(kind string) anyTable {
	for _, t := range ts {
		if t.of().name == kind {
			return t
		}
	}
	return nil
}

// owner is the object that a reference means; nil: it is gone, or of a kind that
// is not stored.
func (ts tables) owner(namespace string, ref *jobsim.OwnerReference) stored {
	t := ts.of(ref.Kind)
	if t == nil {
		return nil
	}
	if r := t.lookup(namespace, ref.Name); r != nil && r.meta().UID == ref.UID {
		return r
	}
	return nil
}
