package forecast

import (
	"fmt"
	"slices"
	"strings"

	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/diagnosis"
	"github.com/jobsim/jobsim/sim/workload"
)

// This file describes the containers that the kubelet stops, and the probes and hooks that make it do so.

// describeOtherTerm says how the outcome depends on an unknown response to SIGTERM, if it does.
func (s *simulator) describeOtherTerm(j *exportedJob) (l lines) {
	if j.withOtherTerm == nil {
		return nil
	}
	response := "a sidecar ignores it until the grace period ends"
	if len(j.stops) > 0 {
		response = "the stopping containers exit now"
	}
	l.add("The outcome depends on the response to SIGTERM, which the input does not show. If %s, the Job %s.", response, s.ending(j.withOtherTerm, j))
	return l
}

// describeStops returns a line for each pod in which the kubelet stops a container, and for each
// failing probe that is assumed to pass.
func (s *simulator) describeStops(j *exportedJob) (l lines) {
	for _, p := range j.seen.Pods {
		if stops := j.stops[p.Name]; len(stops) > 0 {
			l.add("%s", s.describeStop(mainStop(stops), p.Name))
		}
	}
	for _, stop := range j.stillStarting {
		l.add("Container %s is failing its %s%s. If that goes on, the kubelet stops it %s, which the forecast does not assume.",
			stop.Container, checkOf(stop.Cause), outputOf(stop.Cause), s.at(stop.At))
	}
	return legible.Items(l, maxListed)
}

// describeStop says why and when the kubelet stops a container of the named pod.
func (s *simulator) describeStop(stop diagnosis.Stop, podName string) string {
	role := string(stop.Role)
	capitalizedRole := strings.ToUpper(role[:1]) + role[1:]
	subject := fmt.Sprintf("%s %s of pod %s", capitalizedRole, stop.Container, podName)
	if stop.Kind == diagnosis.Terminating {
		return fmt.Sprintf("%s has been stopping since %s. %s", subject, s.clock(stop.At), s.describeGrace(stop))
	}
	check := checkOf(stop.Cause) + outputOf(stop.Cause)
	if stop.Expected {
		return fmt.Sprintf("%s is failing its %s. If that goes on, the kubelet stops it %s.", subject, check, s.at(stop.At))
	}
	return fmt.Sprintf("%s failed its %s, and the kubelet has been stopping it since %s. %s", subject, check, s.clock(stop.At), s.describeGrace(stop))
}

// describeGrace returns a sentence about the end of a stop's grace period.
func (s *simulator) describeGrace(stop diagnosis.Stop) string {
	switch {
	case s.isLate(stop):
		return "It should have been killed at " + s.clock(stop.Kill()) + ", so its node may be lost or its kubelet stuck, unless the export is old."
	case !stop.Kill().After(s.now):
		return "Its grace period ended at " + s.clock(stop.Kill()) + ", so it has probably exited."
	}
	return "Unless it exits sooner, it is killed when its grace period of " + seconds(stop.Grace) + " ends, " + s.at(stop.Kill()) + "."
}

// isLate reports whether a container is still reported as running well after its grace period.
func (s *simulator) isLate(stop diagnosis.Stop) bool { return s.now.Sub(stop.Kill()) > killLag }

// hasLateStop reports whether the Job waits for a container that should have been killed.
func (s *simulator) hasLateStop(j *exportedJob) bool {
	for _, stops := range j.stops {
		if slices.ContainsFunc(stops, s.isLate) {
			return true
		}
	}
	return false
}

// mainStop returns the stop that says most about a pod: a failed probe or hook, or else the first container to get SIGTERM.
func mainStop(stops []diagnosis.Stop) diagnosis.Stop {
	for _, stop := range stops {
		if stop.Kind != diagnosis.Terminating {
			return stop
		}
	}
	return stops[len(stops)-1] // the stops are in the order of the spec, and containers stop in reverse order
}

// failingCheck returns the first probe or hook for which the kubelet stops a container, or the zero Finding if there is none.
func (j *exportedJob) failingCheck() diagnosis.Finding {
	for _, p := range j.seen.Pods {
		for _, stop := range j.stops[p.Name] {
			if stop.Kind != diagnosis.Terminating {
				return diagnosis.Finding{Cause: stop.Cause, Pod: p.Name}
			}
		}
	}
	return diagnosis.Finding{}
}

// checkOf names the probe or hook that has failed.
func checkOf(c diagnosis.Cause) string {
	if c.Kind == diagnosis.HookFailed {
		return "postStart hook"
	}
	return c.Detail + " probe"
}

// outputOf returns the last line of a failed probe's output as an aside.
func outputOf(c diagnosis.Cause) string {
	return aside(gistOf(c.Message, maxAsideBytes))
}

// describeChecks says what the events show of the probe or hook that ended a container. If a signal
// ended a container whose events are gone, it says that a probe or hook may be the reason.
func describeChecks(seen *diagnosis.Snapshot, cause diagnosis.Finding) (l lines) {
	i := slices.IndexFunc(seen.Pods, func(p diagnosis.SavedPod) bool { return p.Name == cause.Pod })
	if i < 0 {
		return nil
	}
	p := seen.Pods[i]
	if cause.Kind == diagnosis.ProbeFailed {
		if output := gistOf(p.KillEvidence, maxQuoteBytes); output != "" {
			l.add("The probe last failed with: %s", output)
		}
		return l
	}
	hasSignalCode := cause.ExitCode == exitKilled || cause.ExitCode == exitTerminated
	endedBySignal := cause.Kind == diagnosis.Exited && hasSignalCode
	hasEvents := p.LastEvent.Reason != ""
	if !endedBySignal || hasEvents {
		return nil
	}
	container := p.Spec.Container(p.History.IndexOf(cause.Container))
	if checks := checksOf(container); len(checks) > 0 {
		l.add("The kubelet may have stopped container %s for its %s. Only events would show that, and the input has none.",
			cause.Container, strings.Join(checks, " or "))
	}
	return l
}

// checksOf names the probes and the hook whose failure makes the kubelet stop the container.
func checksOf(c *pod.Container) (names []string) {
	if c.StartupProbe != nil {
		names = append(names, "startup probe")
	}
	if c.LivenessProbe != nil {
		names = append(names, "liveness probe")
	}
	if c.Lifecycle != nil && c.Lifecycle.PostStart != nil {
		names = append(names, "postStart hook")
	}
	return names
}

// unknownChecksOf is like [checksOf], but leaves out the probes whose commands jobsim follows.
func unknownChecksOf(c pod.Container) []string {
	if _, followed := probeOutcome(c.StartupProbe); followed {
		c.StartupProbe = nil
	}
	if _, followed := probeOutcome(c.LivenessProbe); followed {
		c.LivenessProbe = nil
	}
	return checksOf(&c)
}

// describeLimits says which probes, hooks and deadlines may end a container before its predicted outcome o.
func (j *exportedJob) describeLimits(c pod.Container, o workload.Outcome) (l lines) {
	_, isFailingNow := j.stoppedBy[c.Name]
	unknownChecks := unknownChecksOf(c)
	switch {
	case isFailingNow: // describeStops reports that
	case alwaysFails(c.StartupProbe):
		l.add("The command of its startup probe cannot succeed.")
	case alwaysFails(c.LivenessProbe):
		l.add("The command of its liveness probe cannot succeed.")
	case len(unknownChecks) > 0:
		l.add("The forecast assumes that it passes its %s.", legible.List(unknownChecks))
	}
	deadline := j.Spec.Template.Spec.ActiveDeadlineSeconds
	if deadline == nil || c.IsSidecar() {
		return l
	}
	if o.Hang || o.After >= apitime.Seconds(*deadline) {
		l.add("It cannot finish within the pod's own activeDeadlineSeconds of %d.", *deadline)
	}
	return l
}
