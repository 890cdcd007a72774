package playground

import (
	"fmt"
	"slices"
	"strings"

	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
)

// plainPods returns the pods that belong to no Job. [sim.Cluster.Explain] leaves them out.
func plainPods(c *sim.Cluster) []*pod.Pod {
	return slices.DeleteFunc(c.Pods(""), func(p *pod.Pod) bool {
		owner := p.ControllerOf()
		return owner != nil && owner.Kind == job.Kind
	})
}

// explainPlainPods returns a paragraph for each of the plain pods.
func explainPlainPods(c *sim.Cluster) string {
	var paragraphs []string
	for _, p := range plainPods(c) {
		text := fmt.Sprintf("Pod %s has not finished after %s.", p.Name, legible.ShortDuration(c.Elapsed()))
		why := c.WaitOf(pod.Kind, p.Namespace, p.Name).Message
		if p.IsTerminal() {
			text, why = fmt.Sprintf("Pod %s %s.", p.Name, strings.ToLower(string(p.Status.Phase))), p.Status.Message
		}
		for _, status := range slices.Concat(p.Status.InitContainerStatuses, p.Status.ContainerStatuses) {
			text += "\n" + explainContainer(status)
		}
		paragraphs = append(paragraphs, strings.TrimSpace(text+"\n"+why))
	}
	return strings.Join(legible.Items(paragraphs, legible.MaxNames), "\n\n")
}

// explainContainer returns a sentence about the state of a container.
func explainContainer(status pod.ContainerStatus) string {
	state := "is running"
	if end := status.State.Terminated; end != nil {
		state = fmt.Sprintf("exited with code %d (%s)", end.ExitCode, end.Reason)
	} else if wait := status.State.Waiting; wait != nil {
		state = "is waiting (" + wait.Reason + ")"
	}
	if status.RestartCount > 0 {
		state += ", after " + legible.Count(int(status.RestartCount), "restart")
	}
	return "Container " + status.Name + " " + state + "."
}
