package simenv

import "fmt"

// isUnderway reports whether the run has neither failed nor ended. What the operator does later is not judged.
func (m *monitor) isUnderway() bool { return !m.hasFailed() && !m.journal.isClosed() }

// findEarliestFault sets m.earliestFault for a run with Scenario.Result that has failed. The operator must have stopped.
//
// Reports and duplicate Jobs are judged only at the end of a run, so the failure that was noticed first may be a
// consequence. findEarliestFault sets that failure aside, and judges them in the order in which they have happened.
func (x *exploration) findEarliestFault(m *monitor) {
	noticed, warnings := m.firstFailure.Swap(nil), m.warnings
	defer func() { m.earliestFault, m.warnings = m.firstFailure.Swap(noticed), warnings }()

	reports := m.result.reports
	if x.undisturbedJobs == nil { // no undisturbed run has reached its end
		if !m.spec.isUndisturbed() || len(reports) == 0 {
			return
		}
		x.undisturbedJobs = reports[len(reports)-1].jobs
		defer func() { x.undisturbedJobs = nil }()
	}
	for _, e := range reports {
		x.checkDuplicates(m, e.jobs)
		x.judge(m, e)
	}
	if !m.spec.isUndisturbed() {
		x.checkDuplicates(m, m.tracker.jobs)
	}
}

// failure returns the verdict and the text of the finished run, with its earliest fault first, or nil if it has passed.
func (m *monitor) failure() *failure {
	noticed := m.firstFailure.Load()
	if noticed == nil {
		return nil
	}
	f := &failure{verdict: noticed.verdict, text: trimTraces(noticed.text)}
	if earliest := m.earliestFault; earliest != nil && earliest.text != noticed.text {
		f.verdict = earliest.verdict
		f.text = fmt.Sprintf("%s\nThe case also has this fault, which may be a consequence:\n%s", earliest.text, f.text)
	}
	return f
}
