package sim

import (
	"math"

	"github.com/jobsim/jobsim/pod/kubelet"
)

// RestartKubelet restarts the kubelet on the named node. Running containers are not restarted, but
// the kubelet loses its in-memory state, including back-offs and resource pressure.
//
// Containers in CrashLoopBackOff restart immediately, and failed image pulls are retried
// immediately. Probe counters are reset. A terminating pod gets its full grace period again, and a
// pod that the kubelet was evicting keeps running.
//
// The kubelet also admits its pods again. If a pod no longer fits the node's labels, taints or
// capacity, the kubelet stops the pod and marks it Failed.
func (c *Cluster) RestartKubelet(name string) error {
	return c.setNode(name, func(n *node) { c.kubelets.restart(c, n) })
}

// RebootNode reboots the named node. The node is back before the control plane notices. Its
// containers terminate with exit code 255 and reason Unknown, as containerd reports after a reboot,
// and their restart policies decide what happens next. A pod that restarts runs its init containers
// again.
//
// Nothing restarts in a pod whose pod-level restartPolicy is Never. If a container in such a pod
// has its own policy that calls for a restart, the pod stays Running forever.
func (c *Cluster) RebootNode(name string) error {
	return c.setNode(name, func(n *node) {
		for w := range c.kubelets.on(c, n) {
			for i := range w.containers {
				w.containers[i].lose(c)
				w.runs[i].Former = true
			}
			w.rebooted = true
		}
		c.kubelets.restart(c, n)
	})
}

// on are the workers of the pods on a node.
func (k *kubelets) on(c *Cluster, n *node) func(yield func(*podWorker) bool) {
	return func(yield func(*podWorker) bool) {
		for r := range c.podsOn(n) {
			if w := r.derived.worker; w != nil && !yield(w) {
				return
			}
		}
	}
}

// restart forgets what a kubelet has only in its memory, and looks at every pod, the oldest first: which of
// them it runs is decided anew.
func (k *kubelets) restart(c *Cluster, n *node) {
	for w := range k.on(c, n) {
		w.eviction, w.restarts = nil, w.restarts+1
		w.admitted = false
		w.leave()
		c.recorder.forget(w.pod.eventsOf(), ComponentKubelet)
		for i := range w.runs {
			w.runs[i].Restart()
			w.containers[i].survive(c)
		}
		w.restartProbers(c)
		k.resync(c, w)
	}
	c.relieve(n)
}

// survive is what a container does whose kubelet has gone. If it is being stopped, nothing follows when its preStop
// hook or its grace period is over, and if it could not be created, the next kubelet tries that at once.
func (k *container) survive(c *Cluster) {
	if k.doing == retrying {
		k.later(c, retrying, 0)
	}
	if k.run().State != kubelet.Running {
		return
	}
	k.killToken++
	if k.ends != 0 && k.ends != math.MaxInt64 {
		k.grace = 0
		k.last = ending{k.term.ExitCode, k.term.Log}
		c.after(k.ends-c.now, k, k.killToken|killBit)
	}
}

// What containerd says of a container of which it does not know how it ended (containerd:
// unknownExitCode, unknownExitReason).
const (
	exitUnknown   = 255
	reasonUnknown = "Unknown"
)

// lose ends what the container does, because its machine has gone down.
func (k *container) lose(c *Cluster) {
	if k.run().State != kubelet.Starting && k.run().State != kubelet.Running {
		return
	}
	k.drop(c)
	k.interrupt(c)
	k.exit(c, exitUnknown, reasonUnknown, "")
}
