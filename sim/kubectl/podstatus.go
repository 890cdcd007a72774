package kubectl

import (
	"cmp"
	"fmt"
	"time"

	"github.com/jobsim/jobsim/pod"
)

// PodStatus returns the STATUS column of kubectl get pods, such as Running, Completed,
// CrashLoopBackOff or Init:0/1. It returns "" if p is nil.
func PodStatus(p *pod.Pod) string {
	if p == nil {
		return ""
	}
	return summarize(p).status
}

// podSummary holds the READY, STATUS and RESTARTS values of a pod's table row. They are computed as
// in the API server's printPod (pkg/printers/internalversion).
type podSummary struct {
	status       string
	ready, total int
	restarts
}

// restarts accumulates the restart counts of containers.
type restarts struct {
	count int64
	// last is when the most recently restarted container last terminated, or zero if unknown.
	last time.Time
}

func summarize(p *pod.Pod) podSummary {
	s := podSummary{status: phaseWord(p), total: len(p.Spec.Containers)}
	sidecars := map[string]bool{}
	for i := range p.Spec.InitContainers {
		if c := &p.Spec.InitContainers[i]; c.IsSidecar() {
			sidecars[c.Name] = true
			s.total++
		}
	}
	ofSidecars, initializing := s.addInit(p, sidecars)
	if !initializing || isInitialized(p) {
		s.restarts = ofSidecars
		running, failure := s.addContainers(p)
		if s.status == pod.ReasonCompleted {
			s.status = completedWord(running && p.IsReady(), failure, running)
		}
	}
	s.addDeletion(p)
	return s
}

// phaseWord returns the pod-level value of the STATUS column. Container states may override it.
func phaseWord(p *pod.Pod) string {
	if c := p.Status.Condition(pod.Scheduled); c != nil && c.Reason == "SchedulingGated" {
		return c.Reason
	}
	return cmp.Or(p.Status.Reason, string(p.Status.Phase))
}

// addInit adds the init containers to the pod's table row. It stops at the first container that
// blocks the pod's start, and reports whether it found one. It also returns the restarts of the
// sidecars alone, because kubectl ignores the restarts of other init containers once the pod is
// initialized.
func (s *podSummary) addInit(p *pod.Pod, sidecars map[string]bool) (ofSidecars restarts, initializing bool) {
	for i := range p.Status.InitContainerStatuses {
		c := &p.Status.InitContainerStatuses[i]
		s.restarts.add(c)
		if sidecars[c.Name] {
			ofSidecars.add(c)
		}
		if c.State.Terminated != nil && c.State.Terminated.ExitCode == 0 {
			continue
		}
		if sidecars[c.Name] && isTrue(c.Started) {
			if c.Ready {
				s.ready++
			}
			continue
		}
		s.status = initWord(c, i, len(p.Spec.InitContainers))
		return ofSidecars, true
	}
	return ofSidecars, false
}

// initWord returns the STATUS column, such as "Init:1/3", for a pod that is waiting for init
// container i of total.
func initWord(c *pod.ContainerStatus, i, total int) string {
	waiting := c.State.Waiting
	switch {
	case c.State.Terminated != nil:
		return "Init:" + terminatedWord(c.State.Terminated)
	case waiting != nil && waiting.Reason != "" && waiting.Reason != pod.ReasonPodInitializing:
		return "Init:" + waiting.Reason
	}
	return fmt.Sprintf("Init:%d/%d", i, total)
}

// addContainers adds the regular containers to the summary. It visits them in reverse, so that the
// first container's state takes precedence in the STATUS column. It reports whether a container is
// running and ready, and returns the status of the first failed container, or "" if there is none.
func (s *podSummary) addContainers(p *pod.Pod) (running bool, failure string) {
	for i := len(p.Status.ContainerStatuses) - 1; i >= 0; i-- {
		c := &p.Status.ContainerStatuses[i]
		s.restarts.add(c)
		switch {
		case c.State.Waiting != nil && c.State.Waiting.Reason != "":
			s.status = c.State.Waiting.Reason
		case c.State.Terminated != nil:
			s.status = terminatedWord(c.State.Terminated)
			if c.State.Terminated.ExitCode != 0 {
				failure = s.status
			}
		case c.Ready && c.State.Running != nil:
			running = true
			s.ready++
		}
	}
	return running, failure
}

// completedWord returns the STATUS column for a pod that would be shown as Completed because of one
// container. Other containers that are running or have failed override that value.
func completedWord(ready bool, failure string, running bool) string {
	switch {
	case ready:
		return "Running"
	case failure != "":
		return failure
	case running:
		return "NotReady"
	}
	return pod.ReasonCompleted
}

func (s *podSummary) addDeletion(p *pod.Pod) {
	if p.DeletionTimestamp == nil {
		return
	}
	switch {
	case p.Status.Reason == "NodeLost":
		s.status = "Unknown"
	case !p.IsTerminal():
		s.status = "Terminating"
	}
}

func (r *restarts) add(c *pod.ContainerStatus) {
	r.count += int64(c.RestartCount)
	last := c.LastTerminationState.Terminated
	if last != nil && r.last.Before(last.FinishedAt) {
		r.last = last.FinishedAt
	}
}

// terminatedWord returns the STATUS column for a terminated container: its reason or, if there is
// none, its signal or exit code.
func terminatedWord(t *pod.ContainerStateTerminated) string {
	switch {
	case t.Reason != "":
		return t.Reason
	case t.Signal != 0:
		return fmt.Sprintf("Signal:%d", t.Signal)
	}
	return fmt.Sprintf("ExitCode:%d", t.ExitCode)
}

func isInitialized(p *pod.Pod) bool {
	c := p.Status.Condition(pod.Initialized)
	return c != nil && c.Status == "True"
}
