package precheck

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/fast"
	"github.com/jobsim/jobsim/internal/k8s/podrules"
	"github.com/jobsim/jobsim/internal/workloads/firstrun"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/load"
	"github.com/jobsim/jobsim/sim/sweep"
)

// TakesFastPath reports whether the fast simulator can handle the first run of a sweep.
func TakesFastPath(run *load.Run) bool {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	first := sweep.Sweep{
		Scenario: sweep.Scenario{Objects: run.Objects, Config: run.Config},
		Runs:     1,
		Fallback: func(string) { cancel() }, // stop before the full simulator makes the run
	}
	_, err := first.Run(ctx)
	fellBack := ctx.Err() != nil
	return err == nil && !fellBack
}

// ScheduleSuffices reports whether jobsim cron can derive its report from the schedules alone,
// without a simulation. It tries only one Job of each CronJob, so the workload must not be random.
func ScheduleSuffices(s sweep.Scenario, period cronjob.Interval) bool {
	if settings, policies := fast.BeyondDefault(s.Config, s.Objects); len(settings)+len(policies) > 0 {
		return false
	}
	return !slices.ContainsFunc(s.Objects, func(o jobsim.Object) bool {
		if cj, ok := o.(*cronjob.CronJob); ok {
			spec := firstrun.PodSpec(cj)
			namesNode := podrules.IsPinned(spec) || !podrules.MayRunOn(spec, sim.DefaultNode) // a simulation says which it assumes
			return namesNode || len(fast.BeyondTrial(cj)) > 0 || !completesInTime(cj, s.Config, period)
		}
		return !fast.IsBystander(o, s.Objects)
	})
}

// completesInTime reports whether a Job of the CronJob completes before the next scheduled time.
// With concurrencyPolicy Forbid or Replace, the Job must also complete within a minute.
func completesInTime(cj *cronjob.CronJob, cfg sim.Config, period cronjob.Interval) bool {
	slots, err := cronjob.Controller{}.Slots(cj, period)
	if err != nil { // the report explains the error
		return true
	}
	var last time.Time
	gap := time.Duration(math.MaxInt64)
	for s := range slots {
		if s.Outcome != cronjob.SlotRuns {
			continue
		}
		gap = min(gap, s.Time.Sub(last))
		last = s.Time
		if gap <= time.Minute { // no later gap is shorter
			break
		}
	}
	cfg.MaxTime = max(1, min(gap-time.Second, period.To.Sub(period.From)))
	if cmp.Or(cj.Spec.ConcurrencyPolicy, cronjob.AllowConcurrent) != cronjob.AllowConcurrent {
		cfg.MaxTime = min(cfg.MaxTime, time.Minute)
	}
	c, err := sweep.Scenario{Objects: []jobsim.Object{cj}, Config: cfg}.Start(cfg.Seed)
	return last.IsZero() || err == nil && c.RunUntil(func(c *sim.Cluster) bool { return c.Totals().Complete > 0 }) == nil
}
