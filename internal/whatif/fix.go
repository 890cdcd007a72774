package whatif

import (
	"context"
	"slices"
	"strings"

	"github.com/jobsim/jobsim/internal/text/legible"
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

// Fix searches for the fewest changes with which the Job meets the requirements. The arguments are as in
// [Report.Require], and [Report.Assess] must have been called. If the Job's run time is unknown, Fix
// guesses it again for each changed manifest, as whatif would if the user ran it on that manifest. The
// result is cached, so later calls ignore their arguments.
func (r *Report) Fix(ctx context.Context, requirements []string, countsNodeGone bool) (Fix, error) {
	var err error
	isCached := len(r.fix.Changes) > 0 || r.fix.Obstacle != ""
	if !isCached {
		*r.fix, err = r.searchFix(ctx, requirements, countsNodeGone)
	}
	return *r.fix, err
}

// An attempt is a set of changes that does not meet the requirements yet, and the report with those changes.
type attempt struct {
	changes      []candidate
	report       *Report
	hasLintError bool
}

// searchFix searches breadth first for a set of manifest changes that meets the requirements, and returns
// the first such set. If a set is not enough, searchFix extends it with each remedy for the remaining
// weaknesses. If it finds no set within maxChanges and maxAttempts, the Fix has only an Obstacle.
func (r *Report) searchFix(ctx context.Context, requirements []string, countsNodeGone bool) (Fix, error) {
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
		if current.hasLintError { // more retries may need a longer deadline
			longer, _ := current.report.deadlineRemedy()
			candidates = append(candidates, longer...)
		}
		if len(advice) > 0 {
			obstacle = "It needs a change that jobsim cannot write. " + advice[0].Change
		}
		for _, c := range candidates {
			changes := withCandidate(current.changes, r.withOwnCost(c))
			key := keyOf(changes)
			if tried[key] || len(tried) >= maxAttempts {
				continue
			}
			tried[key] = true
			after, err := r.checkChanges(ctx, changes, requirements, countsNodeGone)
			if err != nil {
				return Fix{}, err
			}
			if after == nil { // the changed manifest is invalid
				continue
			}
			hasLintError, err := r.causesLintError(ctx, legible.Each(changes, newProposal))
			if err != nil {
				return Fix{}, err
			}
			if len(after.Broken) == 0 && !hasLintError {
				return r.fixOf(ctx, changes, after)
			}
			after.findWeaknesses()
			queue = append(queue, attempt{changes: changes, report: after, hasLintError: hasLintError})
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
func (r *Report) checkChanges(ctx context.Context, changes []candidate, requirements []string, countsNodeGone bool) (*Report, error) {
	proposals := legible.Each(changes, newProposal)
	after, err := r.input.exploreWith(ctx, r.search, proposals)
	if err != nil || after == nil {
		return nil, err
	}
	for _, requirement := range requirements {
		after.Require(requirement, countsNodeGone)
	}
	return after, nil
}

// remediesForBroken returns the remedies for each weakness whose cases break a requirement in r.Broken.
func (r *Report) remediesForBroken() ([]candidate, []Advice) {
	var allCandidates []candidate
	var allAdvice []Advice
	for _, w := range r.Weaknesses {
		if !slices.Contains(r.Breaking, w.Kind) {
			continue
		}
		candidates, advice := r.remedies(w)
		// If the CronJob's next run replaces the Job, the remedy is concurrencyPolicy Forbid. That is a
		// candidate only if the Job has a deadline, so propose the deadline first. searchFix adds Forbid later.
		if slices.Contains(advice, forbidWithDeadline) {
			candidates, _ = r.deadlineRemedy()
		}
		allCandidates = append(allCandidates, candidates...)
		allAdvice = append(allAdvice, advice...)
	}
	return allCandidates, allAdvice
}

// fixOf returns the Fix for changes that meet the requirements. The argument after is the report with
// those changes applied. If the Job's run time is unknown, fixOf also tries the changes with the long
// guess for it. If the Job then does not complete, the Fix has an Obstacle and no changes.
func (r *Report) fixOf(ctx context.Context, changes []candidate, after *Report) (Fix, error) {
	proposals := legible.Each(changes, newProposal)
	var afterLong *Report
	if r.withLongRunTime != nil {
		var err error
		afterLong, err = r.withLongRunTime.rerunWith(ctx, proposals...)
		if afterLong == nil {
			return Fix{Obstacle: "The changes that would help keep a long run from completing."}, err
		}
	}

	// The harm that the changes add together is stated once, in the cost of the last change.
	var combined Proposal
	combined.setEffects(r, after, afterLong)
	var alreadyStated []string
	for _, c := range changes {
		alreadyStated = append(alreadyStated, c.failuresInCost...)
	}
	last := &proposals[len(proposals)-1]
	last.Cost += r.costOfAddedHarm(combined.Worsens, alreadyStated)
	return Fix{Changes: proposals}, nil
}
