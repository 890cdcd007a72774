package precheck

import (
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/sweep"
)

// A trial run ends after this many simulation steps or this many Jobs.
const (
	trialSteps = 200_000
	trialJobs  = 200
)

// A PileUp describes a CronJob that keeps creating Jobs that never finish.
type PileUp struct {
	// After is the virtual time that the trial run has covered, in whole minutes.
	After time.Duration
	// Explanation says why the first Job does not finish.
	Explanation []string
}

// FindPileUp detects a CronJob that keeps creating Jobs that never finish. It makes a trial run of the
// CronJob alone, for at most cfg.MaxTime. There is a pile-up if the trial has several Jobs, none of them
// finishes, and a single Job with the given seed would wait forever. Otherwise FindPileUp returns nil.
func FindPileUp(cj *cronjob.CronJob, cfg sim.Config, seed uint64) *PileUp {
	policy := cj.Spec.ConcurrencyPolicy
	if policy != "" && policy != cronjob.AllowConcurrent { // Forbid and Replace allow only one Job at a time
		return nil
	}
	c, err := sim.New(cfg)
	if err != nil || c.Create(cj) != nil {
		return nil
	}
	if runTrial(c) != nil || anyJobFinished(c) {
		return nil
	}
	jobs := c.Jobs("")
	if len(jobs) < 2 || !waitsForever(cj, cfg, seed) {
		return nil
	}
	return &PileUp{
		After:       c.Elapsed().Truncate(time.Minute),
		Explanation: c.Result(jobs[0].Namespace, jobs[0].Name).Explanation,
	}
}

// runTrial runs c until a Job finishes or the trial has reached one of its limits. The limits do not
// apply while a step of the Cluster document is still to come, because that step may free the Jobs.
func runTrial(c *sim.Cluster) error {
	steps := 0
	return c.RunUntil(func(c *sim.Cluster) bool {
		steps++
		if anyJobFinished(c) {
			return true
		}
		isAtLimit := steps > trialSteps || c.Totals().Jobs > trialJobs
		return isAtLimit && c.Planned() == 0
	})
}

// anyJobFinished reports whether a Job in c has completed or failed.
func anyJobFinished(c *sim.Cluster) bool {
	totals := c.Totals()
	return totals.Complete+totals.Failed > 0
}

// waitsForever reports whether a single Job of the CronJob comes to a standstill without finishing.
func waitsForever(cj *cronjob.CronJob, cfg sim.Config, seed uint64) bool {
	// A Scenario runs one Job in place of a CronJob.
	return Stuck(sweep.Scenario{Objects: []jobsim.Object{cj}, Config: cfg}, seed) != nil
}
