package workload

import (
	"github.com/jobsim/jobsim/internal/util/hidden"
	"github.com/jobsim/jobsim/internal/workloads/shell"
	"github.com/jobsim/jobsim/pod"
)

// traps remembers the results of trapOf.
type traps = shell.Memo[*Termination]

// takeTrap lets the attempt's trap for SIGTERM answer that signal, unless the outcome has a response already.
func (o *Outcome) takeTrap(a *Attempt, memo *traps) {
	if o.Term != nil || o.FollowTerm {
		return
	}
	if o.Term = trapOf(a, memo); o.Term != nil {
		base := hidden.Value(o.base)
		base.GivesTerm = true
		o.base = hidden.New(base)
	}
}

// trapOf returns how the attempt's trap for SIGTERM answers, or nil if it has none that jobsim can follow. memo may be nil.
func trapOf(a *Attempt, memo *traps) *Termination {
	if a.Spec == nil {
		return nil
	}
	return memo.Get(a.Spec, func(c *pod.Container) *Termination {
		if !shell.TrapsTerm(c) || shell.IsWorkerLoop(c) { // a loop's trap waits for a program of unknown length
			return nil
		}
		return trapResponse(c)
	})
}

// trapResponse returns the response to SIGTERM of a script that is simulated with another run time, or nil if it is unknown.
func trapResponse(c *pod.Container) *Termination {
	r, isKnown := shell.RespondAtAnyTime(c)
	if !isKnown {
		return nil
	}
	return &Termination{Ignore: r.Ignore, After: r.After, ExitCode: r.ExitCode}
}
