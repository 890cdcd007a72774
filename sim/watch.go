package sim

import (
	"iter"
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// WatchType is what a revision did to its object.
type WatchType string

// The types of revisions.
const (
	Added    WatchType = "ADDED"
	Modified WatchType = "MODIFIED"
	Deleted  WatchType = "DELETED"
)

// WatchEvent is one revision of an object.
type WatchEvent struct {
	// At is the virtual time since the start.
	At time.Duration
	// Type is what the revision did.
	Type WatchType
	// Object is the object as this revision left it, such as a *job.Job or a
	// *pod.Pod. The receiver may keep it, and must not change it.
	Object jobsim.Object

	// Job is Object if that is a Job, and nil otherwise.
	//
	// Deprecated: Use a type assertion on Object.
	Job *job.Job `json:"-"`
	// Pod is Object if that is a pod, and nil otherwise.
	//
	// Deprecated: Use a type assertion on Object.
	Pod *pod.Pod `json:"-"`
}

// watcher is a function given to Watch.
type watcher struct {
	f       func(WatchEvent)
	stopped bool
}

// Watch calls f for every revision from now on, in order, at the moment at
// which it is made, until stop is called. f may look at the cluster, and may
// use At; it must not change the cluster. A nil f is never called.
func (c *Cluster) Watch(f func(WatchEvent)) (stop func()) {
	return addWatcher(&c.orZero().watchers, f)
}

// WatchEvents is [Cluster.Watch] for what [Cluster.Events] returns: the Object is a
// *jobsim.Event, which is Added, or Modified by a repeat. f is not called when one expires.
func (c *Cluster) WatchEvents(f func(WatchEvent)) (stop func()) {
	return addWatcher(&c.orZero().eventWatchers, f)
}

func addWatcher(list *[]*watcher, f func(WatchEvent)) (stop func()) {
	if f == nil {
		return func() {}
	}
	w := &watcher{f: f}
	*list = append(*list, w)
	return func() {
		w.stopped = true
		// A new list: the old one may be in use.
		*list = slices.DeleteFunc(slices.Clone(*list), func(other *watcher) bool { return other == w })
	}
}

func (c *Cluster) notifyWatchers(n anyNotice) {
	if len(c.watchers) > 0 {
		c.callWatchers(c.watchers, WatchEvent{At: c.now, Type: n.kind, Object: n.row.toRead()}.withTypedObject())
	}
}

// notifyOfEvent is called when the event of an index was written.
func (c *Cluster) notifyOfEvent(t WatchType, index int32) {
	if len(c.eventWatchers) == 0 {
		return
	}
	e := c.recorder.at(index)
	c.callWatchers(c.eventWatchers, WatchEvent{At: c.now, Type: t, Object: new(c.event(&e, int(index)))})
}

func (c *Cluster) callWatchers(list []*watcher, e WatchEvent) {
	c.call("a function of Watch", func() {
		for _, w := range list {
			if !w.stopped {
				w.f(e)
			}
		}
	})
}

// Revisions runs the cluster as [Cluster.Run] does and hands out each revision
// on the way. Between two of them the cluster stands still and may be looked
// at and changed; to break off ends the run there. An error that ends the run
// comes last, with a zero WatchEvent.
//
//	for e, err := range c.Revisions() {
//		…
//	}
func (c *Cluster) Revisions() iter.Seq2[WatchEvent, error] {
	return func(yield func(WatchEvent, error) bool) {
		if err := c.mayRun(); err != nil {
			yield(WatchEvent{}, err)
			return
		}
		c.loops++
		defer func() { c.loops-- }()
		var made []WatchEvent
		stop := c.Watch(func(e WatchEvent) { made = append(made, e) })
		defer stop()
		for {
			done, err := c.isOver()
			if !done {
				err = c.runStep()
			}
			for ; len(made) > 0; made = made[1:] {
				if !yield(made[0], nil) {
					return
				}
			}
			if err != nil {
				yield(WatchEvent{}, err)
			}
			if done || err != nil {
				return
			}
		}
	}
}
