package diagnosis

import (
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/history"
)

// This file finds the containers of an exported pod that the kubelet is stopping.

// minGrace is the shortest grace period that a container gets (upstream: minimumGracePeriodInSeconds).
const minGrace = 2 * time.Second

// A Stop says that the kubelet is stopping a container, or will do so if a probe keeps failing.
type Stop struct {
	// Cause names the container. Its Kind is ProbeFailed or HookFailed, or Terminating if the whole
	// pod is stopping. Its Message is the probe's output or the event about the hook, if there is one.
	Cause
	// Started is when the container's run started, and At is when the kubelet begins to stop it.
	Started, At time.Time
	// Grace is the time from At until the container is killed.
	Grace time.Duration
	// Signal is when the container gets SIGTERM. It is zero for a sidecar that waits for other containers.
	Signal time.Time
	// Expected is set if the probe has not reached its failureThreshold yet.
	Expected bool
}

// Kill returns when the container is killed, unless it exits sooner.
func (s Stop) Kill() time.Time {
	if s.Signal.IsZero() {
		return s.At.Add(s.Grace + minGrace)
	}
	return history.Later(s.At.Add(s.Grace), s.Signal.Add(minGrace))
}

// Stops returns the stops of the pod's containers that are under way or expected at the given time.
func (p SavedPod) Stops(now time.Time) (stops []Stop) {
	if p.IsTerminal() || p.NodeLost {
		return nil
	}
	for i := range p.History.Containers {
		s, ok := p.stopOf(i, now)
		if !ok {
			continue
		}
		spec := p.Spec.Container(i)
		s.Container = spec.Name
		s.Role = about("", &p.History.Containers[i]).Role
		if s.Kind == ProbeFailed && p.killsAlone(i) {
			if probeGrace := probeOf(spec, s.Detail).TerminationGracePeriodSeconds; probeGrace != nil {
				s.Grace = apitime.Seconds(*probeGrace)
			}
		}
		preStop := min(s.Grace, apitime.Seconds(spec.PreStopSeconds()))
		s.Signal = s.At.Add(preStop)
		if s.Role == Sidecar && s.Kind == Terminating {
			s.Signal = p.turnOf(i, s.Signal)
		}
		stops = append(stops, s)
	}
	return stops
}

// killsAlone reports whether a failed probe stops only the i-th container. Otherwise the kubelet
// stops the whole pod, with the pod's grace period.
func (p SavedPod) killsAlone(i int) bool {
	if i < len(p.Spec.InitContainers) || p.Spec.RestartPolicy != pod.RestartNever {
		return true
	}
	for other, c := range p.History.Containers {
		if other != i && !c.Sidecar && isRunning(&c) {
			return true
		}
	}
	return false
}

func isRunning(c *history.Container) bool { return len(c.Runs) > 0 && c.Runs[len(c.Runs)-1].End == nil }

// stopOf returns the cause, start and grace period of the stop of the i-th container, if there is one.
func (p SavedPod) stopOf(i int, now time.Time) (s Stop, ok bool) {
	h := p.History
	spec := p.Spec.Container(i)
	c := &h.Containers[i]
	kills := killsOf(spec, p.events, h.Stopping)
	s.Grace = apitime.Seconds(field.ValueOr(p.Spec.TerminationGracePeriodSeconds, 30))
	if !isRunning(c) {
		// The status does not show a run until its postStart hook has succeeded.
		for _, k := range kills {
			isNew := len(c.Runs) == 0 || k.last.After(c.Runs[len(c.Runs)-1].Finished)
			if k.Kind == HookFailed && isNew {
				s.Kind = k.Kind
				s.Message = k.evidence
				s.Started = k.last
				s.At = k.last
			}
		}
		return s, s.Kind != ""
	}
	s.Started = c.Runs[len(c.Runs)-1].Started
	for _, k := range kills {
		if k.follows(s.Started) && p.isBeforeDeletion(k.last) {
			s.Kind = k.Kind
			s.Detail = k.Detail
			s.Message = k.evidence
			s.At = k.last
			return s, true
		}
	}
	// Sidecars are stopped when the regular containers have ended.
	if done := p.workEnded(); c.Sidecar && !done.IsZero() && p.isBeforeDeletion(done) {
		s.Kind = Terminating
		s.At = done
		return s, true
	}
	if !h.Stopping.IsZero() {
		s.Kind = Terminating
		s.At = h.Stopping
		s.Grace = p.DeletionTimestamp.Sub(h.Stopping)
		return s, true
	}
	return p.expectProbeStop(s, spec, now)
}

// isBeforeDeletion reports whether the pod had not been deleted by the time t.
func (p SavedPod) isBeforeDeletion(t time.Time) bool {
	return p.History.Stopping.IsZero() || t.Before(p.History.Stopping)
}

// expectProbeStop completes s with the stop that follows if a probe of the running container keeps
// failing. It returns false if no probe is failing.
func (p SavedPod) expectProbeStop(s Stop, c *pod.Container, now time.Time) (_ Stop, ok bool) {
	f := failuresOf(c.Name, p.events)
	if f.probe == "startup" && p.hasStarted(c.Name) {
		return s, false
	}
	s.Kind = ProbeFailed
	s.Detail = f.probe
	s.Message = f.output
	s.Expected = true
	s.At, ok = f.reachThreshold(probeOf(c, f.probe), s.Started, now)
	return s, ok
}

// hasStarted reports whether the named container has passed its startup probe.
func (p SavedPod) hasStarted(container string) bool {
	for s := range p.Status.AllContainers() {
		if s.Name == container {
			return field.ValueOr(s.Started, false)
		}
	}
	return false
}

// reachThreshold returns when the probe reaches its failureThreshold if it keeps failing. ok is false
// if the latest probe of the run, which began at started, is not known to have failed.
func (f probeFailures) reachThreshold(probe pod.Probe, started, now time.Time) (at time.Time, ok bool) {
	period := apitime.Seconds(int64(probe.PeriodSeconds))
	timeout := apitime.Seconds(int64(probe.TimeoutSeconds))
	interval := max(period, timeout)
	latestProbeFailed := f.last.After(started) && now.Sub(f.last) <= interval+2*time.Second
	if probe.FailureThreshold <= 0 || !latestProbeFailed {
		return at, false
	}
	inARow := int32(1)
	if f.first.Before(started) { // each earlier run has used up the threshold
		inARow = max(1, f.count%probe.FailureThreshold)
	} else if f.last.Sub(f.first) < time.Duration(f.count)*interval { // there was no time for a success in between
		inARow = min(f.count, probe.FailureThreshold)
	}
	left := int64(probe.FailureThreshold-inARow) * int64(probe.PeriodSeconds)
	return f.last.Add(apitime.Seconds(left)), true
}

// workEnded returns when the last regular container ended for good, or zero if one has not.
func (p SavedPod) workEnded() (at time.Time) {
	for i, c := range p.History.Containers {
		if c.Init || c.Sidecar {
			continue
		}
		if len(c.Runs) == 0 || isRunning(&c) {
			return time.Time{}
		}
		last := c.Runs[len(c.Runs)-1]
		restartsByPodPolicy := last.End.ExitCode != 0 && p.Spec.RestartPolicy != pod.RestartNever
		if p.Spec.ContainerShouldRestart(p.Spec.Container(i), last.End.ExitCode) || restartsByPodPolicy {
			return time.Time{}
		}
		at = history.Later(at, last.Finished)
	}
	return at
}

// turnOf returns when a sidecar gets SIGTERM, which is not before earliest. Sidecars stop after the
// containers that follow them in the spec. turnOf returns zero if one of those is still running.
func (p SavedPod) turnOf(sidecar int, earliest time.Time) time.Time {
	for _, c := range p.History.Containers[sidecar+1:] {
		if isRunning(&c) {
			return time.Time{}
		}
		if n := len(c.Runs); n > 0 {
			earliest = history.Later(earliest, c.Runs[n-1].Finished)
		}
	}
	return earliest
}

// missedEviction reports whether a taint has evicted the running pod, and its kubelet has not begun
// to stop it. That shows a lost node even if the pod was never ready.
func (p SavedPod) missedEviction() bool {
	has := func(reason string) bool {
		return slices.ContainsFunc(p.events, func(e *jobsim.Event) bool {
			return e.Reason == reason && !e.LastTimestamp.Before(p.History.Stopping.Add(-eventLag))
		})
	}
	isDeletedButRunning := p.DeletionTimestamp != nil && !p.RunningSince.IsZero()
	return isDeletedButRunning && has("TaintManagerEviction") && !has("Killing")
}
