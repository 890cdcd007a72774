package kubelets

import (
	"time"

	"github.com/jobsim/jobsim/backoff"
	"github.com/jobsim/jobsim/internal/k8s/crashloop"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/diagnosis"
	"github.com/jobsim/jobsim/sim/workload"
)

// ProbeKills is implemented by a workload whose exits may stand for the kubelet's response to a failed probe.
// A forecast must script such exits, because the simulated kubelet has not counted the probes of the past.
type ProbeKills interface {
	// IsProbeKill reports whether a failed probe ends the attempt, which may be from before the import.
	IsProbeKill(workload.Attempt) bool
}

func (k *Kubelets) isProbeKill(a *workload.Attempt) bool {
	return k.probeKills != nil && k.probeKills.IsProbeKill(*a)
}

// ResumeImported makes the containers of imported pods keep their restart back-off and the time
// that they have already run. w is the cluster's workload, which may implement [ProbeKills].
func (k *Kubelets) ResumeImported(w workload.Workload) {
	k.probeKills, _ = w.(ProbeKills)
	k.afterRestore = func(c *container, s *pod.ContainerStatus) {
		previous := c.attempt
		previous.Run--
		followsProbeKill := s.State.Running != nil && k.isProbeKill(&previous)
		c.run().CrashLoop = crashLoopOf(s, k.opts.crashLoop(), followsProbeKill)
		if s.State.Running != nil && c.activity == working {
			c.schedule(working, max(0, c.outcome.After-c.age()))
		}
	}
}

// crashLoopOf infers a container's restart back-off from its status. It uses the delay in the
// CrashLoopBackOff message if there is one. Otherwise it doubles the delay for each restart, as far
// as the wait before the latest restart allows.
func crashLoopOf(s *pod.ContainerStatus, rule crashloop.Rule, followsProbeKill bool) backoff.Entry {
	delays := rule.Delays()
	var e backoff.Entry
	last := s.LastTerminationState.Terminated
	switch {
	case s.State.Running != nil:
		e.Updated = s.State.Running.StartedAt
	case s.State.Terminated != nil:
		e.Updated = startOf(s.State.Terminated)
	case last != nil:
		e.Updated = startOf(last)
		last = nil // the status does not show the run before last
	}
	n := min(int(s.RestartCount), 64) // every back-off reaches its maximum within 64 restarts
	if last != nil {
		longestWait := e.Updated.Sub(last.FinishedAt) + time.Second // the times are in whole seconds
		if followsProbeKill {
			n-- // the first kill starts no back-off
		}
		// After a probe's kill, the back-off passes while the container runs, so the wait shows nothing.
		for !followsProbeKill && n > 1 && delays.After(n-1) > longestWait {
			n--
		}
		length := last.FinishedAt.Sub(startOf(last))
		hasExpired := rule.MayExpireAfter(length, length) && e.Updated.Sub(startOf(last)) >= backoff.CrashLoopReset
		if hasExpired { // the latest restart began a new series
			n = min(n, 1)
		}
	}
	e.Delay = delays.After(n)
	if w := s.State.Waiting; w != nil {
		if d, ok := diagnosis.RestartDelay(w.Message); ok {
			e.Delay = d
		}
	}
	if e.Delay <= 0 {
		return backoff.Entry{}
	}
	return e
}

// startOf returns when a run started. If the process could not start, its start time is missing or
// in 1970, and startOf returns the finish time.
func startOf(t *pod.ContainerStateTerminated) time.Time {
	if t.StartedAt.Unix() <= 0 {
		return t.FinishedAt
	}
	return t.StartedAt
}
