package job_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
)

const (
	perIndex5  = `spec: {completionMode: Indexed, completions: 5, parallelism: 5, backoffLimitPerIndex: 1}`
	isComplete = `status: {startTime: "2026-01-01T00:00:00Z", completionTime: "2026-01-01T00:00:09Z", conditions: [{type: SuccessCriteriaMet, status: "True"}, {type: Complete, status: "True"}]}`
	isFailed   = `status: {startTime: "2026-01-01T00:00:00Z", conditions: [{type: FailureTarget, status: "True"}, {type: Failed, status: "True"}]}`
)

// Each of the statusCases has a Job's spec, its current status, a patch to that status, the expected errors
// and a description.
var statusCases = []updateCase{
	{``, started, `status: {active: 1, ready: 1}`, "", "a pod is ready"},
	{``, started, isComplete, "", "the end"},
	{``, started, isFailed, "", "the other end"},
	{``, ``, `status: {active: -1}`, "status.active: Invalid value: -1: must be greater than or equal to 0", "a count"},
	{``, ``, `status: {active: 1, ready: 2}`, "status.ready: Invalid value: 2: cannot set more ready pods than active", "ready pods are active ones"},
	{``, ``, `status: {uncountedTerminatedPods: {succeeded: [a], failed: [a]}}`, `status.uncountedTerminatedPods.failed[0]: Duplicate value: "a"`, "a pod ends once"},
	{``, ``, `status: {uncountedTerminatedPods: {failed: [""]}}`, `status.uncountedTerminatedPods.failed[0]: Invalid value: "": must not be empty`, "which pod?"},
	{suspended, stopped, `status: {conditions: [{type: FailureTarget, status: "True"}, {type: Failed, status: "True"}], startTime: null}`, "status.startTime: Required value: startTime is required for finished job", "a suspended Job cannot fail"},
	{``, started, `status: {conditions: [{type: Failed, status: "True"}]}`, "status.conditions: Invalid value: cannot set Failed=True condition without the FailureTarget=true condition", "FailureTarget comes first (KEP-3998)"},
	{``, started, `status: {completionTime: "2026-01-01T00:00:09Z"}`, `status.completionTime: Invalid value: "2026-01-01T00:00:09Z": cannot set completionTime when there is no Complete=True condition`, "not complete"},
	{``, isFailed, `status: {conditions: [{type: FailureTarget, status: "True"}]}`, "status.conditions: Invalid value: cannot disable the terminal Failed=True condition", "a finished Job stays finished"},
	{``, `status: {failed: 2}`, `status: {failed: 1}`, "status.failed: Invalid value: 1: cannot decrease the failed counter", "what has failed has failed"},
	{`spec: {completions: 5}`, `status: {succeeded: 2}`, `status: {succeeded: 1}`, "status.succeeded: Invalid value: 1: cannot decrease the succeeded counter", "nor a success"},
	{indexed5, `status: {succeeded: 2}`, `status: {succeeded: 1}`, "", "KEP-3715: but an Indexed Job may be made smaller"},
	{``, started, `status: {startTime: "2026-01-01T00:00:01Z"}`, `status.startTime: Invalid value: "2026-01-01T00:00:01Z": field is immutable for unsuspended job once set`, "the deadline counts from it"},
	{`spec: {completions: 5}`, ``, `status: {completedIndexes: "1"}`, `status.completedIndexes: Invalid value: "1": cannot set non-empty completedIndexes when non-indexed completion mode`, "no indexes"},
	{indexed5, ``, `status: {completedIndexes: "3,5"}`, `status.completedIndexes: Invalid value: "3,5": error parsing completedIndexes: too large index: "5"`, "indexes are below completions"},
	{indexed5, ``, `status: {failedIndexes: "1"}`, `status.failedIndexes: Invalid value: "1": cannot set non-null failedIndexes when backoffLimitPerIndex is null`, "without a limit per index none fails for good"},
	{perIndex5, ``, `status: {completedIndexes: "0,3-4", failedIndexes: "1-3"}`, `status.failedIndexes: Invalid value: "1-3": failedIndexes and completedIndexes overlap at index: 3`, "one or the other"},
	{perIndex5, `status: {completedIndexes: "3", failedIndexes: "3"}`, `status: {active: 1}`, "", "what is wrong already does not stop another change"},
}

func TestValidateStatusUpdate(t *testing.T) {
	for _, c := range statusCases {
		old := decodeJob(t, string(asJSON(t, stored(t, c.old))), c.since)
		j := decodeJob(t, string(asJSON(t, old)), c.patch)
		assert.Equal(t, c.want, lines(job.ValidateStatusUpdate(j, old)), "%s, %s: %s (%s)", c.old, c.since, c.patch, c.why)
	}
}

// statusErrors validates a patch to the status of a Job and returns the errors. status and patch are YAML
// flow mappings without the outer braces.
func statusErrors(t *testing.T, spec, status, patch string) string {
	t.Helper()
	old := decodeJob(t, string(asJSON(t, stored(t, spec))), "status: {"+status+"}")
	j := decodeJob(t, string(asJSON(t, old)), "status: {"+patch+"}")
	return lines(job.ValidateStatusUpdate(j, old))
}

// trueConditions returns the conditions field of a status in which these conditions are True.
func trueConditions(types ...job.ConditionType) string {
	var list []string
	for _, c := range types {
		list = append(list, `{type: `+string(c)+`, status: "True"}`)
	}
	return "conditions: [" + strings.Join(list, ", ") + "], "
}

const (
	startAt5      = `startTime: "2026-01-01T00:00:05Z", `
	startAt6      = `startTime: "2026-01-01T00:00:06Z", `
	completionAt4 = `completionTime: "2026-01-01T00:00:04Z", `
	completionAt5 = `completionTime: "2026-01-01T00:00:05Z", `
	completionAt9 = `completionTime: "2026-01-01T00:00:09Z", `
)

var (
	completeConditions = trueConditions(job.SuccessCriteriaMet, job.Complete)
	failedConditions   = trueConditions(job.FailureTarget, job.Failed)
)

func TestValidateStatusConditions(t *testing.T) {
	const (
		met, complete, target, failed = job.SuccessCriteriaMet, job.Complete, job.FailureTarget, job.Failed

		completeAndFailed = "cannot set Complete=True and Failed=true conditions"
		completeAndTarget = "cannot set Complete=True and FailureTarget=true conditions"
		metAndFailed      = "cannot set SuccessCriteriaMet=True and Failed=true conditions"
		metAndTarget      = "cannot set SuccessCriteriaMet=True and FailureTarget=true conditions"
		withoutTarget     = "cannot set Failed=True condition without the FailureTarget=true condition"
		withoutMet        = "cannot set Complete=True condition without the SuccessCriteriaMet=true condition"
	)
	type types = []job.ConditionType
	for _, c := range []struct {
		spec     string
		old, now types
		want     []string
	}{
		{"", nil, types{met}, nil},
		{"", nil, types{target}, nil},
		{"", types{met}, types{met, complete}, nil},
		{"", types{target}, types{target, failed}, nil},
		{"", nil, types{complete}, []string{withoutMet}},
		{"", types{complete}, types{complete}, nil},
		{"", types{failed}, types{failed}, nil},
		{"", types{failed}, types{failed, complete}, []string{completeAndFailed, withoutMet}},
		{"", types{complete}, types{complete, failed}, []string{completeAndFailed, withoutTarget}},
		{"", types{target}, types{target, complete}, []string{completeAndTarget, withoutMet}},
		{"", types{complete}, types{complete, target}, []string{completeAndTarget}},
		{"", types{complete, target, failed}, types{complete, target, failed}, nil},
		{"", types{met, failed}, types{met, failed}, []string{metAndFailed}},
		{"", types{met, target}, types{met, target}, []string{metAndTarget}},
		{"", types{target}, nil, []string{"cannot disable the terminal FailureTarget=True condition"}},
		{"", types{met, complete}, types{met}, []string{"cannot disable the terminal Complete=True condition"}},
		{"", types{met, complete}, types{complete}, []string{withoutMet, "cannot disable the SuccessCriteriaMet=True condition"}},
		{"", types{complete}, types{complete, met}, []string{"cannot set SuccessCriteriaMet=True for Job already has Complete=true conditions"}},
		{success("{succeededCount: 1}"), types{met}, types{met, complete}, nil},
		{success("{succeededCount: 1}"), types{complete}, types{complete},
			[]string{"cannot set Complete=True for Job with SuccessPolicy unless SuccessCriteriaMet=True"}},
	} {
		completion := "completionTime: null"
		if slices.Contains(c.now, complete) {
			completion = completionAt9
		}
		var want []string
		for _, detail := range c.want {
			want = append(want, "status.conditions: Invalid value: "+detail)
		}
		got := statusErrors(t, c.spec, startAt5+trueConditions(c.old...), trueConditions(c.now...)+completion)
		assert.Equal(t, strings.Join(want, "\n"), got, "from %v to %v", c.old, c.now)
	}
}

type statusCase struct{ why, spec, old, patch, want string }

func checkStatus(t *testing.T, cases []statusCase) {
	t.Helper()
	for _, c := range cases {
		assert.Equal(t, c.want, statusErrors(t, c.spec, c.old, c.patch), c.why)
	}
}

func TestValidateStatusTimes(t *testing.T) {
	const (
		required    = "status.completionTime: Required value: completionTime is required for Complete jobs"
		noStart     = "status.startTime: Required value: startTime is required for finished job"
		fixedStart  = `status.startTime: Invalid value: "2026-01-01T00:00:06Z": field is immutable for unsuspended job once set`
		invalidAt4  = `status.completionTime: Invalid value: "2026-01-01T00:00:04Z": `
		beforeStart = invalidAt4 + "must be equal to or after `startTime`"
		resumed     = `conditions: [{type: Suspended, status: "False"}], `
	)
	paused := trueConditions(job.Suspended)
	checkStatus(t, []statusCase{
		{"completion at the start", "", startAt5, completeConditions + completionAt5, ""},
		{"completion before the start", "", startAt5, completeConditions + completionAt4, beforeStart},
		{"a start after the completion", "", completeConditions + completionAt4, startAt5, beforeStart},
		{"Complete without a time", "", startAt5, completeConditions, required},
		{"the completion time is removed", "", startAt5 + completeConditions + completionAt9, "completionTime: null", required},
		{"the completion time is changed", "", completeConditions + completionAt9, completionAt4, invalidAt4 + "field is immutable"},
		{"Complete is removed, and its time stays", "", trueConditions(job.Complete) + startAt5 + completionAt9, "conditions: []",
			`status.completionTime: Invalid value: "2026-01-01T00:00:09Z": cannot set completionTime when there is no Complete=True condition` +
				"\nstatus.conditions: Invalid value: cannot disable the terminal Complete=True condition"},
		{"the first start", "", "", startAt5, ""},
		{"a suspended Job loses its start", suspended, startAt5, "startTime: null", ""},
		{"a finished Job loses its start", suspended, startAt5 + failedConditions, "startTime: null", noStart},
		{"a suspended Job without completions to make finishes", "spec: {suspend: true, completions: 0}", "", completeConditions + completionAt9, ""},
		{"a Job without completions to make must start", "spec: {completions: 0}", "", completeConditions + completionAt9, noStart},
		{"a suspended work queue must start", "spec: {suspend: true, parallelism: 2}", "", failedConditions, noStart},
		{"a resumed Job starts again", "", startAt5 + paused, startAt6 + resumed, ""},
		{"the Suspended condition stays True", "", startAt5 + paused, startAt6, fixedStart},
		{"the Suspended condition is removed", "", startAt5 + paused, startAt6 + "conditions: []", fixedStart},
		{"the Job was resumed earlier", "", startAt5 + resumed, startAt6, fixedStart},
	})
}

func TestValidateStatusCounts(t *testing.T) {
	const (
		active      = "status.active: Invalid value: 1: active>0 is invalid for finished job"
		terminating = "status.terminating: Invalid value: 1: terminating>0 is invalid for finished job"
		uncounted   = "status.uncountedTerminatedPods: Invalid value: %s: must be empty for finished job"
		listed      = "uncountedTerminatedPods: {succeeded: [a], failed: [b]}"
	)
	ended := startAt5 + failedConditions
	checkStatus(t, []statusCase{
		{"negative successes", indexed5, "", "succeeded: -1", "status.succeeded" + notNegative},
		{"negative failures", "", "failed: -1", "", "status.failed" + notNegative},
		{"negative ready pods", "", "", "ready: -1", "status.ready" + notNegative},
		{"negative terminating pods", "", "", "terminating: -1", "status.terminating" + notNegative},
		{"fewer active pods than ready pods", "", "active: 2, ready: 2", "active: 1", "status.ready: Invalid value: 2: cannot set more ready pods than active"},
		{"a Job finishes with an active pod", "", "active: 1", ended, active},
		{"a finished Job gets an active pod", "", ended, "active: 1", active},
		{"a running Job has a terminating pod", "", startAt5, "terminating: 1", ""},
		{"a Job finishes with a terminating pod", "", "terminating: 1", ended, terminating},
		{"a finished Job gets a terminating pod", "", ended, "terminating: 1", terminating},
		{"a Job finishes as its last pod ends", "", "terminating: 1", ended + "terminating: 0, uncountedTerminatedPods: {}", ""},
		{"a running Job has uncounted pods", "", startAt5, listed, ""},
		{"a Job finishes with uncounted pods", "", listed, ended, fmt.Sprintf(uncounted, `{"Succeeded":["a"],"Failed":["b"]}`)},
		{"a finished Job gets uncounted pods", "", ended, listed, fmt.Sprintf(uncounted, `{"Succeeded":["a"],"Failed":["b"]}`)},
		{"the uncounted successes change", "", ended + listed, "uncountedTerminatedPods: {succeeded: [c]}",
			fmt.Sprintf(uncounted, `{"Succeeded":["c"],"Failed":["b"]}`)},
		{"the uncounted failures change", "", ended + listed, "uncountedTerminatedPods: {failed: [c]}",
			fmt.Sprintf(uncounted, `{"Succeeded":["a"],"Failed":["c"]}`)},
		{"the uncounted pods are removed", "", ended + listed, "uncountedTerminatedPods: null", ""},
		{"invalid counts that do not change", "", ended + "active: 1, ready: 2, terminating: 1, " + listed, "failed: 1", ""},
		{"an Indexed Job that is not elastic loses a success", "spec: {completionMode: Indexed, completions: 5, parallelism: 2}", "succeeded: 2",
			"succeeded: 1", "status.succeeded: Invalid value: 1: cannot decrease the succeeded counter"},
		{"a NonIndexed Job is never elastic", "spec: {completions: 5, parallelism: 5}", "succeeded: 2",
			"succeeded: 1", "status.succeeded: Invalid value: 1: cannot decrease the succeeded counter"},
	})
}

func TestValidateStatusIndexes(t *testing.T) {
	const noCompletions = "spec: {completionMode: Indexed, parallelism: 2, backoffLimitPerIndex: 1}"
	invalid := func(failed, detail string) string {
		return fmt.Sprintf("status.failedIndexes: Invalid value: %q: %s", failed, detail)
	}
	overlap := func(failed, index string) string {
		return invalid(failed, "failedIndexes and completedIndexes overlap at index: "+index)
	}
	checkStatus(t, []statusCase{
		{"a NonIndexed Job loses its indexes", "", `completedIndexes: "0", failedIndexes: "0"`, "completedIndexes: null, failedIndexes: null", ""},
		{"the failed indexes are removed", perIndex5, `failedIndexes: "1"`, "failedIndexes: null", ""},
		{"the last index fails", perIndex5, "", `failedIndexes: "4"`, ""},
		{"a failed index is too large", perIndex5, "", `failedIndexes: "5"`, invalid("5", `error parsing failedIndexes: too large index: "5"`)},
		{"failed indexes are not parsed without a limit per index", indexed5, "", `failedIndexes: "5"`,
			invalid("5", "cannot set non-null failedIndexes when backoffLimitPerIndex is null")},
		{"indexes are not parsed without completions", noCompletions, "", `completedIndexes: "9", failedIndexes: "9"`, ""},
		{"the lists alternate", perIndex5, "", `completedIndexes: "0,2,4", failedIndexes: "1,3"`, ""},
		{"a failed index completes", perIndex5, `failedIndexes: "0,2"`, `completedIndexes: "2-4"`, overlap("0,2", "2")},
		{"a completed index fails", perIndex5, `completedIndexes: "0-2"`, `failedIndexes: "2-4"`, overlap("2-4", "2")},
		{"an unreadable range does not hide an overlap", perIndex5, `completedIndexes: "x,3"`, `failedIndexes: "0,3"`, overlap("0,3", "3")},
		{"new failed indexes revalidate the Failed condition", perIndex5, startAt5 + trueConditions(job.Failed), `failedIndexes: "1"`,
			"status.conditions: Invalid value: cannot set Failed=True condition without the FailureTarget=true condition"},
	})
}

func TestStatusRefused(t *testing.T) {
	only := func(e *jobsim.FieldError) error { return &jobsim.InvalidError{Errs: []*jobsim.FieldError{e}} }
	for want, err := range map[string]error{
		"the server is busy":              errors.New("the server is busy"),
		"status.active: Required value":   only(&jobsim.FieldError{Type: jobsim.ErrorTypeRequired, Field: "status.active"}),
		"status.startTime: Forbidden: no": only(&jobsim.FieldError{Type: jobsim.ErrorTypeForbidden, Field: "status.startTime", Detail: "no"}),
	} {
		assert.Equal(t, "status validation: the API server refused the status, and the controller will retry: "+want, job.StatusRefused(err).String())
	}
	assert.NotPanics(t, func() { job.StatusRefused((*jobsim.InvalidError)(nil)) })
}
