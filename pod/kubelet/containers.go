package kubelet

import (
	"slices"
	"strings"

	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/internal/util/share"
	"github.com/jobsim/jobsim/pod"
)

// yes and no are shared targets for the ContainerStatus.Started pointer.
var yes, no = true, false

// maxTerminationMessage is the limit, in bytes, on the combined termination messages of a pod's
// containers (upstream: MaxPodTerminationMessageLogLength).
const maxTerminationMessage = 12 * 1024

// oldStatus returns the observed status of the i-th container, or nil.
func (s *podSync) oldStatus(i int) *pod.ContainerStatus {
	if statuses, at := s.oldPlace(i); at >= 0 {
		return &statuses[at]
	}
	return nil
}

// oldPlace finds the i-th container in the pod's observed status. It returns the list of init or
// regular container statuses and the container's index in that list, or -1 if it is not listed.
func (s *podSync) oldPlace(i int) (statuses []pod.ContainerStatus, at int) {
	statuses, at = s.old.InitContainerStatuses, i
	if i >= s.inits {
		statuses, at = s.old.ContainerStatuses, s.rank(i-s.inits)
	}
	name := s.container(i).Name
	if at < len(statuses) && statuses[at].Name == name {
		return statuses, at
	}
	for j := range statuses {
		if statuses[j].Name == name {
			return statuses, j
		}
	}
	return statuses, -1
}

// fewContainers is the largest number of containers for which a linear scan of the names is cheaper
// than sorting.
const fewContainers = 8

// rank returns the index of the i-th regular container in status.containerStatuses. The kubelet
// sorts that list by name (upstream: SortedContainerStatuses), but keeps init containers in spec
// order.
func (s *podSync) rank(i int) int {
	containers := s.pod.Spec.Containers
	if len(containers) > fewContainers {
		if s.ranks == nil {
			s.ranks = ranks(containers)
		}
		return s.ranks[i]
	}
	place := 0
	for j := range containers {
		if j != i && (containers[j].Name < containers[i].Name || containers[j].Name == containers[i].Name && j < i) {
			place++
		}
	}
	return place
}

// ranks returns the index that each container has when the containers are sorted by name.
func ranks(containers []pod.Container) []int {
	order, places := make([]int, len(containers)), make([]int, len(containers))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return strings.Compare(containers[a].Name, containers[b].Name) })
	for place, i := range order {
		places[i] = place
	}
	return places
}

// statuses returns the statuses of the regular containers if main is true, and of the init
// containers otherwise. It returns the old slice if nothing changed, and otherwise a scratch buffer
// from the pool.
func (s *podSync) statuses(main bool) []pod.ContainerStatus {
	old, from, to := s.old.InitContainerStatuses, 0, s.inits
	if main {
		old, from, to = s.old.ContainerStatuses, s.inits, s.size
	}
	if from == to {
		return nil
	}
	var fresh []pod.ContainerStatus
	if len(old) != to-from {
		fresh = s.pool.ContainerRoom(from, to)
	}
	for i := from; i < to; i++ {
		at := i
		if main {
			at = s.rank(i - from)
		}
		status := s.containerStatus(i, s.oldStatus(i))
		if fresh == nil {
			if share.SameContainer(&status, &old[at]) {
				continue
			}
			fresh = s.pool.ContainerRoom(from, to)
			copy(fresh, old)
		}
		fresh[at] = status
	}
	if fresh == nil {
		return old
	}
	return fresh
}

// containerStatus computes the status of the i-th container (upstream:
// convertToAPIContainerStatuses).
func (s *podSync) containerStatus(i int, old *pod.ContainerStatus) pod.ContainerStatus {
	r, c := s.run(i), s.container(i)
	status := pod.ContainerStatus{Name: c.Name, Image: c.Image, Started: &no}
	status.RestartCount = max(0, r.Number-1)
	if old != nil {
		status.RestartCount = max(status.RestartCount, old.RestartCount)
		status.ImageID, status.ContainerID = old.ImageID, old.ContainerID
	}
	switch r.State {
	case Running:
		status.State.Running = s.running(r, old)
		status.LastTerminationState.Terminated = s.last(r, old)
		if s.hasStarted(i) {
			status.Started = &yes
			status.Ready = (i >= s.inits || c.IsSidecar()) && s.isReady(i)
		}
	case Exited:
		s.showExited(i, old, &status)
	case Starting:
		s.showStarting(i, old, &status)
	default:
		s.showNeverRun(i, old, &status)
	}
	return status
}

// showExited fills in the status of a container that has exited, with either its terminated state
// or the reason it is now waiting.
func (s *podSync) showExited(i int, old *pod.ContainerStatus, status *pod.ContainerStatus) {
	r := s.run(i)
	end := s.terminated(r, old)
	if w := s.waitingAfter(i, old); w != nil {
		status.State.Waiting = w
		status.LastTerminationState.Terminated = end
		return
	}
	status.State.Terminated = end
	status.LastTerminationState.Terminated = s.last(r, old)
	if i < s.inits && r.endShownBy(old) {
		// The runtime keeps only the newest run of an init container, so earlier runs are copied
		// from the previous status (upstream: pruneInitContainersBeforeStart).
		status.LastTerminationState = old.LastTerminationState
	}
	status.Ready = i < s.inits && !s.isSidecar(i) && r.ExitCode == 0
}

// waitingAfter returns the waiting state of a container that has exited, or nil if the status
// should show it as terminated. An init container that succeeded always shows as terminated. If the
// pod is stopping but not deleted, a container that was waiting to restart stays waiting.
func (s *podSync) waitingAfter(i int, old *pod.ContainerStatus) *pod.ContainerStateWaiting {
	switch {
	case s.initSucceeded(i), s.mustShowEnd(i, old):
	case s.due(i):
		return s.waiting(i, old)
	case (s.stopping || s.isRestartingAll()) && !s.deleted && !s.endedForGood(i):
		return s.held(i, old)
	}
	return nil
}

// initSucceeded reports whether the newest run of an init container has ended with exit code 0.
func (s *podSync) initSucceeded(i int) bool {
	r := s.run(i)
	return i < s.inits && r.State == Exited && r.ExitCode == 0
}

// showStarting fills in the status of a container that was told to start but is not running yet.
// The status keeps showing the previous run or waiting state.
func (s *podSync) showStarting(i int, old *pod.ContainerStatus, status *pod.ContainerStatus) {
	status.RestartCount = max(0, s.run(i).Number-2)
	if old != nil {
		status.RestartCount = max(status.RestartCount, old.RestartCount)
	}
	if s.run(i).Last == nil {
		s.showNeverRun(i, old, status)
		return
	}
	last := s.last(s.run(i), old)
	if old != nil && old.State.Running == nil && (old.State.Waiting != nil || old.State.Terminated != nil) {
		status.State, status.LastTerminationState = old.State, old.LastTerminationState
		return
	}
	status.State.Terminated = last
}

// lost is the terminated state reported for a container that is running according to the pod's
// status but does not exist on the node.
var lost = &pod.ContainerStateTerminated{
	ExitCode: 137,
	Reason:   pod.ReasonContainerStatusUnknown,
	Message:  "The container could not be located when the pod was deleted.  The container used to be Running",
}

// showNeverRun fills in the status of a container that has not run on this node.
func (s *podSync) showNeverRun(i int, old *pod.ContainerStatus, status *pod.ContainerStatus) {
	status.State.Waiting = s.firstWait()
	switch {
	case old == nil:
	case s.restart == restartBegun && old.State.Waiting == nil:
		if s.isSidecar(i) && s.waitedUnseen(i, old) {
			status.State.Waiting = s.crashLoopBackOff(i, s.run(i).CrashLoop.Delay)
		}
		status.LastTerminationState.Terminated = restartedAll
		status.RestartCount++
		return
	case old.State.Terminated != nil:
		*status = *old
		return
	case old.State.Running != nil && old.LastTerminationState.Terminated == nil:
		status.LastTerminationState.Terminated = lost
		if !s.deleted && status.RestartCount < 1<<31-1 {
			status.RestartCount++
		}
	default:
		status.LastTerminationState = old.LastTerminationState
	}
	var w *pod.ContainerStateWaiting
	switch {
	case s.due(i):
		w = s.waiting(i, old)
	case !s.deleted:
		w = s.held(i, old)
	}
	if w != nil {
		status.State.Waiting = w
	}
}

// running returns the Running state for the container run r. It reuses the pointer in the old
// status if the state is unchanged.
func (s *podSync) running(r *Run, old *pod.ContainerStatus) *pod.ContainerStateRunning {
	started := apitime.Whole(r.StartedAt)
	if old != nil && old.State.Running != nil && share.SameTime(old.State.Running.StartedAt, started) {
		return old.State.Running
	}
	return s.pool.RunningSince(started)
}

// terminated returns the Terminated state for the container run r. It reuses the pointer in the old
// status if the state is unchanged.
func (s *podSync) terminated(r *Run, old *pod.ContainerStatus) *pod.ContainerStateTerminated {
	end := r.terminated()
	return s.ending(&end, old)
}

// last returns the terminated state of the container's previous run, or nil if there was no
// previous run.
func (s *podSync) last(r *Run, old *pod.ContainerStatus) *pod.ContainerStateTerminated {
	if r.Last == nil {
		if old == nil {
			return nil
		}
		return old.LastTerminationState.Terminated
	}
	end := *r.Last
	end.StartedAt, end.FinishedAt = apitime.Whole(end.StartedAt), apitime.Whole(end.FinishedAt)
	return s.ending(&end, old)
}

func (s *podSync) ending(end *pod.ContainerStateTerminated, old *pod.ContainerStatus) *pod.ContainerStateTerminated {
	if most := maxTerminationMessage / s.size; len(end.Message) > most {
		end.Message = end.Message[:most]
	}
	if old != nil {
		for _, known := range [...]*pod.ContainerStateTerminated{old.State.Terminated, old.LastTerminationState.Terminated} {
			if known != nil && share.SameTerminated(known, end) {
				return known
			}
		}
	}
	return s.pool.Terminated(end)
}
