package apiserver

import (
	"cmp"
	"fmt"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/util/clone"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// Create stores copies of the user's objects and returns their rows. If any object is rejected, it
// stores none.
func (s *Server) Create(objects []jobsim.Object) ([]store.AnyRow, error) {
	return s.create(&batch{}, objects)
}

// DryRunCreate returns the objects as Create would store them.
func (s *Server) DryRunCreate(objects []jobsim.Object) ([]jobsim.Object, error) {
	rows, err := s.admitAll(&batch{}, objects)
	if err != nil {
		return nil, err
	}
	previews := make([]jobsim.Object, len(rows))
	for i, r := range rows {
		previews[i] = s.resourceOf(r.Kind().Name).preview(r)
	}
	return previews, nil
}

// Import is like Create for one object, but keeps its UID, creationTimestamp and status.
func (s *Server) Import(o jobsim.Object) (store.AnyRow, error) {
	rows, err := s.create(&batch{imports: true}, []jobsim.Object{o})
	if err != nil {
		return nil, err
	}
	r := rows[0]
	s.resourceOf(r.Kind().Name).importStatus(r, o)
	if p, ok := r.(*store.Pod); ok {
		s.opts.Imports.AddPod(p)
	}
	return r, nil
}

func (s *Server) create(b *batch, objects []jobsim.Object) ([]store.AnyRow, error) {
	rows, err := s.admitAll(b, objects)
	if err != nil {
		return nil, err
	}
	var errs Errors
	for _, r := range rows {
		errs.Add(s.resourceOf(r.Kind().Name).commit(r))
	}
	return rows, errs.Err()
}

// admitAll validates and admits the objects without storing them. It returns a store row for each
// object, or the errors of all rejected objects.
func (s *Server) admitAll(b *batch, objects []jobsim.Object) ([]store.AnyRow, error) {
	rows := make([]store.AnyRow, len(objects))
	var errs Errors
	for i, o := range objects {
		b.last = i == len(objects)-1
		res, err := s.resourceFor(o)
		if err == nil {
			rows[i], err = res.admit(b, o)
		}
		errs.Add(err)
	}
	return rows, errs.Err()
}

func (res *resource[T]) admit(b *batch, given jobsim.Object) (store.AnyRow, error) {
	s, r := res.server, res.writer.NewRow(any(given).(*T))
	clone.Detach(r.Get())
	res.prepare(r.Get(), b)
	if err := cmp.Or(res.validate(r.Get()), s.opts.Guard.CheckWrite()); err != nil {
		return nil, err
	}
	id := objectID{res.kind(), r.Namespace(), r.Name()}
	if err := (Creation{Row: r, Ahead: b.counts[id.scope()], Reserved: b.reservedIn(id.namespace), server: s}).admit(res.table()); err != nil {
		return nil, err
	}
	if b.has(id) {
		return nil, AlreadyExists(id.kind.Resource, id.name, false)
	}
	if b.imports {
		if err := s.checkImport(given); err != nil {
			return nil, err
		}
	}
	b.add(id)
	return r, nil
}

func (res *resource[T]) commit(r store.AnyRow) error {
	return execute(res.server, creation[T]{res: res, row: r.(*store.Row[T]), warn: res.server.OnWarning != nil})
}

func (res *resource[T]) preview(r store.AnyRow) jobsim.Object {
	o := r.(*store.Row[T]).Get()
	res.strategy.setDefaults(o) // apply the defaults again, as creation.Execute does
	return store.AsObject(o)
}

// checkImport rejects an imported object that cannot be simulated, as with a duplicate UID.
func (s *Server) checkImport(o jobsim.Object) error {
	if m := o.GetObjectMeta(); s.opts.Imports.HasUID(m.UID) {
		return fmt.Errorf("sim: %s: metadata.uid %q belongs to another object: use a unique UID, or leave it empty", m.Name, m.UID)
	}
	// A Job that starts in the future could not finish now, because its completionTime would be
	// before its startTime.
	j, isJob := o.(*job.Job)
	now := s.opts.Loop.Now()
	if !isJob || j.Status.StartTime == nil || !j.Status.StartTime.After(now) || j.Status.Finished() {
		return nil
	}
	return fmt.Errorf("sim: Job %s: status.startTime %s is after the cluster's current time, %s: set Config.Start to that time or a later one",
		j.Name, j.Status.StartTime.UTC().Format(time.RFC3339Nano), now.UTC().Format(time.RFC3339Nano))
}

// A batch tracks the objects that one call of Create has admitted so far.
type batch struct {
	imports bool // objects keep their UID and creationTimestamp
	last    bool // the current object is the last, so it need not be recorded
	// counts has an entry for each admitted object. A key with an empty name holds the number of
	// admitted objects of that kind and namespace.
	counts map[objectID]int
	// reserved holds, by namespace, the quota that the admitted objects will use.
	reserved map[string]pod.ResourceList
	// generated holds the state of name generation for each generateName.
	generated map[objectID]nameAttempt
}

type objectID struct {
	kind            *store.Kind
	namespace, name string
}

// scope returns the ID that stands for all objects of the same kind and namespace.
func (id objectID) scope() objectID { return objectID{id.kind, id.namespace, ""} }

// has reports whether the batch has admitted the object. A nil batch is empty.
func (b *batch) has(id objectID) bool { return b != nil && b.counts[id] > 0 }

// reservedIn returns the quota that the admitted objects of a namespace will use. It adds an empty
// list if there is none, unless the current object is the last.
func (b *batch) reservedIn(namespace string) pod.ResourceList {
	if !b.last && b.reserved[namespace] == nil {
		field.Put(&b.reserved, namespace, pod.ResourceList{})
	}
	return b.reserved[namespace]
}

// add counts an admitted object, both under its name and under its kind and namespace.
func (b *batch) add(id objectID) {
	if b.last {
		return
	}
	field.Put(&b.counts, id, b.counts[id]+1)
	b.counts[id.scope()]++
}
