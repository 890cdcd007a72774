package kubelet

import "github.com/jobsim/jobsim/internal/k8s/field"

// HookState is the state of a container's postStart hook.
type HookState uint8

// The states of a postStart hook. The caller sets HookDue, HookFailed and HookOver, and [Run.Apply] sets the others.
const (
	// NoHook means that the container has no hook to wait for.
	NoHook HookState = iota
	// HookDue means that the container has just started, and its hook has not begun.
	HookDue
	// HookRunning means that a [RunHook] action was issued, and the hook has not ended.
	HookRunning
	// HookFailed means that the hook has just failed.
	HookFailed
	// HookStopping means that a [StopForHook] action was issued while the container was running. The state
	// stays after the container exits.
	HookStopping
	// HookOver means that the hook has ended without stopping the container.
	HookOver
)

// awaitsHook reports whether the kubelet is waiting for the container's postStart hook, or for the container
// to stop after that hook has failed.
func (r *Run) awaitsHook() bool {
	return r.Hook == HookDue || r.Hook == HookRunning || r.Hook == HookFailed || r.Hook == HookStopping && r.alive()
}

// followHooks returns the decision for a pod in which a container awaits its postStart hook. The kubelet runs
// the hook as a part of the container's start. Until the start is over, it reports no status and does nothing else
// with the pod, even if the pod is deleted (upstream: startContainer).
func (s *podSync) followHooks() Decision {
	for i := range s.size {
		switch s.run(i).Hook {
		case HookDue:
			s.note(noteCreated, i, "")
			s.note(noteStarted, i, "")
			s.order(Action{Kind: RunHook, Container: i})
		case HookFailed:
			s.note(noteHookFailed, i, "")
			s.note(noteKilledForHook, i, "")
			stop := s.stopAfter(i, 0, field.ValueOr(s.pod.Spec.TerminationGracePeriodSeconds, minimumGraceSeconds))
			stop.Kind = StopForHook
			s.order(stop)
		}
	}
	return Decision{Status: *s.old, Actions: s.actions, Events: s.pool.Events(s.events)}
}

// awaitsEarlierStart reports whether the pull or start of the i-th container must wait for an earlier container.
// A real kubelet starts a pod's containers one after the other. jobsim does so only if one of the two has a hook.
func (s *podSync) awaitsEarlierStart(i int) bool {
	for earlier := range i {
		if (s.run(earlier).HasHook || s.run(i).HasHook) && s.isBeingStarted(earlier) {
			return true
		}
	}
	return false
}

// isBeingStarted reports whether the container's pull or start is in progress, or begins in this Sync.
func (s *podSync) isBeingStarted(i int) bool {
	if !s.due(i) {
		return s.run(i).State == Starting
	}
	stage := s.step(i).stage
	return stage == stagePull || stage == stagePulling || stage == stageStart
}
