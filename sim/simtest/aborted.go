package simtest

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/jobsim/jobsim/internal/casetest"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim/explore"
)

// This file writes the report of a search in which a case could not be completed.

// describeAbort returns the error to report for the aborted case cr.
func (x *programSearch) describeAbort(cr *caseRun) error {
	name := cr.trial.Case()
	details := paragraphs(cr.journal.String(), cr.describeOutput(), strings.Join(x.sortedRemarks(), "\n"), x.replayLine(name))
	return fmt.Errorf("case %s cannot be completed: %w\n\n%s", name, cr.abortErr, details)
}

// describeStop returns the report of a search that a case has stopped.
func (x *programSearch) describeStop() string {
	x.t.Helper()
	report := explore.Report{Results: x.resultsSoFar, Smallest: new(explore.Result)}
	if x.firstHang != nil {
		report.Smallest.Err = x.firstHang
	}
	x.warnOfPanic(report, true)
	failures := paragraphs(describeOtherFailures(report), x.describeFailingPanic(report))
	switch {
	case x.firstHang != nil:
		return paragraphs(x.firstHang.Error(), describeGoingOn(report), failures, "The search then stopped, because "+x.stopErr.Error())
	case len(report.Results) > 1:
		return paragraphs(x.stopErr.Error(), failures, fmt.Sprintf("The search stopped after %d cases.", len(report.Results)))
	}
	return x.stopErr.Error()
}

// describeHang returns the report of a search that has gone on after a hang.
func (x *programSearch) describeHang(s explore.Search, report explore.Report, isCutShort bool) string {
	x.t.Helper()
	report.Smallest = &explore.Result{Err: x.firstHang} // the failure that is shown in full
	x.askForStacks(report)
	if x.sharesStateBetweenCases(s) || x.stopErr != nil { // the repetition may hang too
		return paragraphs(x.firstHang.Error(), "The undisturbed case behaves differently after the search, so the cases seem to share state, "+
			"and their results are left out. Create all fakes inside the setup function, and keep no state in package variables.")
	}
	x.warnOfPanic(report, true)
	timeNote := x.timeLimit.Note()
	if isCutShort {
		timeNote = fmt.Sprintf("The search then stopped, because %v. Raise -timeout, or lower Search.Budget.", casetest.ErrOutOfTime)
	}
	return paragraphs(x.firstHang.Error(), describeGoingOn(report), describeOtherFailures(report),
		x.describePlaces(report), x.describeFailingPanic(report), timeNote)
}

// describeGoingOn says how many cases a search with a hang has tried, and on how many it has given up.
func describeGoingOn(report explore.Report) string {
	extent := "a sample of"
	if report.Exhaustive && len(report.Skipped) == 0 {
		extent = "all"
	}
	text := fmt.Sprintf("The search went on, and tried %s %d cases.", extent, len(report.Results))
	long := slices.DeleteFunc(slices.Clone(report.Results), func(r explore.Result) bool { return !errors.Is(r.Err, errLongCase) })
	if len(long) == 0 {
		return text
	}
	return text + fmt.Sprintf(" It gave up on %s, such as %s. A long case may hang too, or only be slow.",
		legible.Count(len(long), "long case"), long[0].Case)
}
