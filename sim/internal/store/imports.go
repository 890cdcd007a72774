package store

import (
	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// Imports tracks objects that were imported with their own UID. It follows the store only from the
// first import on, so other clusters do not pay for it.
type Imports struct {
	view View
	// uids holds the UIDs of all stored objects. It is nil before the first import.
	uids map[jobsim.UID]bool
	// early holds the pods that were imported before their Job, by the Job's UID.
	early map[jobsim.UID][]*Pod
}

// NewImports returns an Imports for the store.
func NewImports(s *Store) *Imports { return &Imports{view: s.View(0)} }

// HasUID reports whether a stored object has the UID.
func (i *Imports) HasUID(uid jobsim.UID) bool {
	if i.uids == nil {
		i.uids, i.early = map[jobsim.UID]bool{}, map[jobsim.UID][]*Pod{}
		for _, t := range i.view.Tables() {
			for _, r := range t.List("") {
				i.uids[r.UID()] = true
			}
			t.SubscribeAny(i.changed)
		}
	}
	return i.uids[uid]
}

func (i *Imports) changed(c AnyChange) {
	switch c.Type {
	case Added:
		i.uids[c.Row.UID()] = true
	case Deleted:
		delete(i.uids, c.Row.UID())
	}
	if old, ok := c.Old.(*pod.Pod); ok && old.ControllerOf() != nil {
		i.trim(old.ControllerOf().UID)
	}
}

// trim drops pods from the front of i.early[owner] that are gone or no longer have that owner.
func (i *Imports) trim(owner jobsim.UID) {
	for len(i.early[owner]) > 0 && !IsDependent(i.early[owner][0], owner) {
		i.early[owner] = i.early[owner][1:]
	}
	if len(i.early[owner]) == 0 {
		i.ForgetEarlyPods(owner)
	}
}

// AddPod records an imported pod. HasUID must have been called before.
func (i *Imports) AddPod(r *Pod) {
	if ref := r.Get().ControllerOf(); ref != nil && ref.Kind == job.Kind && r.owner == nil {
		i.early[ref.UID] = append(i.early[ref.UID], r)
	}
}

// EarlyPods returns the view's rows of the pods that were imported before their Job.
func (i *Imports) EarlyPods(owner *Job, v View) (found []*Pod) {
	for _, p := range i.early[owner.Get().UID] {
		if r := v.Pods.Find(p.Namespace(), p.Name()); r != nil && r.Origin() == p && ControllerOf(v.Jobs, r.Get()) == owner {
			found = append(found, r)
		}
	}
	return found
}

// ForgetEarlyPods is called once the Job controller has seen the Job with the given UID.
func (i *Imports) ForgetEarlyPods(owner jobsim.UID) { delete(i.early, owner) }
