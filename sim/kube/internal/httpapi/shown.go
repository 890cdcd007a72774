package httpapi

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/jobsim/jobsim/sim/kube/internal/objects"
)

// The simulator leaves some defaults of a pod spec unset, and assigns no container IDs. The server
// adds both to the objects in its responses, and removes them from the objects that clients write
// back. The simulator and the fake clients therefore do not see them.

const containerIDPrefix = "jobsim://"

// simulatedPodSpec returns the pod spec of a Job, CronJob or Pod, or nil for any other object.
func simulatedPodSpec(o objects.Object) *corev1.PodSpec {
	switch o := o.(type) {
	case *batchv1.Job:
		return &o.Spec.Template.Spec
	case *batchv1.CronJob:
		return &o.Spec.JobTemplate.Spec.Template.Spec
	case *corev1.Pod:
		return &o.Spec
	}
	return nil
}

// clientView returns o as clients see it. For a Job, CronJob or Pod, it adds the pod spec defaults and container IDs
// that the simulation leaves unset. The result shares memory with o, and must not be modified.
func clientView(o objects.Object) objects.Object {
	if simulatedPodSpec(o) == nil {
		return o
	}
	o = objects.WithKind(o, o.GetObjectKind().GroupVersionKind()) // a shallow copy
	defaultPodSpec(simulatedPodSpec(o))
	if p, ok := o.(*corev1.Pod); ok {
		setDefault(&p.Spec.EnableServiceLinks, new(true))
		if p.Spec.NodeName != "" { // the status of an unscheduled pod can only have been written by a test
			p.Status = *p.Status.DeepCopy()
			addContainerIDs(p)
		}
	}
	return o
}

// defaultPodSpec sets the defaults that the simulator leaves unset. It first clones s's container slices, which may be shared.
func defaultPodSpec(s *corev1.PodSpec) {
	setDefault(&s.DNSPolicy, corev1.DNSClusterFirst)
	setDefault(&s.SchedulerName, corev1.DefaultSchedulerName)
	setDefault(&s.SecurityContext, new(corev1.PodSecurityContext))
	s.InitContainers = slices.Clone(s.InitContainers)
	s.Containers = slices.Clone(s.Containers)
	for _, c := range pointersTo(s.InitContainers, s.Containers) {
		setDefault(&c.TerminationMessagePath, corev1.TerminationMessagePathDefault)
		setDefault(&c.TerminationMessagePolicy, corev1.TerminationMessageReadFile)
	}
}

// addContainerIDs fills in the missing container IDs in p's status, including lastState. An ID is a hash of the pod's
// UID, the container's name and the number of the run, so each restart gets a new ID.
func addContainerIDs(p *corev1.Pod) {
	for _, s := range pointersTo(p.Status.InitContainerStatuses, p.Status.ContainerStatuses) {
		id := func(run int32) string {
			return fmt.Sprintf("%s%x", containerIDPrefix, sha256.Sum256(fmt.Appendf(nil, "%s/%s/%d", p.UID, s.Name, run)))
		}
		started := s.State.Running != nil || s.State.Terminated != nil
		last := s.LastTerminationState.Terminated
		if started || last != nil {
			setDefault(&s.ContainerID, id(s.RestartCount+1)) // runs are numbered from 1
		}
		if s.State.Terminated != nil {
			setDefault(&s.State.Terminated.ContainerID, s.ContainerID)
		}
		if last != nil && started {
			setDefault(&last.ContainerID, id(s.RestartCount)) // the run before the current run
		} else if last != nil { // the container waits to restart, so lastState is its latest run
			setDefault(&last.ContainerID, s.ContainerID)
		}
	}
}

// undoClientView prepares o, a client's update of the stored object, for storage. The server adds defaults and container
// IDs to its responses (see clientView), and clients send them back. undoClientView returns o without these additions.
// Values that the client has changed are kept.
func undoClientView(o, stored objects.Object) objects.Object {
	if simulatedPodSpec(o) == nil {
		return o
	}
	o = objects.Copy(o)
	updated := simulatedPodSpec(o)
	old := simulatedPodSpec(stored)
	shown := simulatedPodSpec(clientView(stored))
	restoreIfUnchanged(&updated.DNSPolicy, old.DNSPolicy, shown.DNSPolicy)
	restoreIfUnchanged(&updated.SchedulerName, old.SchedulerName, shown.SchedulerName)
	restoreIfUnchanged(&updated.SecurityContext, old.SecurityContext.DeepCopy(), shown.SecurityContext)
	restoreIfUnchanged(&updated.EnableServiceLinks, old.EnableServiceLinks, shown.EnableServiceLinks)
	containers := pointersTo(updated.InitContainers, updated.Containers)
	shownContainers := pointersTo(shown.InitContainers, shown.Containers)
	for i, c := range pointersTo(old.InitContainers, old.Containers) {
		if i < len(containers) && containers[i].Name == c.Name {
			restoreIfUnchanged(&containers[i].TerminationMessagePath, c.TerminationMessagePath, shownContainers[i].TerminationMessagePath)
			restoreIfUnchanged(&containers[i].TerminationMessagePolicy, c.TerminationMessagePolicy, shownContainers[i].TerminationMessagePolicy)
		}
	}
	if p, ok := o.(*corev1.Pod); ok {
		removeContainerIDs(p)
	}
	return o
}

// restoreIfUnchanged resets *field to the stored value if *field still equals the value that was shown to the client.
func restoreIfUnchanged[T any](field *T, stored, shown T) {
	if equality.Semantic.DeepEqual(*field, shown) {
		*field = stored
	}
}

// removeContainerIDs clears the container IDs that addContainerIDs generated. If they were stored, the simulated
// kubelet would keep the same ID after a container restarts.
func removeContainerIDs(p *corev1.Pod) {
	for _, s := range pointersTo(p.Status.InitContainerStatuses, p.Status.ContainerStatuses) {
		ids := []*string{&s.ContainerID}
		if current := s.State.Terminated; current != nil {
			ids = append(ids, &current.ContainerID)
		}
		if last := s.LastTerminationState.Terminated; last != nil {
			ids = append(ids, &last.ContainerID)
		}
		for _, id := range ids {
			if strings.HasPrefix(*id, containerIDPrefix) {
				*id = ""
			}
		}
	}
}

// pointersTo returns a pointer to each element of the lists.
func pointersTo[T any](lists ...[]T) (all []*T) {
	for _, list := range lists {
		for i := range list {
			all = append(all, &list[i])
		}
	}
	return all
}
