package oddscmd

import (
	"fmt"

	"github.com/jobsim/jobsim/internal/firstrun"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/sweep"
)

// sampleGaps says what a learned workload's sample does not show, for a choice that found no limit. Each
// sentence follows a newline.
func (v adviser) sampleGaps(c *sweep.Choice) (text string) {
	if v.history.Missing > 0 {
		text = fmt.Sprintf("\nThe sample lacks the last runs of %s. Together with the simulated failures, that is more than --want allows.\n"+
			"To see why a Job failed, pass the export to jobsim diagnose.", legible.Count(v.history.Missing, "failed Job"))
	}
	from := v.history.FailsFrom
	if from == 0 || !mayNeedAttempt(c, from) {
		return text
	}
	failed := "retry"
	if from == 1 {
		failed = "run"
	} else if from > 2 {
		failed = fmt.Sprintf("retry after attempt %d", from-1)
	}
	runTime, _ := v.runTime()
	return text + fmt.Sprintf("\nEvery sampled %s failed, so the sample cannot show what a higher limit would do.\n"+
		"Use a %s of at least %d, and a deadline with time for those retries.\n"+
		"If an outage was the cause, simulate it instead of the Workload:\n"+
		"  --do 'fail after 30s until 10m, succeed after %s'",
		failed, c.Field, defaultLimit, legible.TrimZeros(v.exampleRunTime(runTime).String()))
}

// mayNeedAttempt reports whether the highest limit that was tried lets a run get to that attempt.
func mayNeedAttempt(c *sweep.Choice, attempt int) bool {
	trial := chosenTrial(c)
	onlyPolicyFails := len(trial.Failed) == 1 && trial.Failed[job.ReasonPodFailurePolicy] > 0
	return int(trial.Limit) >= attempt-1 && !onlyPolicyFails
}

// sampleNotes returns paragraphs that say what the figures for a learned workload assume.
func (v adviser) sampleNotes(c *sweep.Choice) (notes []string) {
	hasOneCompletion := field.ValueOr(v.job.Spec.Completions, firstrun.Width(&v.job.Spec)) == 1
	if c.Reached && c.Limit > defaultLimit && hasOneCompletion {
		notes = append(notes, fmt.Sprintf("A limit of %d is an extrapolation: it assumes that late retries succeed as often as the sampled attempts.", c.Limit))
	}
	if v.history.Missing > 0 {
		notes = append(notes, fmt.Sprintf("The table's odds leave out %s whose last runs are missing. REACHED counts another %.3g%% of Jobs as failed.",
			legible.Count(v.history.Missing, "failed Job"), 100*v.history.MissingShare))
	}
	runs := "runs"
	if v.history.FirstRuns < c.ObservedRuns { // the retries have a sample of their own
		runs = "first attempts"
	}
	return append(notes, fmt.Sprintf("The Workload was learned from %s. The figures therefore assume the upper end of the failure rate's "+
		"95%% interval, and that up to %s of %s take longer than any that was observed. How much longer is a guess.",
		legible.Count(c.ObservedRuns, "run"), legible.AtMost(sweep.NewOdds(0, int64(v.history.FirstRuns)).High, 1), runs))
}
