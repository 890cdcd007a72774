package sweep

import (
	"errors"
	"math"
	"slices"

	"github.com/jobsim/jobsim/internal/fast"
	"github.com/jobsim/jobsim/internal/inspect"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// exact returns the probability that the Job of a prepared and valid scenario completes, rounded to
// twelve decimals. It returns nil if the probability can only be estimated.
func (s *Scenario) exact() *float64 {
	j, _ := s.onlyJob()
	if j == nil {
		return nil
	}
	p, ok := s.byFormula(j)
	if !ok {
		p, ok = s.byEnumeration(j)
	}
	if !ok {
		return nil
	}
	return new(min(1, math.Round(p*1e12)/1e12))
}

// maxEnumerated limits the container runs that byEnumeration simulates for one scenario.
const maxEnumerated = 1000

var errNotEnumerable = errors.New("the outcomes cannot be enumerated")

// isEnumerable reports whether byEnumeration applies to the Job: the workload is the only source of
// randomness, and only the run time and exit code of each container run matter.
func (s *Scenario) isEnumerable(j *job.Job) bool {
	plain := *j
	plain.Spec.PodFailurePolicy, plain.Spec.SuccessPolicy = nil, nil // they add no randomness
	spec, _ := fast.SpecOf(&plain, &s.Config)
	return spec != nil && s.Config.PreemptEvery == 0
}

// byEnumeration computes the probability that the Job completes by simulating every combination of
// the workload's random choices. It returns false if run times are random or combinations too many.
func (s *Scenario) byEnumeration(j *job.Job) (complete float64, ok bool) {
	work, err := workload.Start(s.Config.Workload)
	if err != nil || !s.isEnumerable(j) {
		return 0, false
	}
	// path holds, for each random container run in order, how many outcomes remain to be tried.
	var path []int
	var depth, runs int
	var chance float64
	leaf := *s
	leaf.Config.Workload = workload.Func(func(a workload.Attempt) workload.Outcome {
		branches := fast.Inspect(work).Branches(a)
		runs++
		if branches == nil || runs > maxEnumerated ||
			slices.ContainsFunc(branches, func(b inspect.Branch[workload.Outcome]) bool { return b.Longest != b.Outcome.After }) {
			return workload.Outcome{Err: errNotEnumerable}
		}
		if len(branches) == 1 {
			return work.Run(a)
		}
		if depth++; depth > len(path) {
			path = append(path, len(branches)-1)
		}
		b := &branches[path[depth-1]]
		chance *= b.Chance
		return b.Outcome
	})
	for c := new(sim.Cluster); ; path[len(path)-1]-- {
		depth, chance = 0, 1
		ran, err := runOne(c, leaf, 0, 0, func() error { return nil })
		if err != nil {
			return 0, false
		}
		if ran.End == EndComplete {
			complete += chance
		}
		for len(path) > 0 && path[len(path)-1] == 0 {
			path = path[:len(path)-1]
		}
		if len(path) == 0 {
			return complete, true
		}
	}
}
