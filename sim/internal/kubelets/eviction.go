package kubelets

import (
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/pod/kubelet"
	"github.com/jobsim/jobsim/sim/internal/apiserver"
	"github.com/jobsim/jobsim/sim/internal/nodes"
	"github.com/jobsim/jobsim/sim/internal/priority"
	"github.com/jobsim/jobsim/sim/internal/store"
)

const (
	// evictionTimeout is how long an eviction may take before the kubelet warns about it (upstream:
	// killPodNow). An eviction can take longer if the containers were already stopping.
	evictionTimeout = 10 * time.Second
	// pressureTransition is how long a node stays under pressure after it last ran out of a
	// resource (KubeletConfiguration: evictionPressureTransitionPeriod).
	pressureTransition = 5 * time.Minute
)

// Evict puts the pod's node under pressure and evicts the pod, unless the pod is critical or being
// deleted. It does nothing for a terminated pod, and fails if the pod is not on a connected node.
func (k *Kubelets) Evict(r *store.Pod, kind nodes.PressureKind) error {
	w, n := k.workers.Get(r), k.opts.Nodes.NodeOf(r)
	switch {
	case w == nil && r.Get().IsTerminal():
		return nil
	case w == nil || n == nil || n.Lost:
		return apiserver.BadRequest("pod " + r.Get().Name + " is on no node that could evict it")
	case w.view.of(r).IsTerminal(): // the kubelet has not stored that status yet
		return nil
	case !priority.IsCritical(r.Get()):
		w.evict("The node was low on resource: " + kind.Resource() + ". ")
	}
	until := k.opts.Loop.Elapsed() + pressureTransition
	k.setPressure(n, kind, until)
	k.opts.Loop.AfterFunc(pressureTransition, func() {
		if n.Pressure[kind] == until { // the node has not run out again
			k.setPressure(n, kind, 0)
		}
	})
	return nil
}

func (w *podWorker) evict(message string) {
	k, r := w.kubelets, w.pod
	k.opts.Events.Record(r, jobsim.EventNote{Type: jobsim.EventWarning, Reason: "Evicted", Message: message})
	if w.view.of(r).DeletionTimestamp == nil && w.eviction == nil {
		w.eviction = &kubelet.Eviction{Message: message}
		w.sync()
	}
	restarts := w.restarts
	k.opts.Loop.AfterFunc(evictionTimeout, func() {
		if w := k.workers.Get(r); w != nil && !w.view.offline && w.restarts == restarts {
			k.opts.Events.Record(r, jobsim.EventNote{
				Type: jobsim.EventWarning, Reason: "ExceededGracePeriod", Message: "Container runtime did not kill the pod within specified grace period.",
			})
		}
	})
}

// clearPressure ends all pressure on a node. A kubelet keeps that state only in memory (upstream:
// nodeConditionsLastObservedAt).
func (k *Kubelets) clearPressure(n *nodes.Node) {
	for kind, until := range n.Pressure {
		if until > 0 {
			k.setPressure(n, nodes.PressureKind(kind), 0)
		}
	}
}

func (k *Kubelets) setPressure(n *nodes.Node, kind nodes.PressureKind, until time.Duration) {
	before := *n
	if n.Pressure[kind] = until; !n.Lost {
		n.Reported = n.Pressure
	}
	k.opts.OnPressure(&before, n)
}
