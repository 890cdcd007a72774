package simtest

import (
	"errors"
	"fmt"

	"github.com/jobsim/jobsim/internal/search/casename"
	"github.com/jobsim/jobsim/internal/search/casetest"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim/explore"
)

// A hit says where the only disruption of a case has met a process.
type hit struct {
	step      namedStep // the disrupted call, or the last step before a kill or a stall
	isCall    bool
	isError   bool // the call fails, and is not only slow
	isIgnored bool // the call has failed, and its process has exited with 0
}

// hitOf returns the hit of a failing case, or nil if it has none or has passed.
func hitOf(r explore.Result) *hit {
	if f, ok := errors.AsType[*caseFailure](r.Err); ok && len(r.Disruptions) == 1 {
		return f.hit
	}
	return nil
}

// recordHit is called just before the named disruption. SIGTERM and an outage of all calls have no hit, because they
// may do their harm at any later step.
func (cr *caseRun) recordHit(name string, target explore.Target) {
	switch name {
	case casename.Fail, casename.OOM, stallName:
		if p := cr.processAt(target); p != nil {
			cr.hit = &hit{step: p.latestStep}
		}
	default:
		kind, c := faultKindNamed(name), cr.currentCall
		if c != nil && isCallFault(name) && kind.reach != allCalls {
			isOnlySlow := kind.fault == casetest.SlowReply || kind.fault == casetest.SlowBody
			cr.hit = &hit{step: c.step, isCall: true, isError: !isOnlySlow}
			c.process.hit = cr.hit
		}
	}
}

// processAt returns the process that runs in the target's pod or container, or nil if there is none.
func (cr *caseRun) processAt(target explore.Target) *process {
	for _, p := range cr.processes {
		isOtherContainer := target.Container != "" && target.Container != p.attempt.Container
		if p.isRunning() && p.attempt.Pod == target.Pod && !isOtherContainer {
			return p
		}
	}
	return nil
}

// describe returns a sentence about the hit of the named case. where is the result of [findings.locate].
func (h *hit) describe(caseName, where string) string {
	step := `"` + legible.Line(h.step.name) + `"` + where
	switch {
	case h.isIgnored:
		return fmt.Sprintf("Case %s disrupts %s, and the program still exits with 0.", caseName, step)
	case h.isCall:
		return fmt.Sprintf("Case %s disrupts %s.", caseName, step)
	}
	return fmt.Sprintf("Case %s interrupts the program after %s.", caseName, step)
}
