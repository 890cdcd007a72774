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
	isComplete = `status: {startTime: "2026-01-01T00:00:00Z", completionTime: "2026-01-01T00:00:09Z", ` +
		`conditions: [{type: SuccessCriteriaMet, status: "True"}, {type: Complete, status: "True"}]}`
	isFailed = `status: {startTime: "2026-01-01T00:00:00Z", conditions: [{type: FailureTarget, status: "True"}, {type: Failed, status: "True"}]}`
)

// In each of the statusCases, old is the Job's spec, since is its current status, and patch is the update to that
// status. want has the expected errors, and is empty if the update is valid.
var statusCases = []updateCase{
	{
		why:   "all active pods may be ready",
		since: started,
		patch: `status: {active: 1, ready: 1}`,
		want:  "",
	},
	{
		why:   "a started Job may complete",
		since: started,
		patch: isComplete,
		want:  "",
	},
	{
		why:   "a started Job may fail",
		since: started,
		patch: isFailed,
		want:  "",
	},
	{
		why:   "status.active cannot be negative",
		patch: `status: {active: -1}`,
		want:  "status.active: Invalid value: -1: must be greater than or equal to 0",
	},
	{
		why:   "status.ready cannot exceed status.active",
		patch: `status: {active: 1, ready: 2}`,
		want:  "status.ready: Invalid value: 2: cannot set more ready pods than active",
	},
	{
		why:   "an uncounted pod cannot be listed as both succeeded and failed",
		patch: `status: {uncountedTerminatedPods: {succeeded: [a], failed: [a]}}`,
		want:  `status.uncountedTerminatedPods.failed[0]: Duplicate value: "a"`,
	},
	{
		why:   "the UID of an uncounted pod cannot be empty",
		patch: `status: {uncountedTerminatedPods: {failed: [""]}}`,
		want:  `status.uncountedTerminatedPods.failed[0]: Invalid value: "": must not be empty`,
	},
	{
		why:   "a suspended Job cannot fail without a startTime",
		old:   suspended,
		since: stopped,
		patch: `status: {conditions: [{type: FailureTarget, status: "True"}, {type: Failed, status: "True"}], startTime: null}`,
		want:  "status.startTime: Required value: startTime is required for finished job",
	},
	{
		why:   "Failed requires FailureTarget (KEP-3998)",
		since: started,
		patch: `status: {conditions: [{type: Failed, status: "True"}]}`,
		want:  "status.conditions: Invalid value: cannot set Failed=True condition without the FailureTarget=true condition",
	},
	{
		why:   "completionTime requires the Complete condition",
		since: started,
		patch: `status: {completionTime: "2026-01-01T00:00:09Z"}`,
		want:  `status.completionTime: Invalid value: "2026-01-01T00:00:09Z": cannot set completionTime when there is no Complete=True condition`,
	},
	{
		why:   "the Failed condition cannot be removed",
		since: isFailed,
		patch: `status: {conditions: [{type: FailureTarget, status: "True"}]}`,
		want:  "status.conditions: Invalid value: cannot disable the terminal Failed=True condition",
	},
	{
		why:   "status.failed cannot decrease",
		since: `status: {failed: 2}`,
		patch: `status: {failed: 1}`,
		want:  "status.failed: Invalid value: 1: cannot decrease the failed counter",
	},
	{
		why:   "status.succeeded of a NonIndexed Job cannot decrease",
		old:   `spec: {completions: 5}`,
		since: `status: {succeeded: 2}`,
		patch: `status: {succeeded: 1}`,
		want:  "status.succeeded: Invalid value: 1: cannot decrease the succeeded counter",
	},
	{
		why:   "status.succeeded may decrease in an Indexed Job whose completions equal its parallelism (KEP-3715)",
		old:   indexed5,
		since: `status: {succeeded: 2}`,
		patch: `status: {succeeded: 1}`,
		want:  "",
	},
	{
		why:   "the startTime of a running Job cannot change, because the deadline counts from it",
		since: started,
		patch: `status: {startTime: "2026-01-01T00:00:01Z"}`,
		want:  `status.startTime: Invalid value: "2026-01-01T00:00:01Z": field is immutable for unsuspended job once set`,
	},
	{
		why:   "a NonIndexed Job cannot have completedIndexes",
		old:   `spec: {completions: 5}`,
		patch: `status: {completedIndexes: "1"}`,
		want:  `status.completedIndexes: Invalid value: "1": cannot set non-empty completedIndexes when non-indexed completion mode`,
	},
	{
		why:   "a completed index must be less than completions",
		old:   indexed5,
		patch: `status: {completedIndexes: "3,5"}`,
		want:  `status.completedIndexes: Invalid value: "3,5": error parsing completedIndexes: too large index: "5"`,
	},
	{
		why:   "failedIndexes requires backoffLimitPerIndex",
		old:   indexed5,
		patch: `status: {failedIndexes: "1"}`,
		want:  `status.failedIndexes: Invalid value: "1": cannot set non-null failedIndexes when backoffLimitPerIndex is null`,
	},
	{
		why:   "an index cannot be both completed and failed",
		old:   perIndex5,
		patch: `status: {completedIndexes: "0,3-4", failedIndexes: "1-3"}`,
		want:  `status.failedIndexes: Invalid value: "1-3": failedIndexes and completedIndexes overlap at index: 3`,
	},
	{
		why:   "an existing overlap of indexes does not block a change to another field",
		old:   perIndex5,
		since: `status: {completedIndexes: "3", failedIndexes: "3"}`,
		patch: `status: {active: 1}`,
		want:  "",
	},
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
		why      string
		spec     string
		old, now types
		want     []string
	}{
		{
			why:  "SuccessCriteriaMet may be set without Complete",
			now:  types{met},
			want: nil,
		},
		{
			why:  "FailureTarget may be set without Failed",
			now:  types{target},
			want: nil,
		},
		{
			why:  "Complete may follow SuccessCriteriaMet",
			old:  types{met},
			now:  types{met, complete},
			want: nil,
		},
		{
			why:  "Failed may follow FailureTarget",
			old:  types{target},
			now:  types{target, failed},
			want: nil,
		},
		{
			why:  "Complete cannot be added without SuccessCriteriaMet",
			now:  types{complete},
			want: []string{withoutMet},
		},
		{
			why:  "an existing Complete may stay without SuccessCriteriaMet",
			old:  types{complete},
			now:  types{complete},
			want: nil,
		},
		{
			why:  "an existing Failed may stay without FailureTarget",
			old:  types{failed},
			now:  types{failed},
			want: nil,
		},
		{
			why:  "Complete cannot follow Failed",
			old:  types{failed},
			now:  types{failed, complete},
			want: []string{completeAndFailed, withoutMet},
		},
		{
			why:  "Failed cannot follow Complete",
			old:  types{complete},
			now:  types{complete, failed},
			want: []string{completeAndFailed, withoutTarget},
		},
		{
			why:  "Complete cannot follow FailureTarget",
			old:  types{target},
			now:  types{target, complete},
			want: []string{completeAndTarget, withoutMet},
		},
		{
			why:  "FailureTarget cannot follow Complete",
			old:  types{complete},
			now:  types{complete, target},
			want: []string{completeAndTarget},
		},
		{
			why:  "Complete may stay beside FailureTarget and Failed if none of them changes",
			old:  types{complete, target, failed},
			now:  types{complete, target, failed},
			want: nil,
		},
		{
			why:  "SuccessCriteriaMet is refused beside Failed, even if neither changes",
			old:  types{met, failed},
			now:  types{met, failed},
			want: []string{metAndFailed},
		},
		{
			why:  "SuccessCriteriaMet is refused beside FailureTarget, even if neither changes",
			old:  types{met, target},
			now:  types{met, target},
			want: []string{metAndTarget},
		},
		{
			why:  "FailureTarget cannot be removed",
			old:  types{target},
			want: []string{"cannot disable the terminal FailureTarget=True condition"},
		},
		{
			why:  "Complete cannot be removed",
			old:  types{met, complete},
			now:  types{met},
			want: []string{"cannot disable the terminal Complete=True condition"},
		},
		{
			why:  "SuccessCriteriaMet cannot be removed",
			old:  types{met, complete},
			now:  types{complete},
			want: []string{withoutMet, "cannot disable the SuccessCriteriaMet=True condition"},
		},
		{
			why:  "SuccessCriteriaMet cannot follow Complete",
			old:  types{complete},
			now:  types{complete, met},
			want: []string{"cannot set SuccessCriteriaMet=True for Job already has Complete=true conditions"},
		},
		{
			why:  "with a successPolicy, Complete may follow SuccessCriteriaMet",
			spec: success("{succeededCount: 1}"),
			old:  types{met},
			now:  types{met, complete},
			want: nil,
		},
		{
			why:  "with a successPolicy, even an existing Complete requires SuccessCriteriaMet",
			spec: success("{succeededCount: 1}"),
			old:  types{complete},
			now:  types{complete},
			want: []string{"cannot set Complete=True for Job with SuccessPolicy unless SuccessCriteriaMet=True"},
		},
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
		assert.Equal(t, strings.Join(want, "\n"), got, c.why)
	}
}

// A statusCase applies patch to the status old of a Job with the given spec. want has the expected errors.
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
		{
			why:   "completionTime may equal startTime",
			old:   startAt5,
			patch: completeConditions + completionAt5,
			want:  "",
		},
		{
			why:   "completionTime cannot be set to a time before startTime",
			old:   startAt5,
			patch: completeConditions + completionAt4,
			want:  beforeStart,
		},
		{
			why:   "startTime cannot be set to a time after completionTime",
			old:   completeConditions + completionAt4,
			patch: startAt5,
			want:  beforeStart,
		},
		{
			why:   "Complete requires a completionTime",
			old:   startAt5,
			patch: completeConditions,
			want:  required,
		},
		{
			why:   "the completionTime of a complete Job cannot be removed",
			old:   startAt5 + completeConditions + completionAt9,
			patch: "completionTime: null",
			want:  required,
		},
		{
			why:   "completionTime cannot change",
			old:   completeConditions + completionAt9,
			patch: completionAt4,
			want:  invalidAt4 + "field is immutable",
		},
		{
			why:   "removing Complete is refused, and also makes completionTime invalid",
			old:   trueConditions(job.Complete) + startAt5 + completionAt9,
			patch: "conditions: []",
			want: `status.completionTime: Invalid value: "2026-01-01T00:00:09Z": cannot set completionTime when there is no Complete=True condition` +
				"\nstatus.conditions: Invalid value: cannot disable the terminal Complete=True condition",
		},
		{
			why:   "startTime may be set for the first time",
			patch: startAt5,
			want:  "",
		},
		{
			why:   "the startTime of a suspended Job may be removed",
			spec:  suspended,
			old:   startAt5,
			patch: "startTime: null",
			want:  "",
		},
		{
			why:   "the startTime of a finished Job cannot be removed, even if the Job is suspended",
			spec:  suspended,
			old:   startAt5 + failedConditions,
			patch: "startTime: null",
			want:  noStart,
		},
		{
			why:   "a suspended Job with 0 completions may finish without a startTime",
			spec:  "spec: {suspend: true, completions: 0}",
			patch: completeConditions + completionAt9,
			want:  "",
		},
		{
			why:   "an unsuspended Job with 0 completions cannot finish without a startTime",
			spec:  "spec: {completions: 0}",
			patch: completeConditions + completionAt9,
			want:  noStart,
		},
		{
			why:   "a suspended work queue cannot finish without a startTime",
			spec:  "spec: {suspend: true, parallelism: 2}",
			patch: failedConditions,
			want:  noStart,
		},
		{
			why:   "startTime may change when the Suspended condition becomes False",
			old:   startAt5 + paused,
			patch: startAt6 + resumed,
			want:  "",
		},
		{
			why:   "the startTime of a resumed Job cannot change while the Suspended condition stays True",
			old:   startAt5 + paused,
			patch: startAt6,
			want:  fixedStart,
		},
		{
			why:   "the startTime of a resumed Job cannot change if the Suspended condition is only removed",
			old:   startAt5 + paused,
			patch: startAt6 + "conditions: []",
			want:  fixedStart,
		},
		{
			why:   "startTime cannot change if the Job was resumed in an earlier update",
			old:   startAt5 + resumed,
			patch: startAt6,
			want:  fixedStart,
		},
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
		{
			why:   "status.succeeded cannot be negative",
			spec:  indexed5,
			patch: "succeeded: -1",
			want:  "status.succeeded" + notNegative,
		},
		{
			why:  "status.failed cannot be negative, even if it does not change",
			old:  "failed: -1",
			want: "status.failed" + notNegative,
		},
		{
			why:   "status.ready cannot be negative",
			patch: "ready: -1",
			want:  "status.ready" + notNegative,
		},
		{
			why:   "status.terminating cannot be negative",
			patch: "terminating: -1",
			want:  "status.terminating" + notNegative,
		},
		{
			why:   "status.active cannot drop below status.ready",
			old:   "active: 2, ready: 2",
			patch: "active: 1",
			want:  "status.ready: Invalid value: 2: cannot set more ready pods than active",
		},
		{
			why:   "a Job cannot finish with an active pod",
			old:   "active: 1",
			patch: ended,
			want:  active,
		},
		{
			why:   "a finished Job cannot get an active pod",
			old:   ended,
			patch: "active: 1",
			want:  active,
		},
		{
			why:   "a running Job may have a terminating pod",
			old:   startAt5,
			patch: "terminating: 1",
			want:  "",
		},
		{
			why:   "a Job cannot finish with a terminating pod",
			old:   "terminating: 1",
			patch: ended,
			want:  terminating,
		},
		{
			why:   "a finished Job cannot get a terminating pod",
			old:   ended,
			patch: "terminating: 1",
			want:  terminating,
		},
		{
			why:   "a Job may finish in the update in which its last pod ends",
			old:   "terminating: 1",
			patch: ended + "terminating: 0, uncountedTerminatedPods: {}",
			want:  "",
		},
		{
			why:   "a running Job may have uncounted pods",
			old:   startAt5,
			patch: listed,
			want:  "",
		},
		{
			why:   "a Job cannot finish with uncounted pods",
			old:   listed,
			patch: ended,
			want:  fmt.Sprintf(uncounted, `{"Succeeded":["a"],"Failed":["b"]}`),
		},
		{
			why:   "a finished Job cannot get uncounted pods",
			old:   ended,
			patch: listed,
			want:  fmt.Sprintf(uncounted, `{"Succeeded":["a"],"Failed":["b"]}`),
		},
		{
			why:   "a finished Job cannot get different uncounted successes",
			old:   ended + listed,
			patch: "uncountedTerminatedPods: {succeeded: [c]}",
			want:  fmt.Sprintf(uncounted, `{"Succeeded":["c"],"Failed":["b"]}`),
		},
		{
			why:   "a finished Job cannot get different uncounted failures",
			old:   ended + listed,
			patch: "uncountedTerminatedPods: {failed: [c]}",
			want:  fmt.Sprintf(uncounted, `{"Succeeded":["a"],"Failed":["c"]}`),
		},
		{
			why:   "the uncounted pods of a finished Job may be removed",
			old:   ended + listed,
			patch: "uncountedTerminatedPods: null",
			want:  "",
		},
		{
			why:   "inconsistent counts that do not change do not block a change to another field",
			old:   ended + "active: 1, ready: 2, terminating: 1, " + listed,
			patch: "failed: 1",
			want:  "",
		},
		{
			why:   "status.succeeded cannot decrease in an Indexed Job whose completions differ from its parallelism",
			spec:  "spec: {completionMode: Indexed, completions: 5, parallelism: 2}",
			old:   "succeeded: 2",
			patch: "succeeded: 1",
			want:  "status.succeeded: Invalid value: 1: cannot decrease the succeeded counter",
		},
		{
			why:   "status.succeeded cannot decrease in a NonIndexed Job, even if its completions equal its parallelism",
			spec:  "spec: {completions: 5, parallelism: 5}",
			old:   "succeeded: 2",
			patch: "succeeded: 1",
			want:  "status.succeeded: Invalid value: 1: cannot decrease the succeeded counter",
		},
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
		{
			why:   "the indexes of a NonIndexed Job may be removed",
			old:   `completedIndexes: "0", failedIndexes: "0"`,
			patch: "completedIndexes: null, failedIndexes: null",
			want:  "",
		},
		{
			why:   "failedIndexes may be removed",
			spec:  perIndex5,
			old:   `failedIndexes: "1"`,
			patch: "failedIndexes: null",
			want:  "",
		},
		{
			why:   "the highest index may fail",
			spec:  perIndex5,
			patch: `failedIndexes: "4"`,
			want:  "",
		},
		{
			why:   "a failed index must be less than completions",
			spec:  perIndex5,
			patch: `failedIndexes: "5"`,
			want:  invalid("5", `error parsing failedIndexes: too large index: "5"`),
		},
		{
			why:   "failed indexes are not parsed without a limit per index",
			spec:  indexed5,
			patch: `failedIndexes: "5"`,
			want:  invalid("5", "cannot set non-null failedIndexes when backoffLimitPerIndex is null"),
		},
		{
			why:   "indexes are not parsed without completions",
			spec:  noCompletions,
			patch: `completedIndexes: "9", failedIndexes: "9"`,
			want:  "",
		},
		{
			why:   "completed and failed indexes may alternate",
			spec:  perIndex5,
			patch: `completedIndexes: "0,2,4", failedIndexes: "1,3"`,
			want:  "",
		},
		{
			why:   "a failed index cannot also complete",
			spec:  perIndex5,
			old:   `failedIndexes: "0,2"`,
			patch: `completedIndexes: "2-4"`,
			want:  overlap("0,2", "2"),
		},
		{
			why:   "a completed index cannot also fail",
			spec:  perIndex5,
			old:   `completedIndexes: "0-2"`,
			patch: `failedIndexes: "2-4"`,
			want:  overlap("2-4", "2"),
		},
		{
			why:   "an unreadable range does not hide an overlap",
			spec:  perIndex5,
			old:   `completedIndexes: "x,3"`,
			patch: `failedIndexes: "0,3"`,
			want:  overlap("0,3", "3"),
		},
		{
			why:   "new failed indexes revalidate the Failed condition",
			spec:  perIndex5,
			old:   startAt5 + trueConditions(job.Failed),
			patch: `failedIndexes: "1"`,
			want:  "status.conditions: Invalid value: cannot set Failed=True condition without the FailureTarget=true condition",
		},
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
