package whatif

import (
	"math"
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/workloads/firstrun"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
)

// On listed nodes, each case also simulates the other CronJobs. This file leaves out their runs that cannot matter.

// warmUp is how long before the subject's first run the other CronJobs begin, at the least.
const warmUp = 24 * time.Hour

const noOldBacklog = "other CronJobs have no backlog that began over a day earlier, so jobsim suspends them until then"

// skipEarlyRuns sets s.pauses, so that the cases leave out the runs of other CronJobs that are over before the
// subject's first run. It simulates the warm-up to find the last period in which no Job was unfinished. If there is
// no such period, a queue may have been growing for longer, so it leaves nothing out.
func (s *Subject) skipEarlyRuns() {
	s.pauses = nil
	due := s.scheduledTimes(sim.DefaultMaxTime, 1)
	if len(due) == 0 || s.finishedRunsMatter() || len(s.pausesUntil(due[0])) == 0 {
		return
	}
	warmUpStart := due[0].Add(-warmUp)
	untilWarmUp := s.pausesUntil(warmUpStart)
	idleFrom, idleUntil := s.lastIdlePeriod(untilWarmUp, due[0])
	if idleUntil.Before(warmUpStart) {
		return
	}
	s.pauses = s.pausesUntil(idleFrom)
	// A resumed CronJob can start a run that it would have skipped, and that run may outlast the idle period.
	if _, until := s.lastIdlePeriod(s.pauses, due[0]); !until.Equal(idleUntil) {
		s.pauses = untilWarmUp
	}
	if len(untilWarmUp) > 0 {
		s.assume(noOldBacklog)
	}
}

// finishedRunsMatter reports whether even a finished run of another CronJob may change a case. A scripted step may name
// its Job, a fault may count its requests, and a quota may count what it leaves behind.
func (s *Subject) finishedRunsMatter() bool {
	return len(s.Config.Steps) > 0 || len(s.Config.Faults) > 0 || s.countsKeptJobs()
}

// othersMayEndStall reports whether other Jobs may change a stuck Job, as its neighbors or by preempting it.
func (s *Subject) othersMayEndStall() bool {
	hasPriority := func(o jobsim.Object) bool { return firstrun.PodSpec(o).PriorityClassName != "" }
	return needsNeighbor(s.object()) || slices.ContainsFunc(s.Objects, hasPriority)
}

// pausesUntil returns steps that suspend each other CronJob until its last scheduled time before end. At any other
// time, the CronJob would start its latest missed run when it is resumed.
func (s *Subject) pausesUntil(end time.Time) (steps []sim.Step) {
	for i, o := range s.Objects {
		other, isCronJob := o.(*cronjob.CronJob)
		if !isCronJob || i == s.Index || other.Name == "" || field.ValueOr(other.Spec.Suspend, false) {
			continue
		}
		if resume, hasEarlierRun := s.lastScheduledTime(other, end); hasEarlierRun {
			steps = append(steps, setSuspend(other, 0, true), setSuspend(other, resume.Sub(s.startTime()), false))
		}
	}
	return steps
}

// lastScheduledTime returns the last time before end at which the CronJob is due. It returns false unless the
// CronJob is also due earlier. It searches backward, because a frequent schedule has very many times in a year.
func (s *Subject) lastScheduledTime(c *cronjob.CronJob, end time.Time) (last time.Time, hasEarlierRun bool) {
	start := s.startTime()
	for from, span := end, time.Hour; from.After(start); span *= 4 {
		from = end.Add(-min(span, end.Sub(start)))
		if times := firstrun.Scheduled(s.Config.CronJobController, c, from, end, math.MaxInt); len(times) > 1 {
			return times[len(times)-1], true
		}
	}
	return time.Time{}, false
}

// setSuspend returns a step that suspends or resumes the CronJob.
func setSuspend(c *cronjob.CronJob, at time.Duration, suspend bool) sim.Step {
	id := IDOf(cronjob.Kind, &c.ObjectMeta)
	return sim.Step{At: at, Do: func(cluster *sim.Cluster) error {
		return cluster.UpdateCronJob(id.Namespace, id.Name, func(c *cronjob.CronJob) { c.Spec.Suspend = &suspend })
	}}
}

// lastIdlePeriod simulates the cluster with the pauses until end, and returns the last period in which all Jobs had
// finished. It returns zero times if there is none, or if the simulation fails. The cases then report the error.
func (s *Subject) lastIdlePeriod(pauses []sim.Step, end time.Time) (from, until time.Time) {
	cfg := s.timedConfig()
	cfg.Steps, cfg.QuietQueue, cfg.MaxBytes = pauses, true, s.maxUndisturbedBytes()
	c, err := sim.New(cfg)
	if err != nil {
		return time.Time{}, time.Time{}
	}
	unfinished := map[jobsim.UID]bool{}
	isIdle, idleSince := true, c.Start()
	endIdlePeriod := func() {
		// Under Forbid, a delayed run starts as soon as the previous run has ended. That moment is no idle period.
		if isIdle && c.Now().Sub(idleSince) > time.Second {
			from, until = idleSince, c.Now()
		}
		isIdle = false
	}
	c.Watch(func(e sim.WatchEvent) {
		j, isJob := e.Object.(*job.Job)
		switch {
		case !isJob:
		case e.Type == sim.Added:
			endIdlePeriod()
			unfinished[j.UID] = true
		case e.Type == sim.Deleted: // the pods of a replaced Job may still run, so no idle period begins
			delete(unfinished, j.UID)
		case j.Status.Finished() && unfinished[j.UID]:
			delete(unfinished, j.UID)
			isIdle, idleSince = len(unfinished) == 0, c.Now()
		}
	})
	if _, err := c.CreateAll(s.Objects...); err != nil || c.RunFor(end.Sub(c.Now())) != nil {
		return time.Time{}, time.Time{}
	}
	endIdlePeriod()
	return from, until
}
