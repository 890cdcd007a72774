package simtest

import (
	"errors"

	"github.com/jobsim/jobsim/internal/search/casetest"
	"github.com/jobsim/jobsim/sim/explore"
)

// reruns is how often a failing case is repeated, to see whether it always fails.
const reruns = 10

// findRepeatableFailure returns the first case other than report.Smallest that fails in every rerun, or nil.
func (x *programSearch) findRepeatableFailure(s explore.Search, report explore.Report) *explore.Result {
	for _, r := range report.Results {
		alwaysFails := r.Err != nil && r.Case != report.Smallest.Case
		for i := 0; alwaysFails && i < reruns; i++ {
			alwaysFails, _ = x.failsAgain(s, r.Case, i == 0)
		}
		if alwaysFails {
			return &r
		}
	}
	return nil
}

// failsAgain runs the named case once more, and reports whether it fails. hasRun is false if no time was left.
func (x *programSearch) failsAgain(s explore.Search, name string, waitsLong bool) (fails, hasRun bool) {
	report, err := x.rerun(s, name, waitsLong)
	return err == nil && report.Smallest != nil, !errors.Is(err, casetest.ErrOutOfTime)
}

// rerun runs the named case once more. If waitsLong is set, a broker gets as much time as in a replay.
func (x *programSearch) rerun(s explore.Search, name string, waitsLong bool) (*explore.Report, error) {
	s.Case = name
	s.Progress = nil // reruns are not reported as progress
	x.waitsLong = waitsLong
	defer func() { x.waitsLong = false }()
	return s.Explore(x.t.Context())
}
