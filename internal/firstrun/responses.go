package firstrun

import "github.com/jobsim/jobsim/sim/workload"

// HasOnlyResponses reports whether an outcome comes from a rule that has only onTerm or onProbe. Such
// a rule does not say how the run ends.
func HasOnlyResponses(o workload.Outcome) bool {
	endIsNotFromRule := o.Assumed || o.FollowTerm // the end is a guess, or follows from the command
	hasResponse := o.Term != nil || hasOnProbe(o)
	return endIsNotFromRule && hasResponse
}

// WithResponses returns the outcome o with the onTerm and onProbe of the rule that gave the outcome from.
func WithResponses(o, from workload.Outcome) workload.Outcome {
	o.Term = from.Term
	if hasOnProbe(from) {
		o.Health = from.Health
	}
	return o
}

// hasOnProbe reports whether a rule has set how the run responds to probes, so that the response does
// not follow from the command of an exec probe.
func hasOnProbe(o workload.Outcome) bool { return o.Health != nil && !o.Health.FollowExec }
