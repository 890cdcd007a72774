package kubelet

import (
	"context"
	"errors"
	"reflect"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/kubernetes/pkg/kubelet/prober"
	"k8s.io/kubernetes/pkg/kubelet/status"
)

// errGone is the error that the container runtime returns to a kubelet that has been shut down.
var errGone = errors.New("the kubelet has ended")

// kill shuts the kubelet down immediately, even in the middle of a sync.
func (n *node) kill() {
	close(n.events.gone)
	n.probes.end()
	n.end()
	n.probes.containers.abortStops()
}

// restarted makes the probe manager behave as if the kubelet had just started.
func (p *probes) restarted() {
	p.began = time.Now()
	*p.start = p.began
}

// connection is one kubelet's connection to the container runtime. It rejects stop requests once that kubelet is shut
// down, because the kubelet's goroutines may still send them after a preStop hook or a wait for containers ends.
type connection struct {
	*containers
	events *recorder
}

func (c connection) StopContainer(ctx context.Context, id string, timeout int64) error {
	if c.events.isGone() {
		return errGone
	}
	return c.containers.StopContainer(ctx, id, timeout)
}

func (c connection) StopPodSandbox(ctx context.Context, id string) error {
	if c.events.isGone() {
		return errGone
	}
	return c.containers.StopPodSandbox(ctx, id)
}

// abortStops makes the pending StopContainer calls return. It is called when the kubelet is shut down. As in
// containerd, the containers get no SIGKILL. They have already received SIGTERM, and exit in their own time.
func (c *containers) abortStops() {
	c.mu.Lock()
	defer c.mu.Unlock()
	close(c.released)
	c.released = make(chan struct{})
}

// AddPod starts the pod's probe workers. A newly started kubelet delays its probes by a random time. To
// avoid that delay, AddPod backdates the manager's start time until all workers have started.
func (p *probes) AddPod(ctx context.Context, pod *corev1.Pod) {
	if time.Since(p.began) > longRun/2 {
		p.add(ctx, pod)
		return
	}
	*p.start = p.began.Add(-longRun)
	p.add(ctx, pod)
	time.Sleep(2 * time.Nanosecond)
	*p.start = p.began
}

// probedStatuses wraps the kubelet's status manager. Its GetPodStatus, the first call that each probe makes, restores
// the probe manager's start time. The test backdates that time so that probes start without a random delay.
type probedStatuses struct {
	status.Manager
	probes *probes
}

// GetPodStatus returns the pod's status from the real status manager. If AddPod has backdated the probe manager's start
// time, it first sleeps for a nanosecond, so that all new probe workers get past their random start delay, and then
// restores the start time.
func (s *probedStatuses) GetPodStatus(uid types.UID) (corev1.PodStatus, bool) {
	if p := s.probes; !p.start.Equal(p.began) {
		time.Sleep(time.Nanosecond)
		*p.start = p.began
	}
	return s.Manager.GetPodStatus(uid)
}

// longRun is a kubelet uptime long enough for probes to start without a random delay.
const longRun = 24 * time.Hour

// startOf returns a pointer to the probe manager's unexported start time.
func startOf(m prober.Manager) *time.Time {
	return (*time.Time)(reflect.ValueOf(m).Elem().FieldByName("start").Addr().UnsafePointer())
}
