package kube

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/sim"
)

// eventFeed numbers the changes of events, by the simulation and by clients, and gives them to
// watches. It begins with the first read or watch: until then it costs nothing.
type eventFeed struct {
	written  <-chan watch.Event // what clients write to the stock tracker; nil: it has not begun
	revision int64              // the number of changes so far
	history  []watch.Event      // the latest of them
	watches  []*watcher
	// changed is the revision of each simulated event; 0: it has not changed since the feed began.
	changed map[types.NamespacedName]int64
}

// startFeed begins the feed of events, unless it has begun.
func (s *others) startFeed(c *sim.Cluster) error {
	if s.events.written != nil {
		return nil
	}
	w, err := s.Watch(eventsResource, metav1.NamespaceAll)
	if err != nil {
		return err
	}
	s.events.written, s.events.changed = w.ResultChan(), map[types.NamespacedName]int64{}
	c.WatchEvents(func(e sim.WatchEvent) {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.events.publishSimulated(watch.EventType(e.Type), e.Object.(*jobsim.Event))
	})
	return nil
}

// takeWritten publishes what a client has just written.
func (f *eventFeed) takeWritten() {
	for len(f.written) > 0 {
		f.publish(<-f.written)
	}
}

// publishSimulated gives an event the next revision, so that a watch can go on from its resourceVersion.
func (f *eventFeed) publishSimulated(t watch.EventType, e *jobsim.Event) {
	f.changed[nameOf(&e.ObjectMeta)] = f.revision + 1
	f.publish(watch.Event{Type: t, Object: f.toEvent(e)})
}

func (f *eventFeed) publish(e watch.Event) {
	f.revision++
	f.history = remember(f.history, e)
	f.watches = slices.DeleteFunc(f.watches, (*watcher).isStopped)
	for _, w := range f.watches {
		w.observeEvent(e)
	}
}

// watchEvents is watch for events.
func (k *Cluster) watchEvents(ns string, opts []metav1.ListOptions) (watch.Interface, error) {
	picked, err := selection(new(corev1.Event), opts)
	if err != nil {
		return nil, err
	}
	w := k.newWatcher(nil, ns, picked)
	err = k.withEvents(ns, picked, func(present []corev1.Event, feed *eventFeed) error {
		return feed.begin(w, present, opts)
	})
	if err != nil {
		return nil, err
	}
	go w.send()
	return w, nil
}

// begin lets a watch catch up with what is there, and adds it.
func (f *eventFeed) begin(w *watcher, present []corev1.Event, opts []metav1.ListOptions) error {
	version := firstOf(opts).ResourceVersion
	switch missed := f.revision - innerOf(version); {
	case len(opts) == 0:
	case version == "" || version == "0":
		for i := range present {
			w.deliver(watch.Added, &present[i])
		}
	case missed < 0 || missed > int64(len(f.history)):
		return apierrors.NewResourceExpired("too old resource version: " + version)
	default:
		for _, e := range f.history[len(f.history)-int(missed):] {
			w.observeEvent(e)
		}
	}
	f.watches = append(f.watches, w)
	return nil
}

// observeEvent delivers the change of an event, if it is of the watch.
func (w *watcher) observeEvent(e watch.Event) {
	if o := e.Object.(object); (w.namespace == "" || w.namespace == o.GetNamespace()) && w.picked(o) {
		w.deliver(e.Type, o.DeepCopyObject().(object))
	}
}
