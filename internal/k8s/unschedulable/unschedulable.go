// Package unschedulable keeps the pods that no node takes, and says which of them the scheduler
// tries again after a change (upstream: the scheduling queue's unschedulableEntities, and the
// plugins' EventsToRegister).
package unschedulable

import (
	"cmp"
	"slices"
)

// Reasons are those for which nodes do not take a pod. They are combined with |.
type Reasons uint16

// These are the reasons, in the order in which the scheduler checks them on each node.
const (
	// Cordoned is a node that is to take no new pods.
	Cordoned Reasons = 1 << iota
	// Tainted is a node with a taint that the pod does not tolerate.
	Tainted
	// Unselected is a node that is none of those that the pod asks for.
	Unselected
	// Full is a node that has as many pods as it may have, or too little left of a resource.
	Full
	// Affinity is a node that does not satisfy the pod's required pod affinity.
	Affinity
	// AntiAffinity is a node that does not satisfy the pod's required pod anti-affinity.
	AntiAffinity
	// ExistingAntiAffinity is a node from which another pod's anti-affinity excludes the pod.
	ExistingAntiAffinity
	// NoClaim applies to all nodes: a PersistentVolumeClaim of the pod does not exist.
	NoClaim
	// Woken is no reason of a node: the pod is about to be tried again, in its turn among those that wait for room.
	Woken
)

// InterPod combines the reasons that come from pod affinity and anti-affinity.
const InterPod = Affinity | AntiAffinity | ExistingAntiAffinity

// Refusal is what the scheduler says of a pod that no node takes.
type Refusal struct {
	// Reasons are those of all nodes; 0: there was no node.
	Reasons Reasons
	// Of is what the pod asks for, and Words are the scheduler's. Pods with the same of both are
	// alike: what becomes of one would become of the others. Retry alone needs them.
	Of, Words string
	// Priority is that of the pod.
	Priority int32
}

// Pods are those that wait: the most important first, and else in the order in which they were refused.
// The zero value has none.
type Pods[P comparable] struct {
	waiting []waiting[P]
	// outdated is true if a node changed after some pods were refused, so that their
	// FailedScheduling messages would now differ.
	outdated bool
	// mixed is true if a pod that is not waiting for capacity may be queued after a pod that is.
	mixed   bool
	refused map[Refusal]*refused
	taken   int // incremented by each Retry and by each change that could alter a retry's result
}

type waiting[P comparable] struct {
	pod P
	*refused
}

// refused counts the waiting pods that share a Refusal.
type refused struct {
	Refusal
	pods int
	// repeated is the value of Pods.taken when a retry last resulted in this Refusal.
	repeated int
}

// Add lets a pod wait that was refused.
func (w *Pods[P]) Add(pod P, r Refusal) {
	i := len(w.waiting)
	for i > 0 && w.waiting[i-1].Priority < r.Priority {
		i--
	}
	w.waiting = slices.Insert(w.waiting, i, waiting[P]{pod, w.note(r)})
}

func (w *Pods[P]) note(r Refusal) *refused {
	alike := w.refused[r]
	if alike == nil {
		if w.refused == nil {
			w.refused = map[Refusal]*refused{}
		}
		alike = &refused{Refusal: r, repeated: -1}
		w.refused[r] = alike
	}
	alike.pods++
	w.mixed = w.mixed || r.Reasons&Full == 0
	return alike
}

// forget removes one pod from the count of a Refusal, because the pod stopped waiting or was
// refused for another reason.
func (w *Pods[P]) forget(alike *refused) {
	if alike.pods--; alike.pods == 0 {
		delete(w.refused, alike.Refusal)
	}
}

// Remove takes a pod out, and reports whether it waited.
func (w *Pods[P]) Remove(pod P) bool {
	i := slices.IndexFunc(w.waiting, func(one waiting[P]) bool { return one.pod == pod })
	if i < 0 {
		return false
	}
	w.take(i)
	return true
}

// Has reports whether some pod waits for one of the reasons.
func (w *Pods[P]) Has(reasons Reasons) bool {
	for r := range w.refused {
		if r.Reasons&reasons != 0 {
			return true
		}
	}
	return false
}

// Moved notes, while Retry tries a pod that it has changed what the others find.
func (w *Pods[P]) Moved() { w.taken++ }

// Outdate notes that a node refuses pods for another reason than before. That alone has no
// pod tried again.
func (w *Pods[P]) Outdate() { w.outdated = len(w.waiting) > 0 }

// Again takes out the pods that a change concerns, by the reasons for which each was refused.
func (w *Pods[P]) Again(concerns func(P, Reasons) bool) []P {
	var again []P
	w.waiting = slices.DeleteFunc(w.waiting, func(one waiting[P]) bool {
		if !concerns(one.pod, one.Reasons) {
			return false
		}
		w.forget(one.refused)
		again = append(again, one.pod)
		return true
	})
	return again
}

// Wake marks the pods that a change concerns as Woken, and reports whether there are any.
func (w *Pods[P]) Wake(concerns func(P, Reasons) bool) (some bool) {
	for i, one := range w.waiting {
		if r := one.Refusal; concerns(one.pod, r.Reasons) {
			r.Reasons |= Full | Woken
			w.forget(one.refused)
			w.waiting[i].refused, w.mixed, some = w.note(r), true, true
		}
	}
	return some
}

// Room takes out the pods that are to be tried since there is room for one more on a node. A
// scheduler tries all that were refused for want of room. Of those that it would refuse in the
// same words as before only the first that can have the room is given; that is so where pods take
// nothing of a node but a place.
func (w *Pods[P]) Room(takes func(P) bool) []P {
	if w.outdated {
		w.outdated = false
		return w.Again(func(_ P, reasons Reasons) bool { return reasons&Full != 0 })
	}
	w.moveBack()
	for i, one := range w.waiting {
		if one.Reasons&Full != 0 && takes(one.pod) {
			w.take(i)
			return []P{one.pod}
		}
	}
	return nil
}

// Retry tries the pods that were refused for want of room, in their order, wherever there may be
// some now. The function returns how it refuses the pod again; or that it does not, and then the pod
// waits no longer, and there may be less room. Of pods that are alike, and would be refused as
// before, only the first is tried.
func (w *Pods[P]) Retry(try func(P, Refusal) (again Refusal, refused bool)) {
	w.taken++
	w.moveBack()
	tried, kept := 0, 0
	for ; tried < len(w.waiting); tried++ {
		one := w.waiting[tried]
		if one.repeated == w.taken && len(w.refused) == 1 {
			break // every remaining pod would be refused too
		}
		if one.Reasons&Full != 0 && one.repeated != w.taken {
			before := w.taken
			again, isRefused := try(one.pod, one.Refusal)
			w.forget(one.refused)
			if !isRefused {
				w.taken++
				continue
			}
			one.refused = w.note(again)
			if w.taken == before {
				one.repeated = before
			}
		}
		w.waiting[kept] = one
		kept++
	}
	gone := tried - kept
	copy(w.waiting[gone:tried], w.waiting[:kept]) // shift the kept pods, since the untried tail is usually longer
	clear(w.waiting[:gone])
	w.waiting = w.waiting[gone:]
}

// moveBack moves the pods that wait for capacity after the other pods of the same priority, because
// they are being refused again (upstream: AddUnschedulableIfNotPresent sets the Timestamp).
func (w *Pods[P]) moveBack() {
	if !w.mixed {
		return
	}
	w.mixed = false
	slices.SortStableFunc(w.waiting, func(a, b waiting[P]) int {
		return cmp.Or(cmp.Compare(b.Priority, a.Priority), cmp.Compare(a.Reasons&Full, b.Reasons&Full))
	})
}

// take removes the i-th waiting pod. Removing the first pod, the common case, takes constant time.
func (w *Pods[P]) take(i int) {
	w.forget(w.waiting[i].refused)
	if i > 0 {
		w.waiting = slices.Delete(w.waiting, i, i+1)
		return
	}
	w.waiting[0] = waiting[P]{}
	w.waiting = w.waiting[1:]
}
