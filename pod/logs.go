package pod

import (
	"fmt"
	"slices"
)

// LogRun returns the number of the container run whose log kubectl logs would
// show. The first run is 1, and each restart begins a new run.
//
// LogRun selects the latest run that has started. If the previous argument is
// true, as with kubectl logs --previous, it selects the run in the container's
// lastState. While the container waits to be restarted, both choices give the
// same run.
//
// If there is no such run, LogRun returns the kubelet's error, which the API
// server reports as BadRequest (upstream: validateContainerLogStatus).
func (p *Pod) LogRun(container string, previous bool) (int32, error) {
	statuses := slices.Concat(p.Status.InitContainerStatuses, p.Status.ContainerStatuses)
	i := slices.IndexFunc(statuses, func(s ContainerStatus) bool { return s.Name == container })
	if i < 0 {
		return 0, fmt.Errorf("container %q in pod %q is not available", container, p.Name)
	}
	s := &statuses[i]
	waiting, last := s.State.Waiting, s.LastTerminationState.Terminated
	started := s.State.Running != nil || s.State.Terminated != nil
	switch {
	case previous && last == nil:
		return 0, fmt.Errorf("previous terminated container %q in pod %q not found", container, p.Name)
	case previous && started:
		return s.RestartCount, nil
	case started || last != nil:
		return s.RestartCount + 1, nil
	case waiting == nil:
		return 0, fmt.Errorf("container %q in pod %q is waiting to start - no logs yet", container, p.Name)
	}
	return 0, fmt.Errorf("container %q in pod %q is waiting to start: %s", container, p.Name, waitingForLog(waiting.Reason))
}

// waitingForLog converts a container's waiting reason to the phrase that the kubelet uses when the
// container has no log yet.
func waitingForLog(reason string) string {
	switch reason {
	case ReasonErrImagePull:
		return "image can't be pulled"
	case ReasonImagePullBackOff:
		return "trying and failing to pull image"
	}
	return reason
}
