package forecast

import (
	"slices"
	"strconv"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/internal/diagnosis"
)

// This file prepares exported Jobs and pods for a simulated cluster.

// adapt diagnoses the Job, changes it and its pods so that a simulated cluster accepts them, and
// initializes the other fields of j.
func (j *exportedJob) adapt(pods []*pod.Pod, events diagnosis.Events) {
	j.pods = pods
	j.overran = map[string]string{}
	j.sources = map[string]source{}
	j.commands = map[string]commandFacts{}
	j.SetDefaults()
	j.inferStartTime()

	// The diagnosis must see the objects before they are changed.
	j.seen = diagnosis.NewSnapshot(j.Job, pods, events)
	j.obstacle = j.seen.Obstacle()
	j.ifFixed = j.assumesFix()

	// With an empty selector, the Job keeps the pods that it owns, whichever labels the export has.
	j.Spec.ManualSelector = new(true)
	j.Spec.Selector = &jobsim.LabelSelector{}
	j.Spec.TTLSecondsAfterFinished = nil
	unpin(&j.Spec.Template.Spec)
	j.adaptPods()

	j.findContainers()
	j.countMissingPods()
	j.learnFromOwnPods()
}

// inferStartTime sets the Job's start time from its first pod, if the status is older than that pod.
func (j *exportedJob) inferStartTime() {
	suspended := field.ValueOr(j.Spec.Suspend, false) // a suspended Job needs no start time
	if j.Status.StartTime != nil || suspended {
		return
	}
	if len(j.pods) > 0 {
		j.Status.StartTime = new(j.pods[0].CreationTimestamp)
	}
}

// assumesFix reports whether the Job has an obstacle, and the forecast assumes that it goes away now.
func (j *exportedJob) assumesFix() bool {
	if !j.isBlocked() {
		return false
	}
	if j.described { // the user's workload only has an effect if the pods can run
		return true
	}
	// The Job's own pods may hold the quota or the capacity that it waits for, so that wait is not endless.
	waitsForCapacity := j.obstacle.Kind == diagnosis.FailedCreate || j.obstacle.Kind == diagnosis.Unschedulable
	holdsCapacity := j.seen.Missing.Active > 0 || slices.ContainsFunc(j.seen.Pods, isUnderWay)
	return waitsForCapacity && holdsCapacity
}

// isUnderWay reports whether a pod has not ended and is not blocked.
func isUnderWay(p diagnosis.SavedPod) bool { return isUnfinished(p) && !p.State.Blocks() }

// isUnfinished reports whether a pod has not ended.
func isUnfinished(p diagnosis.SavedPod) bool { return p.State.Kind != "" }

// adaptPods changes the Job's pods so that a simulated cluster accepts them, and sets j.byName and j.blocked.
func (j *exportedJob) adaptPods() {
	j.byName = map[string]*pod.Pod{}
	j.blocked = map[string]bool{}
	for i, p := range j.pods {
		staysBlocked := j.seen.Pods[i].State.Blocks() && !j.ifFixed
		adaptPod(p, staysBlocked)
		j.byName[p.Name] = p
		j.blocked[p.Name] = staysBlocked
	}
}

// findContainers sets j.containers and j.started. A pod's spec of a container overrides the template's.
func (j *exportedJob) findContainers() {
	j.containers = map[string]pod.Container{}
	j.started = map[string]bool{}
	for _, c := range containersOf(&j.Spec.Template.Spec) {
		j.containers[c.Name] = c
	}
	for _, p := range j.pods {
		for _, c := range containersOf(&p.Spec) {
			j.containers[c.Name] = c
		}
		for status := range p.Status.AllContainers() {
			if status.State.Running != nil || lastExit(status) != nil {
				j.started[status.Name] = true
			}
		}
	}
}

// containersOf returns the init containers of a pod, followed by its regular containers.
func containersOf(s *pod.Spec) []pod.Container { return slices.Concat(s.InitContainers, s.Containers) }

// countMissingPods sets j.missing to the number of finished pods that are not in the input, for the
// whole Job and for each completion index.
func (j *exportedJob) countMissingPods() {
	j.missing = map[int]int{wholeJob: j.seen.Missing.Failed + j.seen.Missing.Succeeded}
	for index, pods := range podsByIndex(j.pods) {
		for exportedBefore, p := range pods {
			// The annotation counts the earlier failures of the index. It is 0 if it is absent.
			failedBefore, _ := strconv.Atoi(p.Annotations[job.IndexFailureCountAnnotation])
			j.missing[index] = max(j.missing[index], failedBefore-exportedBefore)
		}
	}
}

// podsByIndex groups pods by completion index. It leaves out the pods that have none.
func podsByIndex(pods []*pod.Pod) map[int][]*pod.Pod {
	byIndex := map[int][]*pod.Pod{}
	for _, p := range pods {
		if index := job.CompletionIndex(p); index >= 0 {
			byIndex[index] = append(byIndex[index], p)
		}
	}
	return byIndex
}

// adaptPod changes a pod so that a simulated cluster accepts it. A blocked pod without a node is
// made unschedulable.
func adaptPod(p *pod.Pod, blocked bool) {
	bound := p.Spec.NodeName != ""
	unpin(&p.Spec)
	if bound {
		p.Spec.NodeName = sim.DefaultNode
	} else if blocked {
		p.Spec.NodeSelector = map[string]string{"kubernetes.io/hostname": "none"}
	}
	if p.Spec.Extra != nil {
		p.Spec.Extra.EphemeralContainers = "" // added by kubectl debug, but not allowed when creating a pod
	}
	if p.IsActive() && !p.HasFinalizer(job.TrackingFinalizer) { // before Kubernetes 1.26
		p.Finalizers = append(p.Finalizers, job.TrackingFinalizer)
	}
}

// unpin removes the pod's node name, node selector, affinity, scheduling gates, scheduler and spread
// constraints, which a simulated cluster could not satisfy.
func unpin(s *pod.Spec) {
	s.NodeName = ""
	s.NodeSelector = nil
	s.Affinity = nil
	s.SchedulingGates = nil
	if s.Extra != nil {
		s.Extra.TopologySpreadConstraints = nil
		s.Extra.SchedulerName = ""
	}
}
