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

// errGone is what a kubelet gets from its container runtime that is not there any more.
var errGone = errors.New("the kubelet has ended")

// leave ends the kubelet, whatever it is doing.
func (n *node) leave() {
	close(n.events.gone)
	n.probes.end()
	n.end()
	n.probes.containers.release()
}

// restarted has the probes begin as those of a kubelet that has just started.
func (p *probes) restarted() {
	p.began = time.Now()
	*p.start = p.began
}

// connection is that of one kubelet to the container runtime. One that has ended stops nothing any more: it may have been
// carrying out a preStop hook, or waiting for containers to end.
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

// release lets go of a kubelet that has ended: a container that it was stopping is not killed, but
// has got its SIGTERM (containerd: StopContainer).
func (c *containers) release() {
	c.mu.Lock()
	defer c.mu.Unlock()
	close(c.released)
	c.released = make(chan struct{})
}

// AddPod begins the probes of a pod. Those of a kubelet that has just started wait for a random time first; here
// they begin at once, since the manager has started long ago until all of them have.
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

// probedStatuses is where probes look at the pod before anything else.
type probedStatuses struct {
	status.Manager
	probes *probes
}

// GetPodStatus waits until all probes that begin at this moment are here.
func (s *probedStatuses) GetPodStatus(uid types.UID) (corev1.PodStatus, bool) {
	if p := s.probes; !p.start.Equal(p.began) {
		time.Sleep(time.Nanosecond)
		*p.start = p.began
	}
	return s.Manager.GetPodStatus(uid)
}

// longRun is how long a kubelet has run whose probes begin at once.
const longRun = 24 * time.Hour

// startOf is when a probe manager has started.
func startOf(m prober.Manager) *time.Time {
	return (*time.Time)(reflect.ValueOf(m).Elem().FieldByName("start").Addr().UnsafePointer())
}
