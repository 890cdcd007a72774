package manifest

import (
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/pod"
)

// unsimulated reports the fields of s that the simulation ignores although they could change the
// outcome, each with what could happen. Objects that a pod refers to, such as volumes, Secrets and
// service accounts, are assumed to exist and work, so they are not reported.
func unsimulated(s *pod.Spec, warn warner) {
	e := field.ValueOr(s.Extra, pod.ExtraSpec{})
	schedulingWarnings(warn, &e, field.ValueOr(s.Affinity, pod.Affinity{}))
	for i := range s.InitContainers {
		containerWarnings(warn, field.Path("initContainers").Index(i), &s.InitContainers[i], e.HostNetwork)
	}
	for i := range s.Containers {
		containerWarnings(warn, field.Path("containers").Index(i), &s.Containers[i], e.HostNetwork)
	}
}

// A warner reports a field and its effect if the condition applies.
type warner func(applies bool, at field.Path, effect string)

func schedulingWarnings(warn warner, e *pod.ExtraSpec, a pod.Affinity) {
	const required = "requiredDuringSchedulingIgnoredDuringExecution"
	warn(a.PodAffinity != nil && len(a.PodAffinity.RequiredDuringSchedulingIgnoredDuringExecution) > 0,
		"affinity.podAffinity."+required, "a pod stays Pending until it can run near a matching pod")
	warn(a.PodAntiAffinity != nil && len(a.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution) > 0,
		"affinity.podAntiAffinity."+required, "a pod stays Pending while every node is near a matching pod")
	for i, c := range e.TopologySpreadConstraints {
		warn(c.WhenUnsatisfiable == "DoNotSchedule", field.Path("topologySpreadConstraints").Index(i),
			"a pod stays Pending if no node has the label "+c.TopologyKey+" or the pods cannot be spread evenly")
	}
	warn(e.SchedulerName != "" && e.SchedulerName != "default-scheduler", "schedulerName",
		"that scheduler decides when pods start, and they stay Pending if it does not run")
	warn(field.ValueOr(e.Priority, 0) != 0, "priority", "pods are refused unless their PriorityClass has the same value")
	warn(field.ValueOr(e.PreemptionPolicy, "") == pod.PreemptNever, "preemptionPolicy", "pods are refused unless their PriorityClass has the same policy")
	warn(len(e.Overhead) > 0, "overhead", "pods need more of a node, and are refused unless their RuntimeClass has the same overhead")
	warn(e.Resources != nil && len(e.Resources.Limits)+len(e.Resources.Requests) > 0, "resources",
		"a pod stays Pending until a node has these resources free")
}

func containerWarnings(warn warner, p field.Path, c *pod.Container, hostNetwork bool) {
	if l := c.Lifecycle; l != nil {
		warn(l.PostStart != nil, p.Child("lifecycle", "postStart"), "the hook delays the containers after this one, and the container is killed if the hook fails")
		warn(l.PreStop != nil && l.PreStop.Sleep == nil, p.Child("lifecycle", "preStop"), "the hook can keep a stopping container running until its grace period ends")
	}
	for i, port := range field.ValueOr(c.Extra, pod.ExtraContainer{}).Ports {
		if hostNetwork || port.HostPort != 0 {
			warn(true, p.Child("ports").Index(i), "only one pod on each node can use this host port, and other pods stay Pending")
			break
		}
	}
}
