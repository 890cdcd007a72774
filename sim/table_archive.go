package sim

import (
	"time"

	"github.com/jobsim/jobsim"
)

// archive has the objects of some rows in a form that takes less memory. Such a row has no
// object until somebody asks for it.
type archive[T, D any] interface {
	// read makes o the object of the row.
	read(r *row[T, D], o *T)
	// outline is an object that differs from that of the row in the name, the UID, the completion index and times at
	// most. It costs nothing.
	outline(*row[T, D]) *T
	name(*row[T, D]) string
	uid(*row[T, D]) jobsim.UID
	created(*row[T, D]) time.Time
	// restored is called when a row has its object again, because somebody looks at it.
	restored(*row[T, D])
}

// open gives the row its object back.
func (r *row[T, D]) open() {
	r.object = r.table.memory()
	r.table.archive.read(r, r.object)
	r.table.archive.restored(r)
}

// close leaves the object to the archive. It is called between two steps.
func (r *row[T, D]) close() {
	if t := r.table; len(t.spare) < maxSpare {
		t.spare = append(t.spare, r.object)
	}
	r.object = nil
}

// maxSpare is as many as a sync creates.
const maxSpare = 500

// memory returns room for an object, in which there may be another one.
func (t *table[T, D]) memory() *T {
	last := len(t.spare) - 1
	if last < 0 {
		return new(T)
	}
	o := t.spare[last]
	t.spare = t.spare[:last]
	return o
}

// outline is the object for a look at what the objects of a template have in common: its name,
// UID, completion index and times may be those of another one.
func (r *row[T, D]) outline() *T {
	if r.object == nil {
		return r.table.archive.outline(r)
	}
	return r.object
}

func (r *row[T, D]) outlineMeta() *jobsim.ObjectMeta {
	return any(r.outline()).(jobsim.Object).GetObjectMeta()
}

func (r *row[T, D]) namespace() string { return r.outlineMeta().Namespace }

func (r *row[T, D]) name() string {
	if r.object == nil {
		return r.table.archive.name(r)
	}
	return r.meta().Name
}

func (r *row[T, D]) uid() jobsim.UID {
	if r.object == nil {
		return r.table.archive.uid(r)
	}
	return r.meta().UID
}

func (r *row[T, D]) created() time.Time {
	if r.object == nil {
		return r.table.archive.created(r)
	}
	return r.meta().CreationTimestamp
}

// wholeRows is how many objects a table has in one piece of memory with their rows. Most clusters
// of a sweep have no more.
const wholeRows = 64

// newRow returns a row for a copy of the object, which is not in the table yet.
func (t *table[T, D]) newRow(o *T) *row[T, D] {
	if t.archive != nil && len(t.order) >= wholeRows {
		r := &row[T, D]{table: t, object: t.memory()}
		*r.object = *o
		return r
	}
	whole := &struct {
		row    row[T, D]
		object T
	}{object: *o}
	whole.row.table, whole.row.object = t, &whole.object
	return &whole.row
}
