package kubectl

import (
	"cmp"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/pod"
)

// describePod returns the output of "kubectl describe" for a Pod (kubectl: PodDescriber).
func describePod(object jobsim.Object, o DescribeOptions) string {
	p := object.(*pod.Pod)
	w := newDescribeWriter(&p.ObjectMeta)
	w.some(0, "Priority Class Name:\t%s", p.Spec.PriorityClassName)
	w.some(0, "Service Account:\t%s", extraOf(&p.Spec).ServiceAccountName)
	w.podNode(p)
	w.labels("", "Labels", p.Labels)
	w.annotations("", p.Annotations)
	w.podStatus(p, o)
	w.podIPs(p)
	w.controlledBy(&p.ObjectMeta)
	if len(p.Spec.InitContainers) > 0 {
		w.containers("", "Init Containers", p.Spec.InitContainers, p.Status.InitContainerStatuses, podField(p))
	}
	w.containers("", "Containers", p.Spec.Containers, p.Status.ContainerStatuses, podField(p))
	w.podConditions(p)
	w.volumes("", extraOf(&p.Spec).Volumes)
	w.line(0, "QoS Class:\t%s", cmp.Or(p.Status.QOSClass, p.Spec.QOSClass()))
	w.labels("", "Node-Selectors", p.Spec.NodeSelector)
	w.tolerations("", p.Spec.Tolerations)
	w.events(o)
	return w.String()
}

func (w *describeWriter) podNode(p *pod.Pod) {
	node := "<none>"
	if p.Spec.NodeName != "" {
		node = p.Spec.NodeName + "/" + p.Status.HostIP
	}
	w.line(0, "Node:\t%s", node)
	if p.Status.StartTime != nil {
		w.line(0, "Start Time:\t%s", stamp(*p.Status.StartTime))
	}
}

// podStatus writes the pod's status, reason and message. For a terminating pod it writes the time
// since deletionTimestamp. That timestamp is in the future during the grace period, and kubectl
// then prints <invalid>.
func (w *describeWriter) podStatus(p *pod.Pod, o DescribeOptions) {
	if p.IsTerminating() {
		w.line(0, "Status:\tTerminating (lasts %s)", since(o.Now, *p.DeletionTimestamp))
		given(w, "Termination Grace Period:\t%ds", p.DeletionGracePeriodSeconds)
	} else {
		w.line(0, "Status:\t%s", p.Status.Phase)
	}
	w.some(0, "Reason:\t%s", p.Status.Reason)
	w.some(0, "Message:\t%s", p.Status.Message)
}

func (w *describeWriter) podIPs(p *pod.Pod) {
	w.line(0, "IP:\t%s", p.Status.PodIP)
	if p.Status.PodIP == "" {
		w.line(0, "IPs:\t<none>")
		return
	}
	w.line(0, "IPs:")
	w.line(1, "IP:\t%s", p.Status.PodIP)
}

func (w *describeWriter) podConditions(p *pod.Pod) {
	if len(p.Status.Conditions) == 0 {
		return
	}
	w.line(0, "Conditions:")
	w.line(1, "Type\tStatus")
	for _, c := range p.Status.Conditions {
		w.line(1, "%s \t%s ", c.Type, c.Status)
	}
}

// containers writes a section that describes containers. fieldOf resolves the fieldRef of an
// environment variable. For a pod template, the section is indented one more level and has no
// statuses or field values.
func (w *describeWriter) containers(indent, title string, containers []pod.Container, statuses []pod.ContainerStatus, fieldOf func(string) string) {
	if len(containers) == 0 {
		w.line(0, "%s%s: <none>", indent, title)
		return
	}
	w.line(0, "%s%s:", indent, title)
	for i := range containers {
		w.container(indent, &containers[i], containerStatus(statuses, containers[i].Name), fieldOf)
	}
}

// containerStatus returns the last status with the given container name, or nil if there is none.
func containerStatus(statuses []pod.ContainerStatus, name string) *pod.ContainerStatus {
	for i := len(statuses) - 1; i >= 0; i-- {
		if statuses[i].Name == name {
			return &statuses[i]
		}
	}
	return nil
}

func (w *describeWriter) container(indent string, c *pod.Container, s *pod.ContainerStatus, fieldOf func(string) string) {
	if indent != "" {
		indent = " "
	}
	w.line(1, "%s%s:", indent, c.Name)
	if s != nil {
		w.line(2, "Container ID:\t%s", s.ContainerID)
	}
	w.line(2, "Image:\t%s", c.Image)
	if s != nil {
		w.line(2, "Image ID:\t%s", s.ImageID)
	}
	extra := field.ValueOr(c.Extra, pod.ExtraContainer{})
	w.ports("Port", extra.Ports, func(p pod.ContainerPort) int32 { return p.ContainerPort })
	w.ports("Host Port", extra.Ports, func(p pod.ContainerPort) int32 { return p.HostPort })
	w.words("Command", c.Command)
	w.words("Args", c.Args)
	if s != nil {
		w.containerState(s)
	}
	w.resources("Limits", c.Resources.Limits)
	w.resources("Requests", c.Resources.Requests)
	w.probe("Liveness", c.LivenessProbe)
	w.probe("Readiness", c.ReadinessProbe)
	w.probe("Startup", c.StartupProbe)
	w.envFrom(extra.EnvFrom)
	w.environment(c.Env, fieldOf)
	w.mounts(extra.VolumeMounts)
}

// words writes a container's command or arguments, one element per line. An element that contains
// newlines spans several lines.
func (w *describeWriter) words(title string, words []string) {
	if len(words) == 0 {
		return
	}
	w.line(2, "%s:", title)
	for _, word := range words {
		for text := range strings.SplitSeq(word, "\n") {
			w.line(3, "%s", text)
		}
	}
}

func (w *describeWriter) environment(env []pod.EnvVar, fieldOf func(string) string) {
	if len(env) == 0 {
		w.line(2, "Environment:\t<none>")
		return
	}
	w.line(2, "Environment:")
	for _, e := range env {
		if e.ValueFrom != nil {
			w.envSource(&e, fieldOf)
			continue
		}
		title := e.Name + ":"
		for text := range strings.SplitSeq(e.Value, "\n") {
			w.line(3, "%s\t%s", title, text)
			title = ""
		}
	}
}

// podField returns a function that resolves the fieldRef of an environment variable in p. Only
// metadata.name and metadata.namespace have values (kubectl: EnvValueRetriever, whose scheme
// converts no other paths of a Pod).
func podField(p *pod.Pod) func(string) string {
	return func(fieldPath string) string {
		switch fieldPath {
		case "metadata.name":
			return p.Name
		case "metadata.namespace":
			return p.Namespace
		}
		return ""
	}
}

func (w *describeWriter) containerState(s *pod.ContainerStatus) {
	w.state("State", s.State)
	if s.LastTerminationState.Terminated != nil {
		w.state("Last State", s.LastTerminationState)
	}
	w.line(2, "Ready:\t%s", boolText(&s.Ready))
	w.line(2, "Restart Count:\t%d", s.RestartCount)
}

func (w *describeWriter) state(title string, s pod.ContainerState) {
	switch {
	case s.Running != nil:
		w.line(2, "%s:\tRunning", title)
		w.line(3, "Started:\t%s", stamp(s.Running.StartedAt))
	case s.Waiting == nil && s.Terminated != nil:
		w.line(2, "%s:\tTerminated", title)
		w.terminated(s.Terminated)
	default:
		w.line(2, "%s:\tWaiting", title)
		if s.Waiting != nil {
			w.some(3, "Reason:\t%s", s.Waiting.Reason)
		}
	}
}

func (w *describeWriter) terminated(t *pod.ContainerStateTerminated) {
	w.some(3, "Reason:\t%s", t.Reason)
	w.some(3, "Message:\t%s", t.Message)
	w.line(3, "Exit Code:\t%d", t.ExitCode)
	if t.Signal > 0 {
		w.line(3, "Signal:\t%d", t.Signal)
	}
	w.line(3, "Started:\t%s", stamp(t.StartedAt))
	w.line(3, "Finished:\t%s", stamp(t.FinishedAt))
}
