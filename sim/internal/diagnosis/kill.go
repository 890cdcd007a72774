package diagnosis

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/history"
)

// This file reads from a pod's events why the kubelet stopped a container.

var (
	failedProbe    = regexp.MustCompile(`ontainer (\S+) failed (liveness|startup) probe`)
	unhealthy      = regexp.MustCompile(`(?s)^(Liveness|Startup) probe failed:?(.*)`)
	containerField = regexp.MustCompile(`^spec\.(?:initContainers|containers)\{(.+)\}$`)
)

const (
	// eventLag is how far apart the events of one step of the kubelet may be.
	eventLag = 5 * time.Second
	// throttledCount is a number of events after which the kubelet may drop further ones (upstream: defaultSpamBurst is 25).
	throttledCount = 20
)

// containerOf returns the name of the container that an event is about, or "" if there is none.
func containerOf(e *jobsim.Event) string {
	if m := containerField.FindStringSubmatch(e.InvolvedObject.FieldPath); m != nil {
		return m[1]
	}
	if m := failedProbe.FindStringSubmatch(e.Message); m != nil {
		return m[1]
	}
	return ""
}

// probeFailures sums up the failures of a container's liveness or startup probe.
type probeFailures struct {
	probe       string // "liveness" or "startup", or empty if neither has failed
	output      string // from the latest failure
	count       int32
	first, last time.Time
}

// failuresOf returns the failures of the container's probe that failed last.
func failuresOf(container string, events []*jobsim.Event) (f probeFailures) {
	for _, e := range events {
		m := unhealthy.FindStringSubmatch(e.Message)
		if m == nil || containerOf(e) != container {
			continue
		}
		probe := strings.ToLower(m[1])
		output := m[2]
		if probe != f.probe {
			f = probeFailures{probe: probe}
		}
		f.output = strings.TrimSpace(output)
		f.count += e.Count
		f.first = history.Earlier(f.first, e.FirstTimestamp)
		f.last = e.LastTimestamp
	}
	return f
}

// probeOf returns the named probe of a container. It returns a probe without settings if there is none.
func probeOf(c *pod.Container, probe string) pod.Probe {
	if probe == "startup" {
		return field.ValueOr(c.StartupProbe, pod.Probe{})
	}
	return field.ValueOr(c.LivenessProbe, pod.Probe{})
}

// A kill is an event that says that the kubelet began to stop a container, once or repeatedly.
type kill struct {
	// Cause has the kind ProbeFailed or HookFailed, or Terminating if the whole pod was stopped for another reason.
	Cause
	// evidence is the output of the probe or the message about the hook.
	evidence    string
	first, last time.Time
}

// killsOf returns the kills of a container, oldest first. deleted is when the pod was deleted, or zero.
func killsOf(c *pod.Container, events []*jobsim.Event, deleted time.Time) (kills []kill) {
	failures := failuresOf(c.Name, events)
	for _, e := range events {
		if containerOf(e) != c.Name {
			continue
		}
		k := kill{Cause: Cause{Container: c.Name}, first: e.FirstTimestamp, last: e.LastTimestamp}
		probe := failedProbe.FindStringSubmatch(e.Message)
		isStop := e.Reason == "Killing" && strings.HasPrefix(e.Message, "Stopping container")
		switch {
		case probe != nil:
			k.Kind = ProbeFailed
			k.Detail = probe[2] // "liveness" or "startup"
		case e.Reason == "FailedPostStartHook":
			k.Kind = HookFailed
			k.evidence = e.Message
		case !isStop:
			continue
		case !c.IsSidecar() && failures.explain(c, k.first) && !stoppedFromOutside(events, deleted, k.first):
			// If no container would be left, the kubelet stops the whole pod and does not name the probe.
			k.Kind = ProbeFailed
			k.Detail = failures.probe
		default:
			k.Kind = Terminating
		}
		if k.Kind == ProbeFailed && k.Detail == failures.probe {
			k.evidence = failures.output
		}
		kills = append(kills, k)
	}
	return kills
}

// explain reports whether the failures were enough to stop the container at the given time.
func (f probeFailures) explain(c *pod.Container, at time.Time) bool {
	if f.probe == "" || f.first.After(at.Add(time.Second)) {
		return false
	}
	if f.count >= throttledCount {
		return true
	}
	return f.count >= probeOf(c, f.probe).FailureThreshold && at.Sub(f.last) <= eventLag
}

// stoppedFromOutside reports whether the pod was deleted, evicted or past its deadline at the given time.
func stoppedFromOutside(events []*jobsim.Event, deleted, at time.Time) bool {
	if !deleted.IsZero() && !deleted.After(at) {
		return true
	}
	return slices.ContainsFunc(events, func(e *jobsim.Event) bool {
		stopsPod := slices.Contains([]string{"Evicted", "Preempted", "Preempting", "DeadlineExceeded", "SandboxChanged"}, e.Reason)
		return stopsPod && !e.FirstTimestamp.After(at.Add(time.Second))
	})
}

// follows reports whether the kill last happened during a run that started at the given time, or later.
func (k kill) follows(started time.Time) bool {
	if k.Kind == ProbeFailed { // the next run may start in the second of the kill
		return k.last.After(started)
	}
	return !k.last.Before(started)
}

// ended reports whether the kill ended a run. A repeated event has only the times of its first and last occurrence.
func (k kill) ended(run history.Run) bool {
	if run.End == nil || run.End.Reason == pod.ReasonOOMKilled {
		return false
	}
	overlapsRun := k.follows(run.Started) && !k.first.After(run.Finished)
	if !overlapsRun {
		return false
	}
	// If the kill happened again after the run, only the exit code shows whether it hit this run too.
	diedOfSignal := run.End.ExitCode > 128
	return !k.last.After(run.Finished) || diedOfSignal
}

// addKills marks the runs that a failed probe or hook ended. It returns the evidence for the latest of them.
func addKills(h *history.Pod, events []*jobsim.Event) (evidence string) {
	for i := range h.Containers {
		runs := h.Containers[i].Runs
		for _, k := range killsOf(h.Spec.Container(i), events, h.Stopping) {
			for n := range runs {
				if k.Kind != Terminating && k.ended(runs[n]) {
					runs[n].FailedProbe = k.Detail
					runs[n].FailedHook = k.Kind == HookFailed
					evidence = k.evidence
				}
			}
		}
	}
	return evidence
}
