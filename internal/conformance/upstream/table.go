package main

import (
	"fmt"
	"strings"
)

// result is the outcome of one upstream test.
type result struct {
	suite, test string
	passed      bool
	attempts    int    // number of times the test was run
	log         string // path of the file with the test's output
}

type finding string

const (
	passed        finding = "passed"
	provesNothing finding = "passed, proves nothing"
	failed        finding = "failed"
	notApplicable finding = "does not apply"
)

const (
	noController  = "a controller that does nothing passes it, too"
	noWorkloadAPI = "it needs the Workload API, which jobsim does not have"
)

// empty lists the tests that pass even with a controller that does nothing. To find them, use go run
// ./upstream -controller idle.
var empty = map[string]bool{
	"TestManagedBy_UsingReservedJobFinalizers":                     true,
	"TestMutableSchedulingDirectivesForSuspendedJobsNotYetStarted": true,
	"TestMutablePodResourcesForSuspendedJobsNotYetStarted":         true,
}

// workloads lists the gang scheduling tests, which need the Workload API and are skipped.
var workloads = map[string]bool{
	"TestJobGangScheduling":               true,
	"TestJobGangSchedulingElasticScaling": true,
	"TestJobGangSchedulingSuspendResume":  true,
	"TestJobDelegatedPodGroup":            true,
}

func (r result) finding() finding {
	switch {
	case workloads[r.test]:
		return notApplicable
	case !r.passed:
		return failed
	case empty[r.test]:
		return provesNothing
	}
	return passed
}

// why returns the note printed after a test's outcome, such as the reason for a skip or the path of a log.
func (r result) why() string {
	text := map[finding]string{provesNothing: ": " + noController, notApplicable: ": " + noWorkloadAPI, failed: ": see " + r.log}[r.finding()]
	if r.passed && r.attempts > 1 {
		text += fmt.Sprintf(" (run %d times)", r.attempts)
	}
	return text
}

// table formats the results as a Markdown table, followed by the totals.
func table(all []result) string {
	var b strings.Builder
	sum := map[finding]int{}
	b.WriteString("| test | result |\n| --- | --- |\n")
	for _, r := range all {
		sum[r.finding()]++
		fmt.Fprintf(&b, "| %s/%s | %s%s |\n", r.suite, r.test, r.finding(), r.why())
	}
	fmt.Fprintf(&b, "\n%d tests: %d passed, %d passed and prove nothing, %d failed, %d do not apply\n",
		len(all), sum[passed], sum[provesNothing], sum[failed], sum[notApplicable])
	return b.String()
}
