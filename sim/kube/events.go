package kube

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/sim"
)

// Events that clients write are in the stock tracker, as all that is not simulated. Those of the
// simulation are listed with them, found by their names, and watched.

var eventsResource = corev1.SchemeGroupVersion.WithResource("events")

// listOthers lists objects that are not simulated, and events. Only of these it picks what the
// selectors say: stock trackers leave that to the client, which has no regard to fields.
func (k *Cluster) listOthers(gvr schema.GroupVersionResource, gvk schema.GroupVersionKind, ns string, opts []metav1.ListOptions) (runtime.Object, error) {
	if gvr != eventsResource {
		return k.others.List(gvr, gvk, ns, opts...)
	}
	picked, err := selection(new(corev1.Event), opts)
	if err != nil {
		return nil, err
	}
	list := new(corev1.EventList)
	err = k.withEvents(ns, picked, func(present []corev1.Event, feed *eventFeed) error {
		list.Items, list.ResourceVersion = present, outerOf(feed.revision)
		return nil
	})
	return list, err
}

// withEvents calls f with the events that are picked, and the feed of later ones. No event is
// written meanwhile.
func (k *Cluster) withEvents(ns string, picked func(object) bool, f func([]corev1.Event, *eventFeed) error) error {
	return k.do(func(c *sim.Cluster) error {
		k.others.mu.Lock()
		defer k.others.mu.Unlock()
		if err := k.others.startFeed(c); err != nil {
			return err
		}
		written, err := k.others.List(eventsResource, corev1.SchemeGroupVersion.WithKind(sim.KindEvent), ns)
		if err != nil {
			return err
		}
		all := append(k.others.events.simulated(c, ns), written.(*corev1.EventList).Items...)
		return f(slices.DeleteFunc(all, func(e corev1.Event) bool { return !picked(&e) }), &k.others.events)
	})
}

// getOther is listOthers for one object.
func (k *Cluster) getOther(gvr schema.GroupVersionResource, ns, name string, opts []metav1.GetOptions) (runtime.Object, error) {
	found, err := k.others.Get(gvr, ns, name, opts...)
	if gvr != eventsResource || !apierrors.IsNotFound(err) {
		return found, err
	}
	named := func(o object) bool { return o.GetName() == name }
	notFound := err
	err = k.withEvents(ns, named, func(present []corev1.Event, _ *eventFeed) error {
		if len(present) == 0 {
			return notFound
		}
		found = &present[0]
		return nil
	})
	return found, err
}

// simulated are the events of the simulation in a namespace; empty: in all.
func (f *eventFeed) simulated(c *sim.Cluster, ns string) (all []corev1.Event) {
	for _, e := range c.Events(ns) {
		all = append(all, *f.toEvent(&e))
	}
	return all
}

func (f *eventFeed) toEvent(e *jobsim.Event) *corev1.Event {
	event := over(e, new(corev1.Event))
	event.TypeMeta = metav1.TypeMeta{} // as typed clients return it
	event.ResourceVersion = outerOf(f.changed[nameOf(&e.ObjectMeta)])
	return event
}
