package sim

import (
	"time"

	"github.com/jobsim/jobsim/internal/random"
	"github.com/jobsim/jobsim/pod/kubelet"
)

// cadence is the timing of the pod's kubelet at this moment; nil: it is an ideal one. The relists
// are the same for all pods of a node.
func (w *podWorker) cadence(c *Cluster) *kubelet.Cadence {
	if !c.cfg.KubeletCadence {
		return nil
	}
	p, id := w.pod.get(), random.New(c.cfg.Seed).Name("kubelet cadence")
	offset := id.Name(p.Spec.NodeName).Source()
	jitter := id.Name(p.Namespace).Name(p.Name).Number(int64(c.now)).Source()
	return &kubelet.Cadence{Offset: time.Duration(offset.Uint64()%1000) * time.Millisecond, Jitter: uint16(jitter.Uint64()), Synced: w.looked[1]}
}

// noteLook is called when the kubelet looks at the pod.
func (w *podWorker) noteLook(c *Cluster) {
	if c.cfg.KubeletCadence && !w.looked[0].Equal(c.Now()) {
		w.looked = [2]time.Time{c.Now(), w.looked[0]}
	}
}

// untilSeen is how long it takes the kubelet to see what has just become of the container. It
// knows at once what comes of its own orders.
func (k *container) untilSeen(c *Cluster) time.Duration {
	cadence, run := k.worker.cadence(c), k.run()
	if cadence == nil || run.State != kubelet.Exited || run.Stopping || run.Replacing {
		return 0
	}
	return cadence.NextRelist(c.Now()).Sub(c.Now())
}

// isStartSeen reports whether the kubelet sees at once what has come of a start. One that has failed it sees at the
// relist after that (upstream: SyncPod asks for a relist only where it has no error).
func (k *container) isStartSeen(c *Cluster) bool {
	cadence := k.worker.cadence(c)
	if cadence == nil || !k.run().StartFailed {
		return true
	}
	k.later(c, unnoticed, cadence.NextRelist(c.Now().Add(1)).Sub(c.Now()))
	return false
}

// configRetry is how long the kubelet waits before it tries again to create a
// container that could not be created (upstream: pod workers' backOffPeriod).
func (w *podWorker) configRetry(c *Cluster) time.Duration {
	const period = 10 * time.Second
	if cadence := w.cadence(c); cadence != nil {
		return cadence.RetryAfter(c.Now(), period)
	}
	return period
}
