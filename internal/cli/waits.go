package cli

import (
	"strings"

	"github.com/jobsim/jobsim/pod"
)

// podWaits says for what a pod waits, as far as it is known.
func podWaits(p *pod.Pod) string {
	if c := p.Status.Condition(pod.Scheduled); c != nil && c.Message != "" {
		return c.Message
	}
	for c := range p.Status.AllContainers() {
		if w := c.State.Waiting; w != nil && w.Reason != pod.ReasonPodInitializing {
			return strings.TrimSuffix("container "+c.Name+" waits: "+w.Reason+": "+w.Message, ": ")
		}
	}
	return string(p.Status.Phase)
}
