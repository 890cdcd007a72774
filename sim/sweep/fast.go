package sweep

import (
	"iter"
	"time"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/internal/fast"
	"github.com/jobsim/jobsim/sim/workload"
)

// onlyJob returns the Job of a prepared scenario that has no other object and a default cluster.
// It returns nil for any other scenario.
func (s *Scenario) onlyJob() *job.Job {
	if len(s.Objects) != 1 || !fast.CoversConfig(&s.Config) {
		return nil
	}
	j, _ := s.Objects[0].(*job.Job)
	return j
}

// fastJob returns a new fast simulator for a prepared and valid scenario, or nil if the scenario
// needs the full simulator.
func (s *Scenario) fastJob() *fast.Job {
	j := s.onlyJob()
	if j == nil {
		return nil
	}
	return fast.NewJob(fast.SpecOf(j), fastWorkload(s.Config.Workload))
}

// fastWorkload starts w for the fast simulator. If w is invalid, every run gives up.
func fastWorkload(w workload.Workload) fast.Workload {
	if f, ok := w.(failingWorkload); ok {
		if begun, ok := f.Begin().(failingWorkload); ok {
			return begun
		}
	}
	begun, _ := workload.Start(w)
	return begun
}

// End implements fast.Workload for a workload that has begun.
func (f failingWorkload) End(a *workload.Attempt) (workload.End, bool) {
	inner, _ := f.w.(*workload.Instance)
	unused := *a.Rand
	if _, ok := inner.End(a); !ok {
		return workload.End{}, false
	}
	*a.Rand = unused
	o := f.Run(*a)
	return workload.End{After: max(0, o.After), Fails: o.ExitCode != 0, Hangs: o.Hang}, o.Err == nil && o.Next == nil && o.Term == nil && o.Health == nil
}

// FastSlots yields the slots that [sim.Cluster.AllSlots] yields for a new cluster with the
// scenario's objects and Config, in much less time. It yields one CronJob after the other, each
// slot together with true. The scenario must be valid.
//
// FastSlots covers only CronJobs of ordinary Jobs in a default cluster. As soon as it meets
// anything else, it yields false and stops. The remaining slots then need a [sim.Cluster].
func (s Scenario) FastSlots(d time.Duration) iter.Seq2[sim.Slot, bool] {
	return func(yield func(sim.Slot, bool) bool) {
		work := fastWorkload(s.Config.Workload)
		var all []*fast.CronJob
		for _, o := range s.Objects {
			var c *fast.CronJob
			if cj, _ := o.(*cronjob.CronJob); cj != nil && fast.CoversConfig(&s.Config) {
				c = fast.NewCronJob(cj, &s.Config, work, d, len(s.Objects))
			}
			if all = append(all, c); c == nil {
				yield(sim.Slot{}, false)
				return
			}
		}
		more := true
		for _, c := range all {
			if !c.Slots(func(slot sim.Slot) bool { more = yield(slot, true); return more }) {
				if more {
					yield(sim.Slot{}, false)
				}
				return
			}
		}
	}
}
