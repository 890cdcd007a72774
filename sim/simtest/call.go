package simtest

import (
	"context"
	"fmt"
	"syscall"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
)

// A callFault is a way in which the search makes a call fail. Its value is the name of the disruption.
type callFault string

const (
	noFault    callFault = ""
	failsEarly callFault = "error"
	losesReply callFault = "lost-reply"
)

// errCallFailed is the result of both faults, because a real client cannot tell them apart either.
var errCallFailed = fmt.Errorf("%w (injected by jobsim)", syscall.ECONNRESET)

// Call is short for ProcessOf(ctx).Call(name, effect); see [Process.Call].
func Call(ctx context.Context, name string, effect func() error) error {
	return ProcessOf(ctx).Call(name, effect)
}

// Call is a step that can fail, such as a request to a server. It takes a step as [Process.TryStep]
// does, calls effect, and returns its result.
//
// The search also tries two failures at each call. With "error", effect is not called. With
// "lost-reply", effect is called, and its result is dropped. In both cases, Call returns the same error,
// which wraps [syscall.ECONNRESET]. If the process has ended, Call returns an error without calling effect.
func (p *Process) Call(name string, effect func() error) error {
	fault, err := p.takeStep(name, true)
	if err != nil {
		return err
	}
	if fault == failsEarly {
		return errCallFailed
	}
	err = effect()
	switch {
	case p.impl.ended.Load(): // the process was killed while it waited for the reply
		return p.impl.refuseStep()
	case fault == losesReply:
		return errCallFailed
	}
	return err
}

// callDisruption returns the disruption that makes one call fail with the given fault.
func (x *programSearch) callDisruption(fault callFault, text string) explore.Disruption {
	do := func(*sim.Cluster, explore.Target) error {
		if !x.current.atCall { // a replayed case names a time, or a step that is no call
			return new(sim.APIError) // which the search takes to mean that the disruption cannot happen
		}
		x.current.callFault = fault
		return nil
	}
	return explore.Disruption{Name: string(fault), Text: text, On: explore.EachCall, Do: do}
}

// isCallFault reports whether the named disruption makes a call fail.
func isCallFault(name string) bool {
	return name == string(failsEarly) || name == string(losesReply)
}

// journalEntry returns the entry for a step that has this fault. A failed call does not count as an
// ordinary step, so that a shortened journal keeps it.
func (f callFault) journalEntry(name string) entry {
	switch f {
	case failsEarly:
		return entry{text: name + " (FAILS)"}
	case losesReply:
		return entry{text: name + " (REPLY LOST)"}
	}
	return entry{text: name, isStep: true}
}
