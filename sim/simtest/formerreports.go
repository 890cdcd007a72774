package simtest

import (
	"cmp"
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/jobsim/jobsim/sim/explore"
)

// A Scenario.WantFailure may quote the report of an earlier release. This file restores such reports, which are
// never printed.

// formerWording restores the reasons that an explanation quotes for a failed sync, or for a CronJob without Jobs. A
// WantFailure from an earlier release may quote them too.
var formerWording = strings.NewReplacer(
	": the controller will retry, and does not count this as a pod failure", ": no failure of the Job, and tried again later",
	": the controller will retry", ": tried again later",
	"the API server refused the status, and the controller will retry", "the status is refused, and tried again later",
	"a known bug in Kubernetes keeps a suspended Job from finishing", "that a suspended Job cannot finish is a known fault of Kubernetes",
	"the schedule matches no time", "the schedule has no slot",
	"after a clock change, the schedule keeps returning the same time", "since a clock change the schedule comes to the same slot again and again",
	"exists, but does not belong to the CronJob: the controller creates no Job,", "exists and is not the CronJob's: none is created,",
	"waits for a change or the next resync", "the CronJob is not looked at until something changes, or the next resync",
)

// formerReportsOf returns what earlier releases printed for a failed search. end is the end of today's report.
func (x *programSearch) formerReportsOf(report explore.Report, end string) []string {
	isVariant := func(r explore.Result) bool { return failsOneOperation(r.Case) }
	report.Results = slices.DeleteFunc(slices.Clone(report.Results), isVariant)
	smallest := report.Smallest.Err.Error()
	if f, ok := errors.AsType[*caseFailure](report.Smallest.Err); ok {
		smallest = cmp.Or(f.formerText, smallest)
	}
	var reports []string
	for _, others := range []string{describeOtherFailures(report), describeFirstFailures(report)} {
		text := paragraphs(withoutOperations(x.summary(report)), smallest, others, end)
		reports = append(reports, text, formerWording.Replace(text))
	}
	return reports
}

// callWithOperation matches the label of a call to AWS. Its group is the call's name.
var callWithOperation = regexp.MustCompile(`(POST /\S*) [A-Z]\w*`)

func withoutOperations(text string) string { return callWithOperation.ReplaceAllString(text, "$1") }

// withoutOperations returns a copy of the journal that names no AWS operation. Its table may wrap its lines and
// count retries differently.
func (j journal) withoutOperations() journal {
	j = slices.Clone(j)
	for i := range j {
		j[i].text = withoutOperations(j[i].text)
	}
	return j
}
