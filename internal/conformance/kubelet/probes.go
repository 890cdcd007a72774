package kubelet

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/cri-client/pkg"
	kubecontainer "k8s.io/kubernetes/pkg/kubelet/container"
	"k8s.io/kubernetes/pkg/kubelet/prober"
	"k8s.io/kubernetes/pkg/kubelet/prober/results"
	"k8s.io/utils/exec"

	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/workload"
)

// probes are the probes of the pod: what they find is for the scenario to say, and what has
// changed is handed on as the kubelet's loop does.
type probes struct {
	prober.Manager
	containers           *containers
	live, ready, started results.Manager
	stop                 chan struct{}
	ended                atomic.Bool // set by end
	// began is when the kubelet has started, as far as probes are concerned, and start is what the Manager has of it.
	began time.Time
	start *time.Time
}

// end stops the probe workers for good. CleanupPods alone does not: a pod sync that is under way
// calls AddPod afterwards, and the worker that it starts would outlive the synctest bubble.
func (p *probes) end() {
	p.ended.Store(true)
	p.CleanupPods(nil)
}

// add starts the probe workers of a pod, unless end has been called.
func (p *probes) add(ctx context.Context, pod *corev1.Pod) {
	if p.ended.Load() {
		return
	}
	p.Manager.AddPod(ctx, pod)
	if p.ended.Load() { // end ran concurrently and may have missed the new workers
		p.CleanupPods(nil)
	}
}

// probeOutput is what a probe says that fails.
const probeOutput = "unwell"

// probe is a probe that runs a command: the kind of the probe.
func probe(kind string, more pod.Probe) *pod.Probe {
	more.Exec = &pod.ExecAction{Command: []string{kind}}
	return &more
}

// errEnded is what comes of a probe of a container that has ended.
var errEnded = errors.New("the container is not running")

// RunInContainer makes a probe. One of a container that has ended, which the kubelet may not have seen while it
// stops others, comes to nothing.
func (p *probes) RunInContainer(_ context.Context, id kubecontainer.ContainerID, command []string, timeout time.Duration) ([]byte, error) {
	if !p.containers.isRunning(id.ID) {
		return nil, errEnded
	}
	health := p.containers.scenario.Containers[p.containers.scenario.index(p.containers.name(id.ID))].Health
	if !health.Answers(time.Since(p.containers.startedAt(id.ID)), command[0] == "readiness") {
		return []byte(probeOutput), exec.CodeExitError{Err: fmt.Errorf("exit"), Code: 1}
	}
	if health.Takes >= timeout {
		time.Sleep(timeout)
		return nil, fmt.Errorf("%w: %q timed out after %s", cri.ErrCommandTimedOut, strings.Join(command, " "), timeout)
	}
	time.Sleep(health.Takes)
	return nil, nil
}

// follow does what the kubelet's loop does when a probe has changed something (upstream:
// syncLoopIteration), until the channel is closed.
func (n *node) follow() {
	for {
		select {
		case u := <-n.probes.live.Updates():
			if u.Result == results.Failure {
				n.changed(u)
			}
		case u := <-n.probes.ready.Updates():
			n.statuses.SetContainerReadiness(discard, u.PodUID, u.ContainerID, u.Result == results.Success)
			n.changed(u)
		case u := <-n.probes.started.Updates():
			n.statuses.SetContainerStartup(discard, u.PodUID, u.ContainerID, u.Result == results.Success)
			n.changed(u)
		case <-n.probes.stop:
			return
		}
	}
}

// changed has the kubelet look at the pod, unless the container has ended. Where it is not
// restarted, each look makes another probe worker, which reports a result and ends, so that
// a real kubelet looks again and again.
func (n *node) changed(u results.Update) {
	if n.probes.containers.isRunning(u.ContainerID.ID) {
		n.look()
	}
}

// health is what probes of a container find.
func (c *Container) health() *workload.Health {
	if c.Health == (workload.Health{}) {
		return nil
	}
	health := c.Health
	health.Output = probeOutput
	return &health
}
