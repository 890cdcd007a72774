package ours

import (
	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/util/clone"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// Lens injects errors into jobsim's trace, as if jobsim stored objects or worded messages wrongly. Tests use it to
// check that the comparison with Kubernetes detects such errors. A nil function changes nothing. The functions receive
// deep copies.
type Lens struct {
	// Job and Pod modify each revision of a Job or pod before it is recorded in the trace.
	Job func(*job.Job)
	Pod func(*pod.Pod)
	// Event modifies an event before it is recorded. If it returns false, the event is left out of the trace.
	Event func(*jobsim.Event) bool
	// Refusal receives the API server's reasons for rejecting a request, and returns the reasons to record instead. If
	// it returns nil, the rejection is left out of the trace.
	Refusal func(why []string) []string
}

func (l Lens) job(j *job.Job) *job.Job { return changed(j, l.Job) }

func (l Lens) pod(p *pod.Pod) *pod.Pod { return changed(p, l.Pod) }

func changed[T any](o *T, change func(*T)) *T {
	if change == nil {
		return o
	}
	o = clone.Of(o)
	change(o)
	return o
}

func (l Lens) event(e *jobsim.Event) bool { return l.Event == nil || l.Event(e) }

func (l Lens) refusal(why []string) []string {
	if l.Refusal == nil {
		return why
	}
	return l.Refusal(why)
}
