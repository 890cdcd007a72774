package firstrun

import "github.com/jobsim/jobsim/sim/workload"

// HasOnlyResponses reports whether an outcome comes from a Workload rule that sets only onTerm or onProbe.
// Such a rule says how the container responds to SIGTERM or to probes, but not how its run ends.
func HasOnlyResponses(o workload.Outcome) bool {
	endIsNotFromRule := o.Assumed || o.FollowTerm // the end is a guess, or follows from the command
	hasResponse := o.Term != nil || hasOnProbe(o)
	return endIsNotFromRule && hasResponse
}

// WithResponses returns o with the responses to SIGTERM and to probes copied from source. A response
// is copied only if a rule's onTerm or onProbe has set it.
func WithResponses(o, source workload.Outcome) workload.Outcome {
	if source.Term != nil {
		o.Term = source.Term
	}
	if hasOnProbe(source) {
		o.Health = source.Health
	}
	return o
}

// hasOnProbe reports whether the outcome's probe results come from a rule's onProbe. Results with
// FollowExec come from the command of an exec probe instead.
func hasOnProbe(o workload.Outcome) bool { return o.Health != nil && !o.Health.FollowExec }
