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

// keepsState reports whether the program seems to keep state from one case to the next, which can hide
// a bug or fail an innocent case. It repeats the undisturbed case after a search. The program keeps
// state if all repetitions behave alike, but not as the first run did.
func (x *programSearch) keepsState(s explore.Search) bool {
	const repetitions = 100 // so many that a program with random behavior is told apart
	s.Case = "none"
	s.Progress = nil
	for i := range repetitions {
		previous := x.latest
		_, err := s.Explore(x.t.Context()) // sets x.latest
		if err != nil || x.misuse != nil {
			return false
		}
		isUnchanged := x.latest == x.first
		isRandom := i > 0 && x.latest != previous
		if isUnchanged || isRandom {
			return false
		}
	}
	return true
}
