package whatif

import (
	"context"
	"slices"
	"strings"

	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim/explore"
)

const (
	// maxChanges is the most changes that Fix combines.
	maxChanges = 4
	// maxAttempts is the most sets of changes that Fix tries.
	maxAttempts = 24
)

// A Fix is the smallest set of changes with which a Job meets its requirements.
type Fix struct {
	// Changes is empty if no such set was found. Obstacle then says why, in sentences.
	Changes  []Proposal
	Obstacle string
}

// Fix searches for the fewest changes with which the Job meets the requirements; see [Report.Require].
// r must have been assessed. Each set of changes is checked with the run time that whatif would assume
// for the changed manifest.
func (r *Report) Fix(ctx context.Context, requirements []string, nodeGone bool) (Fix, error) {
	var err error
	isCached := len(r.fix.Changes) > 0 || r.fix.Obstacle != ""
	if !isCached {
		*r.fix, err = r.searchFix(ctx, requirements, nodeGone)
	}
	return *r.fix, err
}

// An attempt is a set of changes that does not meet the requirements yet, and the report with those changes.
type attempt struct {
	changes []candidate
	report  *Report
}

// searchFix tries sets of changes breadth first, and returns the first set that meets the requirements.
// It extends each set that falls short with the remedies for the weaknesses that remain.
func (r *Report) searchFix(ctx context.Context, requirements []string, nodeGone bool) (Fix, error) {
	obstacle := "No change that jobsim knows is enough."
	tried := map[string]bool{}
	queue := []attempt{{report: r}}
	for len(queue) > 0 {
		current := queue[0]
		queue = queue[1:]
		if len(current.changes) >= maxChanges {
			break
		}
		candidates, advice := current.report.remediesForBroken()
		if len(advice) > 0 {
			obstacle = "It needs a change that jobsim cannot write. " + advice[0].Change
		}
		for _, c := range candidates {
			changes := withCandidate(current.changes, c)
			key := keyOf(changes)
			if tried[key] || len(tried) >= maxAttempts {
				continue
			}
			tried[key] = true
			after, err := r.checkChanges(ctx, changes, requirements, nodeGone)
			if err != nil {
				return Fix{}, err
			}
			if after == nil {
				continue
			}
			if len(after.Broken) == 0 {
				return r.fixOf(ctx, changes, after)
			}
			after.findWeaknesses()
			queue = append(queue, attempt{changes: changes, report: after})
		}
	}
	return Fix{Obstacle: obstacle}, nil
}

// withCandidate returns a copy of the changes in which c replaces any change of the same field. The
// result is sorted by path.
func withCandidate(changes []candidate, c candidate) []candidate {
	result := filter(changes, func(other candidate) bool { return other.path != c.path })
	result = append(result, c)
	slices.SortFunc(result, func(a, b candidate) int { return strings.Compare(a.path, b.path) })
	return result
}

// keyOf returns a string that identifies a sorted set of changes.
func keyOf(changes []candidate) string {
	var key strings.Builder
	for _, c := range changes {
		key.WriteString(c.change())
	}
	return key.String()
}

// checkChanges runs the cases with the changes, and checks the requirements. It returns the new report,
// or nil if the changed manifest is invalid.
func (r *Report) checkChanges(ctx context.Context, changes []candidate, requirements []string, nodeGone bool) (*Report, error) {
	proposals := legible.Each(changes, newProposal)
	after, err := r.input.exploreWith(ctx, r.search, proposals)
	if err != nil || after == nil {
		return nil, err
	}
	for _, requirement := range requirements {
		after.Require(requirement, nodeGone)
	}
	return after, nil
}

// remediesForBroken returns the remedies for the weaknesses that break a requirement.
func (r *Report) remediesForBroken() ([]candidate, []Advice) {
	var allCandidates []candidate
	var allAdvice []Advice
	for _, w := range r.Weaknesses {
		if !slices.ContainsFunc(r.casesOf(w.Kind), r.breaksRequirement) {
			continue
		}
		candidates, advice := r.remedies(w)
		// The remedy for a replaced Job is concurrencyPolicy Forbid, which is only offered with a deadline.
		isReplaced := w.Kind == Replaced || r.undisturbed().Has(explore.Deleted)
		if isReplaced && len(candidates) == 0 {
			candidates, _ = r.deadline()
		}
		allCandidates = append(allCandidates, candidates...)
		allAdvice = append(allAdvice, advice...)
	}
	return allCandidates, allAdvice
}

// breaksRequirement reports whether a case that shows a weakness breaks any requirement in r.Broken.
func (r *Report) breaksRequirement(c *Case) bool {
	const nodeGone = false // no field copes with a lost node
	for requirement := range r.Broken {
		if c == r.undisturbed() { // the Job never completes, so it meets no requirement
			return true
		}
		if r.tests(c, requirement, nodeGone) && breaks(c, requirement) {
			return true
		}
	}
	return false
}

// fixOf returns the Fix that consists of the changes. after is the report with those changes. The cost
// of the last change also states what the changes make worse together.
func (r *Report) fixOf(ctx context.Context, changes []candidate, after *Report) (Fix, error) {
	proposals := legible.Each(changes, newProposal)
	var afterLong *Report
	if r.long != nil {
		var err error
		afterLong, err = r.long.with(ctx, proposals...)
		if afterLong == nil {
			return Fix{Obstacle: "The changes that would help keep a long run from completing."}, err
		}
	}
	var combined Proposal
	combined.compare(r, after, afterLong)
	var covered []string
	for _, c := range changes {
		covered = append(covered, c.covers...)
	}
	last := &proposals[len(proposals)-1]
	last.Cost += r.furtherCost(combined.Worsens, covered)
	return Fix{Changes: proposals}, nil
}
