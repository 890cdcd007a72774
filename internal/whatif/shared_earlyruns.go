package whatif

import (
	"math"
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/k8s/crontimes"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/workloads/firstrun"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
)

// On listed nodes, each case also simulates the other CronJobs. This file leaves out their runs that cannot matter.

// warmUp is how long before the subject's first run the other CronJobs begin, at the least.
const warmUp = 24 * time.Hour

const noOldBacklog = "other CronJobs have no backlog that began over a day earlier, so jobsim suspends them until then"

// skipEarlyRuns sets s.pauses, so that the cases leave out the runs of other CronJobs that are over before the
// subject's first run. It simulates the warm-up to find the last fresh start. If the warm-up has none, a queue may
// have been growing for longer, so it leaves nothing out.
func (s *Subject) skipEarlyRuns() {
	s.pauses = nil
	due := s.scheduledTimes(sim.DefaultMaxTime, 1)
	if len(due) == 0 || s.finishedRunsMatter() || s.countsKeptJobs() || len(s.pausesUntil(due[0])) == 0 {
		return
	}
	warmUpStart := due[0].Add(-warmUp)
	untilWarmUp := s.pausesUntil(warmUpStart)
	fresh := s.lastFreshStart(untilWarmUp, due[0])
	if fresh.Before(warmUpStart) {
		return
	}
	s.pauses = s.pausesUntil(fresh)
	// A resumed CronJob can start a run that it would have skipped, and that run may outlast the fresh start.
	if !s.lastFreshStart(s.pauses, due[0]).Equal(fresh) {
		s.pauses = untilWarmUp
	}
	if len(untilWarmUp) > 0 {
		s.assume(noOldBacklog)
	}
}

// finishedRunsMatter reports whether even a finished run of another CronJob may change a case. A scripted step may name
// its Job, and a fault may count its requests.
func (s *Subject) finishedRunsMatter() bool {
	return len(s.Config.Steps) > 0 || len(s.Config.Faults) > 0
}

// hasPlainPod reports whether the input has a Pod, which may hold a node for weeks and then end.
func (s *Subject) hasPlainPod() bool {
	return slices.ContainsFunc(s.Objects, func(o jobsim.Object) bool { _, isPod := o.(*pod.Pod); return isPod })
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
		if times := crontimes.Scheduled(s.Config.CronJobController, c, from, end, math.MaxInt); len(times) > 1 {
			return times[len(times)-1], true
		}
	}
	return time.Time{}, false
}

// setSuspend returns a step that suspends or resumes the CronJob.
func setSuspend(c *cronjob.CronJob, at time.Duration, suspend bool) sim.Step {
	id := cronID(c)
	return sim.Step{At: at, Do: func(cluster *sim.Cluster) error {
		return cluster.UpdateCronJob(id.Namespace, id.Name, func(c *cronjob.CronJob) { c.Spec.Suspend = &suspend })
	}}
}

// lastFreshStart simulates the cluster with the pauses until end, and returns the result of [runLog.freshStartBefore].
// The result is zero if the simulation fails. The cases then report the error.
func (s *Subject) lastFreshStart(pauses []sim.Step, end time.Time) time.Time {
	const untilPlaced = time.Second // shows whether the run that is due at end has to wait
	log := s.startRunLog(pauses)
	if !log.advance(end.Add(untilPlaced)) {
		return time.Time{}
	}
	return log.freshStartBefore(end)
}
