package oddscmd

import (
	"fmt"
	"slices"

	"github.com/jobsim/jobsim/internal/cli/cmdutil"
	"github.com/jobsim/jobsim/internal/k8s/podrules"
	"github.com/jobsim/jobsim/internal/util/clone"
	"github.com/jobsim/jobsim/internal/workloads/firstrun"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/sweep"
	"github.com/jobsim/jobsim/sim/workload"
)

// whyRunTimeMatters returns why a real program may reach the Job's limit more often than the given runs, if their
// workload lacks the real run time. Otherwise it returns "".
func whyRunTimeMatters(cfg *sim.Config, j *job.Job, runs *sweep.Tally) string {
	if _, isAssumed := firstrun.SuccessTime(cfg.Workload, j); !isAssumed {
		return ""
	}
	j = clone.Of(j)
	j.SetDefaults()
	countsRestarts := j.Spec.Template.Spec.RestartPolicy == pod.RestartOnFailure
	// If all restarts of a run together stay below the limit, it does not matter which of them count at once.
	hasEnoughRestarts := runs.Restarts.Max() >= podrules.FatalRestarts(int64(*j.Spec.BackoffLimit))
	switch {
	case cfg.PreemptEvery > 0:
		return "a longer run is preempted more often"
	case countsRestarts && firstrun.Width(&j.Spec) > 1 && hasEnoughRestarts:
		return "with OnFailure, the restarts of parallel pods add up for as long as those pods run"
	case countsRestarts && slices.ContainsFunc(failingContainers(cfg.Workload, j), func(a workload.Attempt) bool { return a.Sidecar }):
		return "with OnFailure, the restarts of a sidecar add up for as long as its pod runs"
	}
	return ""
}

// checkRunTime returns an error if the chosen limit may be too low, because the workload lacks the real run time.
func (v adviser) checkRunTime(c *sweep.Choice) error {
	if why := whyRunTimeMatters(&v.input.Config, v.job.WithBackoffLimit(c.Limit), &chosenTrial(c).Tally); c.Reached && why != "" {
		return fmt.Errorf("no advice without knowing how long a success takes, because %s. Give the real run time, as in:\n%s", why, v.exampleFlag(0))
	}
	return nil
}

// warnOfRunTime warns of the first Job whose odds may be too high, because the workload lacks the real run time.
func warnOfRunTime(e *cmdutil.Environment, s sweep.Scenario, points []sweep.Point) {
	for _, p := range points {
		varied, _ := s.With(p.Settings...) // the sweep has accepted the settings
		for _, o := range varied.Objects {
			if j, isJob := firstrun.Single(o).(*job.Job); isJob {
				if why := whyRunTimeMatters(&varied.Config, j, &p.Tally); why != "" {
					e.Warn(fmt.Sprintf("the odds for %s may be far too high: the workload gives a success no real run time, and %s. "+
						"Give the real run time, as in 'succeed after 10m'", firstrun.Name(o), why))
					return
				}
			}
		}
	}
}
