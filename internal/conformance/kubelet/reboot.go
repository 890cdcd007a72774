package kubelet

import (
	"time"

	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
	"k8s.io/kubernetes/pkg/kubelet"
	"k8s.io/kubernetes/pkg/kubelet/kuberuntime"
)

// reboot simulates a reboot of the node: all sandboxes become not ready, running containers exit with
// an unknown status, and the kubelet forgets its back-offs.
func (n *node) reboot() {
	p := n.api.get()
	if p == nil {
		return
	}
	n.probes.containers.lose()
	for i := range n.scenario.Containers {
		c := container(p, i)
		n.crashLoop.DeleteEntry(kuberuntime.GetBackoffKey(p, c))
		n.imagePulls.DeleteEntry(string(p.UID) + "_" + c.Image)
	}
	set(n.Kubelet, "reasonCache", kubelet.NewReasonCache())
	n.requestSync()
}

func (c *containers) lose() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, end := range c.ends {
		end.Stop()
	}
	c.Lock()
	defer c.Unlock()
	for _, s := range c.Sandboxes {
		s.State = runtimeapi.PodSandboxState_SANDBOX_NOTREADY
	}
	for _, one := range c.Containers {
		if one.State == runtimeapi.ContainerState_CONTAINER_RUNNING {
			one.State, one.FinishedAt = runtimeapi.ContainerState_CONTAINER_EXITED, time.Now().UnixNano()
			one.ExitCode, one.Reason = 255, "Unknown"
		}
	}
	close(c.down)
	c.down = make(chan struct{})
}
