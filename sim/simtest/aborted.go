package simtest

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/jobsim/jobsim/internal/search/casetest"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim/explore"
)

// This file writes the report of a search in which a case could not be completed.

// describeAbort returns the error to report for the aborted case cr.
func (x *programSearch) describeAbort(cr *caseRun) error {
	name := cr.trial.Case()
	omitted := cr.omitLaterJobs()
	remarks := strings.Join(x.sortedRemarks(), "\n")
	details := paragraphs(cr.journal.String(), omitted, cr.describeOutput(), describeMessages(cr.firstMessages), remarks, x.replayLine(name))
	return fmt.Errorf("case %s cannot be completed: %w\n\n%s", name, cr.abortErr, details)
}

// omitLaterJobs removes the steps and the output of the Jobs that a CronJob has started during a hang, except the
// first of those Jobs and the Job of cr.hung. It returns a sentence that says so, or "" if it has removed nothing.
func (cr *caseRun) omitLaterJobs() string {
	if cr.hung == nil {
		return ""
	}
	shownJobs, omittedJobs, omittedPods := map[string]bool{}, map[string]bool{}, map[string]bool{}
	var hasHangBegun, hasNextJob bool
	for _, p := range cr.processes {
		switch name := p.attempt.Job; {
		case shownJobs[name]:
		case !hasNextJob || name == cr.hung.attempt.Job:
			shownJobs[name] = true
			hasNextJob = hasHangBegun
		default:
			omittedJobs[name], omittedPods[p.attempt.Pod] = true, true
			p.output = nil
		}
		hasHangBegun = hasHangBegun || !p.ended.Load()
	}
	if len(omittedJobs) == 0 {
		return ""
	}
	cr.journal = slices.DeleteFunc(cr.journal, func(e entry) bool { return omittedPods[e.pod] })
	return fmt.Sprintf("The report leaves out %s.", legible.Count(len(omittedJobs), "later Job"))
}

// maxMessages is how many of the test's messages the report of an aborted case shows.
const maxMessages = 10

// describeMessages lists the messages in one line each, or returns "" if there is none.
func describeMessages(messages []string) string {
	if len(messages) == 0 {
		return ""
	}
	lines := legible.Each(messages, shortLine)
	if len(lines) > maxMessages {
		lines = append(lines[:maxMessages], "...")
	}
	return "Until then, the test had logged:\n  " + strings.Join(lines, "\n  ")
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
	sharesState := x.sharesStateBetweenCases(s)
	repetitionHangs := x.stopErr != nil && !errors.Is(x.stopErr, errUnfinished)
	if sharesState || repetitionHangs {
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
	long := legible.Where(report.Results, func(r explore.Result) bool { return errors.Is(r.Err, errLongCase) })
	if len(long) == 0 {
		return text
	}
	return text + fmt.Sprintf(" It gave up on %s, such as %s. A long case may hang too, or only be slow.",
		legible.Count(len(long), "long case"), long[0].Case)
}
