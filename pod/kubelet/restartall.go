package kubelet

import (
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/share"
	"github.com/jobsim/jobsim/pod"
)

// What the status shows of a pod whose containers all begin anew (upstream:
// GenerateAllContainersRestartingCondition, convertToAPIContainerStatuses).
const (
	reasonRestartAllStarted       = "RestartAllContainersStarted"
	messageRestartAllStarted      = "container exited with restart policy rule"
	reasonRestartingAllContainers = "RestartingAllContainers"
	messageRestartingAll          = "The container is removed because RestartAllContainers in place"
)

// restartedAll is how the last run of a container ended, according to its status, in a pod
// whose containers all begin anew: also of the one that asked for it.
var restartedAll = &pod.ContainerStateTerminated{
	ExitCode: exitCodeUnknown, Reason: reasonRestartingAllContainers, Message: messageRestartingAll,
}

// restartStage is how far a pod is whose containers all begin anew (KEP-5532).
type restartStage uint8

const (
	// restartNone: no container has ended that asks for it.
	restartNone restartStage = iota
	// restartBegins: one has just ended.
	restartBegins
	// restartGoesOn: the others are stopped, one after the other. The kubelet does nothing
	// else with the pod until then, and reports nothing.
	restartGoesOn
	// restartBegun: none is left, and the first is about to start.
	restartBegun
)

// findRestart finds the stage. That the restart has begun is kept in the condition.
func (s *podSync) findRestart() restartStage {
	if !s.pod.Spec.AllContainersCouldRestart() || s.terminal {
		return restartNone
	}
	isClear := true
	for i := range s.size {
		r := s.run(i)
		isClear = isClear && r.State == NotStarted
		s.askedToRestart = s.askedToRestart || r.State == Exited && s.container(i).RestartsAllContainers(r.ExitCode)
	}
	began := s.old.Condition(pod.AllContainersRestarting)
	switch {
	case began != nil && began.Status == jobsim.ConditionTrue && isClear:
		return restartBegun
	case began != nil && began.Status == jobsim.ConditionTrue:
		return restartGoesOn
	case s.askedToRestart && !s.stopping:
		return restartBegins
	}
	return restartNone
}

// isRestartingAll reports whether containers are there that have to go first.
func (s *podSync) isRestartingAll() bool {
	return s.restart == restartBegins || s.restart == restartGoesOn
}

// restartAll stops the next container that runs, the init containers last, and has the node
// forget all runs when none is left (upstream: getContainersToReset). There is no back-off.
func (s *podSync) restartAll() {
	stopped := 0 // how many have had their turn
	for n := range s.size {
		i := s.inTurn(n)
		switch r := s.run(i); {
		case r.alive() && r.Stopping:
			return
		case r.alive():
			s.noteEnded(stopped, n)
			s.note(noteRestartingAll, i, "")
			s.order(Action{Kind: Stop, Container: i, Grace: minimumGraceSeconds * time.Second, PodGraceSeconds: minimumGraceSeconds})
			return
		case r.Stopping:
			stopped = n + 1
		}
	}
	if s.waitForLook() {
		return
	}
	s.noteEnded(stopped, s.size)
	for i := range s.size {
		if s.run(i).State != NotStarted {
			s.order(Action{Kind: Reset, Container: i})
		}
	}
}

// inTurn is the n-th container that is to stop.
func (s *podSync) inTurn(n int) int { return (s.inits + n) % s.size }

// noteEnded reports of those whose turn has come from one to the other that they are stopped. They ran
// when that was decided, and have ended by themselves since.
func (s *podSync) noteEnded(from, to int) {
	var decided time.Time
	for i := range s.size {
		r := s.run(i)
		if r.State == Exited && s.container(i).RestartsAllContainers(r.ExitCode) && (decided.IsZero() || r.FinishedAt.Before(decided)) {
			decided = r.FinishedAt
		}
	}
	for n := from; n < to; n++ {
		if r := s.run(s.inTurn(n)); r.State == Exited && r.FinishedAt.After(decided) {
			s.note(noteRestartingAll, s.inTurn(n), "")
		}
	}
}

// waitForLook reports whether a run took no time at all. The next one waits then until a
// real kubelet would have looked, for a pod that begins anew for ever has no other wait.
func (s *podSync) waitForLook() bool {
	for i := range s.size {
		r := s.run(i)
		if r.State != Exited || r.FinishedAt.After(r.StartedAt) && !r.StartFailed || !s.justFailed(r.FinishedAt) {
			continue
		}
		s.wake(errorShown - s.now.Sub(r.FinishedAt))
		return true
	}
	return false
}

// restartingAll is what is found for the condition AllContainersRestarting, which only a pod
// has that a rule may restart; the zero Finding: it has none. It may be true in the end, where
// nothing comes of it any more: in a pod that was deleted before it was initialized.
func (s *podSync) restartingAll(p pod.Phase) share.Finding {
	switch {
	case !s.pod.Spec.AllContainersCouldRestart():
		return share.Finding{}
	case p == pod.Succeeded:
		return share.Finding{Status: jobsim.ConditionFalse, Reason: reasonPodCompleted}
	case p == pod.Failed:
		return share.Finding{Status: jobsim.ConditionFalse, Reason: reasonPodFailed}
	case s.isRestartingAll(), s.ended && s.askedToRestart:
		return share.Finding{Status: jobsim.ConditionTrue, Reason: reasonRestartAllStarted, Message: messageRestartAllStarted}
	}
	return share.Finding{Status: jobsim.ConditionFalse}
}

// waitedUnseen reports whether a sidecar that was removed had to wait in its crash loop, although its status shows
// how it has ended, since that was with exit code 0. The reason outlives it (upstream: ReasonCache).
func (s *podSync) waitedUnseen(sidecar int, old *pod.ContainerStatus) bool {
	end := old.State.Terminated
	return end != nil && end.ExitCode == 0 && !s.container(sidecar).RestartsAllContainers(0) &&
		s.k.CrashLoop.Wait(s.run(sidecar).CrashLoop, end.FinishedAt, s.now) > 0
}

// startsOver reports whether the container runs again however it ended: all of the pod do.
func startsOver(end *pod.ContainerStateTerminated) bool {
	return end.Reason == reasonRestartingAllContainers
}
