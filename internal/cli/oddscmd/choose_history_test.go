package oddscmd_test

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/dev/slow"
)

// namedWant returns the target that a report says to use, or 0 if there is none.
func namedWant(t *testing.T, report string) float64 {
	match := regexp.MustCompile(`use --want (0\.\d+)`).FindStringSubmatch(report)
	if match == nil {
		return 0
	}
	want, err := strconv.ParseFloat(match[1], 64)
	require.NoError(t, err)
	return want
}

// fieldsIn returns the first fields to paste in the text.
func fieldsIn(t *testing.T, text string) (limit, deadline int) {
	var key string
	_, err := fmt.Sscan(pasteBlock.FindString(text), &key, &limit, &key, &deadline)
	require.NoError(t, err, text)
	return limit, deadline
}

func chooseText(t *testing.T, input, want string) string {
	status, out, stderr := clitest.OnFile(t, input, strings.Fields("choose --want "+want)...)
	require.Less(t, status, 2, stderr)
	return out
}

// dailyInput returns a daily CronJob with that backoffLimit, and the Workload that is learned from e.
func dailyInput(t *testing.T, limit int, e export) string {
	manifest := strings.Replace(clitest.PayCronJob("", fmt.Sprintf("backoffLimit: %d,", limit)), "*/5 * * * *", "0 0 * * *", 1)
	if e.onFailure {
		manifest = strings.Replace(manifest, "Never", "OnFailure", 1)
	}
	return manifest + learnFrom(t, e)
}

func TestHistoriesThatGetANextStep(t *testing.T) {
	const sampled = " --set template.spec.activeDeadlineSeconds=9999" // rules out the exact odds
	for name, c := range map[string]struct {
		sample, want, flags string
		own                 int
		onFailure, isSlow   bool
		lower               float64 // the named target
		says, omits         string
	}{
		"a slow start":                {sample: "99xS 1xFFFS", own: 6, lower: 0.96, says: "only with --max-limit"},
		"a bad night":                 {sample: "98xS 1xFS 1xFFFFFFF", own: 6, lower: 0.94},
		"a late success":              {sample: "99xS 1xFFFFFS", own: 6, want: "0.999", lower: 0.95, omits: "--max-limit"},
		"too few restarts":            {sample: "97xS 3xF", own: 1, onFailure: true, lower: 0.96, omits: "is enough"},
		"history limits":              {sample: "1xFFFFFF 549x- 50xS", own: 6, onFailure: true, lower: 0.98},
		"evictions":                   {sample: "85xS 15xE", want: "0.95", lower: 0.84},
		"a short history":             {sample: "1xFFFFFFF 96x- 3xS", own: 6, says: "too small: it has 3 successful runs"},
		"a short history of restarts": {sample: "1xFFFFFF 96x- 3xS", own: 6, onFailure: true, says: "too small", omits: "25%"},
		"old deadlines":               {sample: "10xD 90xS", own: 6, lower: 0.89},
		"old failures":                {sample: "30xfffffff 230xs 40xS", own: 6, lower: 0.89, says: "so 10% of Jobs"},
		"most Jobs are deleted":       {sample: "40xS 60xD", own: 5, says: "jobsim diagnose"},
		"most Jobs fail":              {sample: "40xS 60xFFF", own: 2, says: "jobsim diagnose"},
		"many completions":            {sample: "50xS 50xF", own: 6, flags: " --runs 10 --set completions=200", says: "raise --max-limit"},
		"a limit of seven":            {sample: "99xS 1xFFFS", own: 6, want: "0.964", lower: 0.96},
		"sampled odds":                {sample: "99xS 1xFFFS", own: 6, want: "0.97", flags: sampled, lower: 0.92, isSlow: true},
		"sampled odds, few runs":      {sample: "31xS 1xFFFS", own: 6, want: "0.9", flags: sampled + " --runs 200 --max-limit 6", lower: 0.72},
	} {
		t.Run(name, func(t *testing.T) {
			if c.isSlow {
				slow.Test(t)
			}
			e := export{sample: c.sample, onFailure: c.onFailure}
			input, want := dailyInput(t, c.own, e), cmp.Or(c.want, "0.99")+c.flags
			out := chooseText(t, input, want)
			assert.Contains(t, out, c.says)
			if c.omits != "" {
				assert.NotContains(t, out, c.omits)
			}
			assert.NotRegexp(t, "backoffLimit: |completes at least|REACHED", out)
			assert.Equal(t, c.own < 6, strings.Contains(out, fmt.Sprintf("raise the backoffLimit from %d to 6", c.own)), out)
			assert.Nil(t, chooseJSON(t, input, want).SuggestedLimit)
			require.Equal(t, c.lower, namedWant(t, out), out)
			if c.lower > 0 {
				limit, deadline := fieldsIn(t, chooseText(t, input, fmt.Sprint(c.lower)+c.flags))
				assert.LessOrEqual(t, limit, 6)
				assert.GreaterOrEqual(t, deadline, e.slowest())
			}
		})
	}
}

func TestHistoriesThatGetFields(t *testing.T) {
	for name, c := range map[string]struct {
		sample, want string
		own, limit   int
		onFailure    bool
		runTime      time.Duration
		hours        int // the longest acceptable deadline
		says         string
	}{
		"one failure in 300":       {sample: "1xfffffff 259xs 40xS", own: 6, limit: 6, hours: 2, says: "another 0.333% of Jobs"},
		"late failures":            {sample: "98xS 2xLLLLLS", onFailure: true, want: "0.9", own: 6, limit: 6, hours: 3, says: "A replay of the sample takes"},
		"late failures, few runs":  {sample: "98xS 2xLLLLLS", want: "0.8 --runs 5", own: 6, limit: 6, hours: 6},
		"many evictions":           {sample: "85xS 15xES", want: "0.95", own: 6, limit: 6, hours: 2},
		"a few evictions":          {sample: "95xS 5xES", own: 6, limit: 6, hours: 2},
		"long runs":                {sample: "41xS 1xFFFS", runTime: 2 * time.Hour, want: "0.93", own: 10, limit: 10, hours: 12, says: "over twice as long as a replay"},
		"a pause":                  {sample: "50xS 30x- 50xS", own: 6, limit: 6, hours: 2},
		"no retries":               {sample: "97xS 3xF", limit: 1, hours: 2},
		"raised to six":            {sample: "99xS 1xFFFS", want: "0.962", own: 3, limit: 6, hours: 2},
		"barely reached":           {sample: "98xS 2xFFS", own: 12, limit: 12, hours: 5, says: "The odds do not count runs that a deadline stops."},
		"barely reached, few runs": {sample: "98xS 2xFFS", want: "0.99 --runs 10", own: 12, limit: 12, hours: 5},
	} {
		t.Run(name, func(t *testing.T) {
			e := export{sample: c.sample, onFailure: c.onFailure, runTime: c.runTime}
			out := chooseText(t, dailyInput(t, c.own, e), cmp.Or(c.want, "0.99"))
			assert.Contains(t, out, c.says)
			assert.Contains(t, out, fmt.Sprintf("With backoffLimit: %d, the Job completes", c.limit))
			limit, deadline := fieldsIn(t, out)
			assert.Equal(t, c.limit, limit)
			assert.GreaterOrEqual(t, deadline, e.slowest())
			assert.LessOrEqual(t, deadline, c.hours*3600)
		})
	}
}

func TestTheNamedTargetFitsTheSchedule(t *testing.T) {
	work := learnFrom(t, export{sample: "99xS 1xLLLS"})
	input := cronJob("*/20 * * * *", "Replace") + work
	assert.NotRegexp(t, pasteBlock, chooseText(t, input, "0.96"))
	assert.Equal(t, 0.9, namedWant(t, chooseText(t, input, "0.99")))
	assert.Regexp(t, pasteBlock, chooseText(t, input, "0.9"))

	out := chooseText(t, cronJob("*/5 * * * *", "Replace")+work, "0.99")
	assert.Zero(t, namedWant(t, out))
	assert.Contains(t, out, "The schedule leaves too little time for the runs and their retries.\n\nconcurrencyPolicy: Replace ended the Job")
}

func TestAReplayThatOutlastsTheSchedule(t *testing.T) {
	e := export{sample: "98xS 2xLLLLLS", runTime: 5 * time.Hour}
	work := learnFrom(t, e)
	out := chooseText(t, cronJob(hourly, "Forbid")+work, "0.8")
	assert.Contains(t, out, "activeDeadlineSeconds: 89400\n")
	assert.Contains(t, out, "would stop the slowest Jobs")

	out = chooseText(t, clitest.PayJob("")+work, "0.8")
	_, deadline := fieldsIn(t, out)
	assert.GreaterOrEqual(t, deadline, e.slowest())
	assert.NotContains(t, out, "would stop the slowest Jobs")
}

// Ignored preemptions allow far more attempts than the limit does.
func TestTheReplayHasTheSuggestedPolicy(t *testing.T) {
	out := chooseText(t, dailyInput(t, 1, export{sample: "99xS 1xFS"}), "0.99 --runs 1000 --preempt-every 5m")
	assert.Contains(t, out, "allow it with --max-limit")
	_, deadline := fieldsIn(t, out)
	assert.Greater(t, deadline, 8*3600)
}

func TestEachContainerNeedsEnoughSuccesses(t *testing.T) {
	work := rules("{container: init, run: {observedRuns: 40, do: succeed after 5s}}," +
		"{run: {observedRuns: 50, chance: 0.5, then: succeed after 1m, else: fail}}")
	out := chooseText(t, clitest.JobWith("", "initContainers: [{name: init, image: x}],", "")+work, "0.6")
	assert.Contains(t, out, "it has 25 successful runs")
}

func TestTheSampleIsNotBlamedForPodsThatCannotStart(t *testing.T) {
	out := chooseText(t, clitest.PayJob("")+learnedFrom(100)+clitest.QuotaDocument("default", "pods: 0"), "0.9 --runs 50")
	assert.Contains(t, out, "no limit helps with this cause")
	assert.NotContains(t, out, "from this sample")
}

func TestAWrittenWorkloadMayGetAnyLimit(t *testing.T) {
	c := chooseJSON(t, clitest.PayJob("")+doing("80% fail else succeed after 1m"), "0.99")
	assert.Equal(t, new(20), c.SuggestedLimit)
}

func TestTheShareOfMissingRuns(t *testing.T) {
	for keys, want := range map[string]string{
		"missingRuns: 1":                  "so 10% of Jobs", // 99 runs are about ten Jobs
		"missingRuns: 1, sampledJobs: 20": "so 5% of Jobs",
	} {
		work := rules("{" + keys + ", run: {observedRuns: 99, do: succeed after 1m}}")
		assert.Contains(t, chooseText(t, clitest.PayJob("completions: 10,")+work, "0.96"), want)
	}
}

// The limits and statuses are from the release that wrote the file.
func TestAStoredWorkloadKeepsItsLimit(t *testing.T) {
	input := clitest.PayJob("") + "---\n" + strings.ReplaceAll(clitest.ReadText(t, "../testdata/released/d10966c9/learned.yaml"), "nightly-*", "pay")
	for want, c := range map[string]struct{ limit, status int }{"0.9": {4, 0}, "0.97": {12, 0}, "0.99": {0, 1}} {
		status, _, _ := clitest.OnFile(t, input, "choose", "--want", want)
		assert.Equal(t, c.status, status, want)
		got := chooseJSON(t, input, want)
		assert.EqualValues(t, c.limit, got.Limit, want)
		assert.Equal(t, c.status == 0, got.Reached, want)
	}
}
