package scenario

import "strings"

// outcomes lists the results, such as a completed Job, that the test counts to report what its scenarios covered. A
// result is counted if a trace entry contains its text, in which "…" matches any characters.
var outcomes = []struct{ name, text string }{
	{"→ Complete", "[Complete=True"},
	{"→ BackoffLimitExceeded", "[Failed=True BackoffLimitExceeded"},
	{"→ DeadlineExceeded", "[Failed=True DeadlineExceeded"},
	{"→ PodFailurePolicy", "[Failed=True PodFailurePolicy"},
	{"→ MaxFailedIndexesExceeded", "[Failed=True MaxFailedIndexesExceeded"},
	{"→ FailedIndexes", "[Failed=True FailedIndexes"},
	{"→ SuccessPolicy", "[Complete=True SuccessPolicy"},
	{"→ pod of an index", "job-completion-index"},
	{"→ index failed again", `[batch.kubernetes.io/job-index-failure-count]=1`},
	{"→ ignored failure of an index", "job-index-ignored-failure-count"},
	{"→ Suspended", "[Suspended=True"},
	{"→ resumed", "[Suspended=False"},
	{"→ pod without room", "Unschedulable"},
	{"→ pod evicted from a lost node", "DeletionByTaintManager"},
	{"→ pods terminating", "terminating=1"},
	{"→ container restarted in place", "restartCount=1"},
	{"→ fourth failed pod", "failed=4"},
	{"→ pod failed with exit code 0", "status.phase=Failed…terminated.reason=Completed"},
	{"→ pod deleted", "deletionTimestamp="},
	{"→ job deleted in the foreground", "foregroundDeletion"},
	{"→ job removed", "job removed"},
	{"→ job refused", "job refused"},
	{"→ status refused", "status refused"},
}

// Coverage table labels for scenarios whose comparison was relaxed.
const (
	// Raced labels a scenario whose traces matched only after Kubernetes' controllers were forced to handle
	// simultaneous work in the same order as jobsim.
	Raced = "(race: jobsim takes another turn than the usual one)"
	// OnlyCounted marks a scenario in which some events were compared only by count.
	OnlyCounted = "(left out: all but the number of events that chance has combined)"
	// OtherWords labels a scenario in which the specs printed in validation errors were not compared, because the
	// Kubernetes release under test formats them differently.
	OtherWords = "(left out: the specs that refusals print, in the form of another release)"
)

// OutcomeNames returns the names of all results that the coverage table counts for Job scenarios, such as "→ Complete",
// and the labels of the relaxed comparisons.
func OutcomeNames() []string {
	names := []string{Raced, OnlyCounted, OtherWords}
	for _, o := range outcomes {
		names = append(names, o.name)
	}
	return names
}

// shows reports whether text contains a match for the pattern parts, in which "…" matches any characters.
func shows(text, parts string) bool {
	for part := range strings.SplitSeq(parts, "…") {
		_, rest, found := strings.Cut(text, part)
		if !found {
			return false
		}
		text = rest
	}
	return true
}

// Outcomes returns the coverage table rows that the trace counts toward: the results that it shows, such as a completed
// Job, and the ways in which its comparison was relaxed.
func (t *Trace) Outcomes() []string {
	var seen []string
	for _, o := range outcomes {
		for _, e := range t.Entries {
			if shows(e.Text, o.text) {
				seen = append(seen, o.name)
				break
			}
		}
	}
	return append(seen, t.relaxations()...)
}

// relaxations returns the labels of the ways in which the trace's comparison was relaxed.
func (t *Trace) relaxations() []string {
	var seen []string
	if t.leavesOut {
		seen = append(seen, OtherWords)
	}
	if t.onlyCounted {
		seen = append(seen, OnlyCounted)
	}
	if t.Raced {
		seen = append(seen, Raced)
	}
	return seen
}
