package simtest

import (
	"runtime/debug"

	"github.com/jobsim/jobsim/internal/search/casetest"
	"github.com/jobsim/jobsim/internal/util/traceback"
	"github.com/jobsim/jobsim/sim/explore"
)

// A stack trace can cost 150 times as much as a step, so the search takes none. But a case takes the same steps as the
// undisturbed case until its disruption, so one run has the stack traces for all failing cases. That run is the first
// repetition after the search, which checks for shared state or for chance anyway.

// A position identifies a step within a case. The steps of a pod are numbered from 1.
type position struct {
	pod    string
	number int
}

// A namedStep is a step that a process has reached. Its zero value stands for the start of a process.
type namedStep struct {
	position
	name string
}

// stepStacks collects stack traces in one run. Its keys select the steps.
type stepStacks struct {
	byPosition map[position]*sighting
	byName     map[string]*sighting
}

// A sighting counts the steps that match a key, and describes the first of them.
type sighting struct {
	count       int
	name, stack string
}

// askForStacks makes the next run record the stack traces for the hits of the failing cases.
func (x *programSearch) askForStacks(report explore.Report) {
	x.stacks = stepStacks{byPosition: map[position]*sighting{}, byName: map[string]*sighting{}}
	for _, r := range report.Results {
		if h := hitOf(r); h != nil {
			x.stacks.byPosition[h.step.position] = new(sighting)
			x.stacks.byName[h.step.name] = new(sighting)
			x.wantsStacks = true
		}
	}
}

// record is called for each step of that run. It calls currentStack only if it needs the result.
func (s stepStacks) record(step namedStep, currentStack func() string) {
	for _, seen := range []*sighting{s.byPosition[step.position], s.byName[step.name]} {
		if seen == nil {
			continue
		}
		if seen.count++; seen.count == 1 {
			seen.name, seen.stack = step.name, currentStack()
		}
	}
}

// find returns the stack trace for a step of another run, or "" if no recorded step clearly matches it.
func (s stepStacks) find(step namedStep) string {
	samePosition, sameName := s.byPosition[step.position], s.byName[step.name]
	switch {
	case samePosition == nil: // the search was cut short
		return ""
	case samePosition.name == step.name:
		return samePosition.stack
	case sameName.count == 1: // concurrent steps have changed their order
		return sameName.stack
	case sameName.count == 0 && casetest.Gist(samePosition.name) == casetest.Gist(step.name): // the name has a random key
		return samePosition.stack
	}
	return ""
}

// currentStack returns the program's stack trace for the step of the calling goroutine, or "" if it is unknown.
func (cr *caseRun) currentStack() string {
	if !cr.isBinary {
		return string(debug.Stack())
	}
	if stack, ok := cr.forAdapters.Stacks.Load(traceback.CurrentID()); ok {
		return stack.(string)
	}
	return ""
}
