package explain

import (
	"slices"
	"time"

	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/diagnosis"
)

// exitTerminated is the exit code of a process that SIGTERM has ended.
const exitTerminated = 128 + 15

// assumedStops holds what was assumed about the responses of a Job's containers to SIGTERM.
type assumedStops struct {
	// containers names the containers that got the default response before the outcome was decided.
	// decisive names those that would have changed how their pod counts by ignoring the signal.
	containers, decisive []string
	// count is the number of default responses, and grace is the longest grace period among them.
	count int
	grace time.Duration
	// followed is the first stop at which a command was followed under an assumption.
	followed diagnosis.AssumedStop
}

// AssumedStop records that the response of a pod's container to SIGTERM rests on an assumption.
func (r *Record) AssumedStop(p *pod.Pod, stop diagnosis.AssumedStop) {
	s := &r.stops
	if len(stop.Facts) > 0 {
		if s.followed.Container == "" {
			s.followed = stop
		}
		return
	}
	// The Job controller does not wait for a pod that it has already counted as failed.
	if r.decision() != nil || r.hasEnded(p) {
		return
	}
	s.count++
	s.grace = max(s.grace, stop.Grace)
	s.containers = appendOnce(s.containers, stop.Container)
	exitCodeMatters := r.actionOn(p, stop.Container, exitTerminated) != r.actionOn(p, stop.Container, exitKilled)
	if stop.WouldSucceed || exitCodeMatters {
		s.decisive = appendOnce(s.decisive, stop.Container)
	}
}

func appendOnce(names []string, name string) []string {
	if slices.Contains(names, name) {
		return names
	}
	return append(names, name)
}

// actionOn returns what the podFailurePolicy does if the pod fails and the container has the exit code.
func (r *Record) actionOn(p *pod.Pod, container string, code int32) job.PodFailurePolicyAction {
	end := pod.ContainerState{Terminated: &pod.ContainerStateTerminated{ExitCode: code}}
	statuses := []pod.ContainerStatus{{Name: container, State: end}}
	failed := pod.Pod{Status: pod.Status{Conditions: p.Status.Conditions, ContainerStatuses: statuses}}
	j := job.Job{Spec: r.Job.Spec}
	if i, ok := j.PodFailurePolicyRuleFor(&failed); ok {
		return r.Job.Spec.PodFailurePolicy.Rules[i].Action
	}
	return job.ActionCount
}

// mayMissDeadline reports whether the Job's outcome was decided so shortly before its deadline that
// the grace periods of the default responses could have used up the rest.
func (r *Record) mayMissDeadline() bool {
	c := r.decision()
	if c == nil || c.Reason == job.ReasonDeadlineExceeded || c.Job.Spec.ActiveDeadlineSeconds == nil {
		return false
	}
	start := field.ValueOr(c.Job.Status.StartTime, r.Job.Created)
	deadline := start.Add(apitime.Seconds(*c.Job.Spec.ActiveDeadlineSeconds))
	left := deadline.Sub(c.At)
	// The pods that run side by side also stop side by side.
	parallelism := max(1, int(field.ValueOr(c.Job.Spec.Parallelism, 1)))
	waves := (r.stops.count + parallelism - 1) / parallelism // rounded up
	return waves > 0 && r.stops.grace >= left/time.Duration(waves)
}

// sayAssumedStops adds a sentence if the outcome depends on the default response to SIGTERM, and
// another if a command's response was followed under an assumption.
func (w *writer) sayAssumedStops() {
	names := w.stops.decisive
	if w.mayMissDeadline() {
		names = w.stops.containers
	}
	if n := len(names); n > 0 {
		w.say("The outcome depends on the assumption that %s %s at once on SIGTERM, with code 143; a process without a handler does not (see onTerm)",
			containerList(names), pick(n, "exits", "exit"))
	}
	if stop := w.stops.followed; stop.Container != "" {
		w.say("For the response of container %s to SIGTERM, jobsim assumed that %s", stop.Container,
			legible.Line(legible.List(legible.Items(stop.Facts, legible.MaxNames))))
	}
}
