package kubelets

import (
	"time"

	"github.com/jobsim/jobsim/internal/util/random"
	"github.com/jobsim/jobsim/pod/kubelet"
)

// cadence returns the timing of the kubelet's periodic syncs and container polls (PLEG relists), or
// nil if the kubelet reacts immediately. All pods of a node have the same relist times.
func (w *podWorker) cadence() *kubelet.Cadence {
	o := w.opts()
	if !o.Cadence {
		return nil
	}
	p, id := w.pod.Get(), random.New(o.Seed).Name("kubelet cadence")
	offset := id.Name(p.Spec.NodeName).Source()
	jitter := id.Name(p.Namespace).Name(p.Name).Number(int64(o.Loop.Elapsed())).Source()
	return &kubelet.Cadence{Offset: time.Duration(offset.Uint64()%1000) * time.Millisecond, Jitter: uint16(jitter.Uint64()), Synced: w.syncTimes[1]}
}

func (w *podWorker) recordSyncTime() {
	if o := w.opts(); o.Cadence && !w.syncTimes[0].Equal(o.Loop.Now()) {
		w.syncTimes = [2]time.Time{o.Loop.Now(), w.syncTimes[0]}
	}
}

// detectionDelay returns how long the kubelet takes to notice the container's latest change. It
// sees the results of its own actions immediately.
func (c *container) detectionDelay() time.Duration {
	cadence, run := c.worker.cadence(), c.run()
	if cadence == nil || run.State != kubelet.Exited || run.Stopping || run.Replacing {
		return 0
	}
	now := c.loop().Now()
	return cadence.NextRelist(now).Sub(now)
}

// noticeStart reports whether the kubelet sees the result of a container start immediately. If not,
// the start has failed, and noticeStart schedules the PLEG relist that will detect the failure
// (upstream: SyncPod asks for a relist only if it has no error).
func (c *container) noticeStart() bool {
	cadence := c.worker.cadence()
	if cadence == nil || !c.run().StartFailed {
		return true
	}
	now := c.loop().Now()
	c.schedule(awaitingRelist, cadence.NextRelist(now.Add(1)).Sub(now))
	return false
}

// configRetry returns the delay before the kubelet tries again to create a container (upstream: pod
// workers' backOffPeriod).
func (w *podWorker) configRetry() time.Duration {
	const period = 10 * time.Second
	if cadence := w.cadence(); cadence != nil {
		return cadence.RetryAfter(w.opts().Loop.Now(), period)
	}
	return period
}
