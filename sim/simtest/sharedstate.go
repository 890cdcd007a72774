package simtest

import (
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim/explore"
)

// A behavior summarizes one run of a case, so that two runs can be compared.
type behavior struct {
	steps  int
	failed bool
}

// String returns a phrase such as "passed after 2 steps".
func (b behavior) String() string {
	verdict := "passed"
	if b.failed {
		verdict = "failed"
	}
	return verdict + " after " + legible.Count(b.steps, "step")
}

// sharesStateBetweenCases reports whether the program seems to keep state from one case to the next, which
// can hide a bug or fail a correct case. It is called after a search, and repeats the undisturbed case.
// It returns true if all repetitions agree with each other, but differ from the search's first run.
func (x *programSearch) sharesStateBetweenCases(s explore.Search) bool {
	const repetitions = 100 // enough that a random program is unlikely to behave alike in all of them
	for i := range repetitions {
		previous := x.latestBehavior
		_, err := x.rerun(s, undisturbed, i == 0) // sets x.latestBehavior
		if err != nil || x.stopErr != nil {
			return false
		}
		matchesFirstRun := x.latestBehavior == x.firstBehavior
		repetitionsDiffer := i > 0 && x.latestBehavior != previous // the program is just random
		if matchesFirstRun || repetitionsDiffer {
			return false
		}
	}
	return true
}
