package explain

import (
	"time"

	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim/internal/diagnosis"
	"github.com/jobsim/jobsim/sim/internal/history"
)

// This file describes the pods that an export shows only through events.

// sayGonePods adds sentences about such pods, if their trouble may explain the Job's state. It returns the most
// likely cause among the pods that have ended, or the zero Finding.
func (w *writer) sayGonePods(s *diagnosis.Snapshot, use diagnosis.TimeUse) diagnosis.Finding {
	if c := s.Unexported; c.Kind != "" && w.Outcome == history.NotEnded {
		age := duration(w.now.Sub(c.Since).Truncate(time.Second))
		w.say("Pod %s, created %s ago, is not in the input, but its events end with %s", c.Pod, age, quoted(c.Cause))
		return diagnosis.Finding{}
	}
	suspects := s.GoneSuspects(use)
	if len(suspects) == 0 {
		return diagnosis.Finding{}
	}
	for _, g := range suspects {
		if !g.IsDisruption() { // sayEvictions has described the pod
			w.Lines = append(w.Lines, Gone(g))
		}
	}
	if w.decision() != nil { // otherwise the sentence is about a pod that waits now
		w.Lines = append(w.Lines, UnboundClaim(s, suspects[0].Finding)...)
	}
	return suspects[0].Finding
}

// sayUnready adds sentences about the trouble that a suspended Job had before its suspension. described is the
// result of sayGonePods.
func (w *writer) sayUnready(s *diagnosis.Snapshot, described diagnosis.Finding) {
	switch g := s.Unready; {
	case g.Kind == diagnosis.FailedCreate:
		w.say("Before it was suspended, %s", failedCreation(g.Cause, "its pods"))
	case g.Kind != "" && g.Pod != described.Pod:
		w.Lines = append(w.Lines, Gone(g))
	}
	w.Lines = append(w.Lines, UnboundClaim(s, s.Unready.Finding)...)
}

// Gone returns a few sentences about a pod that the input shows only through events.
func Gone(g diagnosis.GonePod) string {
	if report := g.ScaleUp(); report.Reason != "" && report.Message != g.Message {
		// Both messages are long, so one sentence would be shortened just where the autoscaler gives its reason.
		return fateOf(g) + " " + sentence("The autoscaler reported %s", quoted(report.Cause))
	}
	return fateOf(g)
}

// fateOf says what became of such a pod.
func fateOf(g diagnosis.GonePod) string {
	switch {
	case g.Kind == diagnosis.Preempted:
		return sentence("The scheduler preempted pod %s to make room for a pod of higher priority (%s)", g.Pod, trimmed(g.Message))
	case g.Kind == diagnosis.Drained:
		return sentence("Pod %s was stopped from outside, and its node %s was cordoned, so it was probably evicted by a drain", g.Pod, g.Detail)
	case g.Kind == diagnosis.Deleted:
		return sentence("Pod %s was stopped from outside, so it was probably evicted or deleted, for example by a drain of its node", g.Pod)
	case g.Kind == diagnosis.EvictedByAPI:
		return sentence("Pod %s was evicted, as its event says (%s)", g.Pod, quoted(g.Cause))
	case g.FailedUnstarted:
		return sentence("Pod %s is not in the input, but its events %s", g.Pod, eventsOf(g)) + " If it was deleted before it started, that counted as a failure."
	case g.Deleted.IsZero():
		return sentence("Pod %s is not in the input, but its events %s", g.Pod, eventsOf(g))
	}
	return sentence("The Job controller deleted pod %s with its logs. Its events %s", g.Pod, eventsOf(g))
}

// eventsOf returns a phrase that completes "The pod's events ...".
func eventsOf(g diagnosis.GonePod) string {
	if g.Preceding.Blocks() {
		return "show that it could not start (" + quoted(g.Preceding) + "), and end with " + quoted(g.Cause)
	}
	if g.Container == "" {
		return "end with " + quoted(g.Cause)
	}
	var facts []string
	if g.Starts > 1 {
		facts = append(facts, "was started "+times(int(g.Starts)))
	}
	output := trimmed(g.Gist())
	switch {
	case g.Kind == diagnosis.CommandNotFound, g.Kind == diagnosis.StartError:
		return "show that " + failure(g.Cause)
	case g.Kind == diagnosis.Running:
		facts = append(facts, "was still running")
	case g.Kind == diagnosis.HookFailed:
		facts = append(facts, "failed its postStart hook")
	case g.Kind == diagnosis.ProbeFailed && output != "":
		facts = append(facts, "failed its "+g.Detail+" probe ("+output+")")
	case g.Kind == diagnosis.ProbeFailed:
		facts = append(facts, "failed its "+g.Detail+" probe")
	case g.Reason != "": // the kind is CrashLoop, and a BackOff event confirms it
		facts = append(facts, "crashed into a restart back-off (CrashLoopBackOff)")
	}
	return "show that " + containerName(g.Cause) + " " + legible.List(facts)
}
