package kubelet

import (
	"context"
	"os"
	"path/filepath"
	"reflect"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	podutil "k8s.io/kubernetes/pkg/api/v1/pod"
	"k8s.io/kubernetes/pkg/kubelet"
	kubecontainer "k8s.io/kubernetes/pkg/kubelet/container"
	"k8s.io/kubernetes/pkg/kubelet/kuberuntime"
	kubetypes "k8s.io/kubernetes/pkg/kubelet/types"

	"github.com/jobsim/jobsim/internal/conformance/wire"
	"github.com/jobsim/jobsim/pod"
)

// playReal runs the scenario with a real kubelet and returns the trace. o is the result of the same scenario in jobsim,
// and supplies the pod's binding and deletions. The run argument drives the kubelet, and is (*node).run or
// (*node).loop. playReal must be called in a synctest bubble.
func playReal(s *Scenario, o *ours, run func(n *node, until time.Duration)) (*Trace, error) {
	dir, err := temporary()
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	trace := newTrace()
	trace.status(start, &o.bound.Status)
	ctx := context.Background()
	api := newAPIServer(wire.Over[pod.Pod, corev1.Pod](o.bound), trace)
	machine := newMachine(s)
	n, err := newNode(ctx, machine, api, dir)
	if err != nil {
		return nil, err
	}
	for _, d := range s.deletions() {
		time.AfterFunc(d.at, func() {
			if by := o.deleting[d.at]; by != nil {
				n.api.delete(by)
			}
			n.requestSync()
		})
	}
	if s.Evict > 0 {
		time.AfterFunc(s.Evict, func() { n.evict() })
	}
	if s.Reboot > 0 {
		time.AfterFunc(s.Reboot, n.reboot)
	}
	if s.Restart > 0 {
		n.work(s.Restart)
	}
	if s.Restart > 0 && api.get() != nil {
		n.kill()
		if s.Elsewhere {
			machine.containers.lose()
			machine = newMachine(s)
			dir = filepath.Join(dir, "elsewhere")
		}
		if n, err = newNode(ctx, machine, api, dir); err != nil {
			return nil, err
		}
		n.probes.restarted()
	}
	run(n, s.Until)
	return trace, nil
}

// run drives the kubelet until the given time and then shuts it down. Like jobsim's kubelet, it syncs
// the pod exactly when something changes.
func (n *node) run(until time.Duration) {
	n.work(until)
	n.api.trace.end()
	time.Sleep(time.Minute) // a sync in progress may be waiting for containers to stop
	n.probes.end()
	time.Sleep(time.Minute) // let a probe in flight finish
	n.end()
}

// end stops the goroutines of an idle kubelet.
func (n *node) end() {
	close(n.probes.stop)
	cleanupPodUpdates(pointerIn(n.workers), n.uid)
}

// work syncs the pod whenever something changes or a back-off ends, and sends the resulting statuses to the API server.
// It returns at the given time, or once the pod is rejected or removed, and leaves the kubelet running.
func (n *node) work(until time.Duration) {
	ctx := context.Background()
	if n.rejects(ctx) {
		return
	}
	go n.forwardProbeResults()
	kind := kubetypes.SyncPodCreate
	n.requestSync()
	for {
		synctest.Wait()
		p := n.api.get()
		if p == nil {
			return
		}
		select {
		case <-n.wake:
			n.workers.UpdatePod(ctx, kubelet.UpdatePodOptions{UpdateType: kind, Pod: p})
			kind = kubetypes.SyncPodSync
			continue
		default:
		}
		syncBatch(pointerIn(n.statuses), ctx, false)
		p = n.api.get()
		if p == nil {
			return
		}
		left := until - time.Since(start)
		wait := min(n.next(p), left)
		if wait <= 0 {
			return
		}
		select {
		case <-n.synced:
		case <-n.wake:
			n.requestSync()
		case <-time.After(wait):
			if wait == left {
				return
			}
			n.requestSync()
		}
	}
}

// errorShown is how long a failed image pull or container start stays in the pod's status before the next sync reports
// the back-off. It equals the relist period of the kubelet's pod lifecycle event generator.
const errorShown = time.Second

// next returns the time until the kubelet's next timed sync, such as the end of a back-off or the pod's
// deadline.
func (n *node) next(p *corev1.Pod) time.Duration {
	now := time.Now()
	var moments []time.Time
	status, err := n.Get(p.UID)
	if err != nil {
		panic(err)
	}
	for i := range n.scenario.Containers {
		c := container(p, i)
		if last := status.FindContainerStatusByName(c.Name); n.awaitsRestart(p, i, last) {
			moments = append(moments, last.FinishedAt.Add(n.crashLoop.Get(kuberuntime.GetBackoffKey(p, c))))
		}
		tried := n.attempts.of(i)
		moments = append(moments, tried.startFailed.Add(errorShown), tried.createFailed.Add(backOffPeriod),
			tried.pullFailed.Add(errorShown), tried.pullFailed.Add(n.imagePulls.Get(string(p.UID)+"_"+c.Image)))
	}
	if seconds := p.Spec.ActiveDeadlineSeconds; seconds != nil && p.Status.StartTime != nil {
		moments = append(moments, p.Status.StartTime.Add(time.Duration(*seconds)*time.Second))
	}
	next := time.Duration(1<<63 - 1)
	for _, m := range moments {
		if m.After(now) {
			next = min(next, m.Sub(now))
		}
	}
	return next
}

// awaitsRestart reports whether container i has exited and will be restarted. last is its latest status, or nil.
func (n *node) awaitsRestart(p *corev1.Pod, i int, last *kubecontainer.Status) bool {
	return last != nil && last.State == kubecontainer.ContainerStateExited &&
		podutil.ContainerShouldRestart(*container(p, i), p.Spec, int32(last.ExitCode)) && !n.isDone(i, last)
}

// isDone reports whether container i is a non-sidecar init container that has finished for good. last is the
// container's latest status. In a scenario with a reboot, isDone returns false, because init containers may run again.
func (n *node) isDone(i int, last *kubecontainer.Status) bool {
	return i < len(n.scenario.Spec.InitContainers) && !n.scenario.Spec.Container(i).IsSidecar() && last.ExitCode == 0 && n.scenario.Reboot == 0
}

// container returns the pod's i-th container, counting init containers first.
func container(p *corev1.Pod, i int) *corev1.Container {
	if n := len(p.Spec.InitContainers); i >= n {
		return &p.Spec.Containers[i-n]
	}
	return &p.Spec.InitContainers[i]
}

// SyncPod calls the real kubelet's SyncPod and then publishes the pod's new status at once, instead of on the next
// sync. It does not publish if a kubelet that has just restarted changed no container, because each status update would
// trigger an extra probe of the unready containers.
func (n *node) SyncPod(ctx context.Context, kind kubetypes.SyncPodType, p, mirror *corev1.Pod, seen *kubecontainer.PodStatus) (bool, func(), error) {
	ended, _, err := n.Kubelet.SyncPod(ctx, kind, p, mirror, seen)
	time.AfterFunc(crashLoopReset+time.Nanosecond, func() { n.expireBackOffs(p) }) // the sync may have restarted a container
	if ended {
		return true, nil, err
	}
	now, statusErr := n.Get(p.UID)
	if statusErr != nil {
		return false, nil, statusErr
	}
	for i := range n.scenario.Containers {
		failed := n.attempts.of(i).startFailed
		if failed.Equal(time.Now()) && !n.crashLoop.IsInBackOffSince(kuberuntime.GetBackoffKey(p, container(p, i)), failed) {
			n.requestSync() // no back-off applies, so restart the container immediately
		}
	}
	justRestarted := time.Since(n.probes.began) < time.Microsecond
	changedNothing := err == nil && reflect.DeepEqual(seen.ContainerStatuses, now.ContainerStatuses)
	if !justRestarted || !changedNothing {
		n.statuses.SetPodStatus(discard, p, generateAPIPodStatus(n.Kubelet, ctx, p, now, false))
	}
	return false, nil, err
}

// expireBackOffs drops old crash-loop back-offs, as the kubelet's housekeeping does every two seconds (upstream:
// HandlePodCleanups). It requests a sync if that ends a container's wait.
func (n *node) expireBackOffs(p *corev1.Pod) {
	before := n.countBackOffs(p)
	n.crashLoop.GC()
	if n.countBackOffs(p) < before {
		n.requestSync()
	}
}

// countBackOffs returns how many of the pod's containers have exited and are in a crash-loop back-off.
func (n *node) countBackOffs(p *corev1.Pod) (count int) {
	status, err := n.Get(p.UID)
	if err != nil { // the scenario has killed this kubelet
		return 0
	}
	for i := range n.scenario.Containers {
		c := container(p, i)
		last := status.FindContainerStatusByName(c.Name)
		if n.awaitsRestart(p, i, last) && n.crashLoop.IsInBackOffSince(kuberuntime.GetBackoffKey(p, c), last.FinishedAt) {
			count++
		}
	}
	return count
}

// evict evicts the pod as the eviction manager does when the node is out of memory (upstream: evictPod).
func (n *node) evict() {
	const message = "The node was low on resource: memory. "
	p := n.api.get()
	if p == nil || p.Status.Phase == corev1.PodSucceeded || p.Status.Phase == corev1.PodFailed {
		return
	}
	n.events.Event(p, corev1.EventTypeWarning, "Evicted", message)
	kill := killPodNow(context.Background(), n.workers, n.events)
	_ = kill(p, true, new(int64(1)), func(status *corev1.PodStatus) {
		status.Phase, status.Reason, status.Message = corev1.PodFailed, "Evicted", message
		podutil.UpdatePodCondition(status, &corev1.PodCondition{
			Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue, ObservedGeneration: p.Generation,
			Reason: corev1.PodReasonTerminationByKubelet, Message: message,
		})
	})
}

// workQueue replaces the queue in which a kubelet pod worker schedules its next sync. It ignores the requested delay,
// because the test decides when to sync.
type workQueue struct{ synced chan struct{} }

// GetWork is unused, because only the kubelet's own sync loop calls it.
func (workQueue) GetWork() []types.UID { return nil }

// Enqueue is called after each sync of a pod.
func (q workQueue) Enqueue(types.UID, time.Duration) { signal(q.synced) }

func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
