package sweep

import (
	"github.com/jobsim/jobsim/internal/fast"
	"github.com/jobsim/jobsim/internal/share"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/workload"
)

// onlyJob returns the Job of a prepared scenario that has no other object and a default cluster.
// It returns nil for any other scenario.
func (s *Scenario) onlyJob() *job.Job {
	if len(s.Objects) != 1 || !fast.CoversConfig(fast.Relevant(s.Config, s.Objects)) {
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
		begun, _ := workload.Start(f.w)
		return &fastFailing{failingWorkload{f.p, begun}, fast.Inspect(begun)}
	}
	begun, _ := workload.Start(w)
	return fast.Inspect(begun)
}

// fastFailing is a failingWorkload for the fast simulator. inner describes the workload that it wraps.
type fastFailing struct {
	failingWorkload
	inner fast.Workload
}

func (f *fastFailing) End(a *workload.Attempt) (share.End, bool) {
	unused := *a.Rand
	if _, ok := f.inner.End(a); !ok {
		return share.End{}, false
	}
	*a.Rand = unused
	o := f.Run(*a)
	return share.End{After: max(0, o.After), ExitCode: o.ExitCode, Hangs: o.Hang}, o.Err == nil && o.Next == nil && o.Term == nil && o.Health == nil
}
