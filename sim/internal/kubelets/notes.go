package kubelets

import (
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/sim/internal/memsize"
	"github.com/jobsim/jobsim/sim/internal/reasonlog"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// podNotes holds a pod's container logs and the reasons for the kubelet's decisions about it. Most
// pods have one decision and no logs, and share an immutable podNotes with similar pods.
type podNotes struct {
	at      time.Duration
	reasons *[]jobsim.Reason
	// private, if not nil, holds one pod's own logs and reasons, and overrides the fields above.
	private *privateNotes
}

type privateNotes struct {
	logs []runLog
	why  []reasonlog.Explanation
}

// Why returns the explanations of the kubelet's decisions about a pod, oldest first. The caller
// must not modify them.
func (k *Kubelets) Why(r *store.Pod) []reasonlog.Explanation {
	n := k.notes.Get(r)
	switch {
	case n == nil:
		return nil
	case n.private != nil:
		return n.private.why
	}
	return []reasonlog.Explanation{{At: n.at, Reasons: *n.reasons}}
}

// NotesSize returns the estimated size in bytes of a pod's explanations and logs.
func (k *Kubelets) NotesSize(r *store.Pod, counter *memsize.Counter) int64 {
	n := k.notes.Get(r)
	if n == nil {
		return 0
	}
	bytes := counter.SharedReasons(n.reasons)
	if n.private != nil {
		bytes += reasonlog.Size(n.private.why) + memsize.Notes
		for i := range n.private.logs {
			bytes += memsize.Lines(n.private.logs[i].lines)
		}
	}
	return bytes
}

// privateNotes returns the pod's logs and decision reasons, unshared so that they may be modified.
func (k *Kubelets) privateNotes(r *store.Pod) *privateNotes {
	if n := k.notes.Get(r); n != nil && n.private != nil {
		return n.private
	}
	n := new(struct { // a single allocation
		podNotes
		own privateNotes
	})
	n.own.why, n.private = k.Why(r), &n.own
	k.notes.Set(r, &n.podNotes)
	return n.private
}

// explain records the reasons for a kubelet decision about a pod.
func (k *Kubelets) explain(r *store.Pod, reasons []jobsim.Reason) {
	now := k.opts.Loop.Elapsed()
	if k.notes.Get(r) == nil {
		k.notes.Set(r, k.opts.Pool.sharedNotes(now, reasons))
		return
	}
	n := k.privateNotes(r)
	n.why = reasonlog.Append(n.why, reasonlog.Explanation{At: now, Reasons: reasons})
}

// sharedNotes returns a podNotes for one decision. It reuses a recent equal value if there is one.
func (p *Pool) sharedNotes(at time.Duration, reasons []jobsim.Reason) *podNotes {
	recent := p.decisions[:]
	i := slices.IndexFunc(recent, func(n *podNotes) bool { return n != nil && slices.Equal(*n.reasons, reasons) })
	if i < 0 {
		i = len(recent) - 1
		recent[i] = &podNotes{at: at, reasons: new(reasons)}
	}
	found := recent[i]
	if found.at != at {
		found = &podNotes{at: at, reasons: found.reasons}
	}
	copy(recent[1:], recent[:i])
	recent[0] = found
	return found
}
