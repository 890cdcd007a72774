package kubelets

import (
	"math"
	"slices"
	"time"

	"github.com/jobsim/jobsim/pod/kubelet"
	"github.com/jobsim/jobsim/sim/internal/nodes"
)

const (
	// DefaultShutdownGrace is the grace period of a shutdown that sets none.
	DefaultShutdownGrace = 30 * time.Second
	// powerOffDelay is the assumed time from the end of a node's shutdown grace period until
	// power-off. It lets the kubelet report the last containers that it killed.
	powerOffDelay = 5 * time.Second
)

// ShutDown stops the node's pods within the grace period, and then powers the node off and calls
// onOff. The caller sets n.NotReady first, and clears it to cancel the power-off.
func (k *Kubelets) ShutDown(n *nodes.Node, grace time.Duration, onOff func()) {
	for _, w := range slices.Collect(k.workersOn(n)) {
		if w.host != nil { // otherwise admission rejects the pod
			w.shutDown(grace)
		}
	}
	s := k.stateOf(n)
	s.shutdowns++
	number := s.shutdowns
	k.opts.Loop.AfterFunc(min(grace, math.MaxInt64-powerOffDelay)+powerOffDelay, func() {
		if n.NotReady && k.nodes[n] == s && s.shutdowns == number {
			k.PowerOff(n)
			s.killOrphans()
			onOff()
			k.clearPressure(n)
		}
	})
}

// shutDown stops the pod for a node shutdown (upstream: podManager.killPods).
func (w *podWorker) shutDown(grace time.Duration) {
	w.terminate(kubelet.Eviction{
		Cause: kubelet.NodeShutdown, GraceSeconds: int64(grace / time.Second),
		Message: "Pod was terminated in response to imminent node shutdown.",
	})
}
