package simtest

import (
	"slices"

	"github.com/jobsim/jobsim/internal/casetest"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
)

// These faults apply to every call. Package casetest has the faults that an adapter must offer.
const (
	failsEarly casetest.Fault = "error"
	losesReply casetest.Fault = "lost-reply"
)

// A faultKind describes one way in which the search makes a call fail.
type faultKind struct {
	fault      casetest.Fault
	text       string // as in explore.Disruption
	mark       string // follows the call's name in the journal
	needsOffer bool   // only the calls that offer the fault can have it
}

var faultKinds = []faultKind{
	{fault: failsEarly, text: "a call fails without effect", mark: "FAILS"},
	{fault: losesReply, text: "a call takes effect but loses its reply", mark: "REPLY LOST"},
	{fault: casetest.Unavailable, text: "a server answers 503 Service Unavailable", mark: "503", needsOffer: true},
	{fault: casetest.CutReply, text: "a reply breaks off halfway", mark: "REPLY CUT", needsOffer: true},
	{fault: casetest.SQLError, text: "a statement fails while its connection stays open", mark: "SQL ERROR", needsOffer: true},
}

// faultKindNamed returns the fault that the named disruption injects, or the zero value if there is none.
func faultKindNamed(name string) faultKind {
	for _, kind := range faultKinds {
		if string(kind.fault) == name {
			return kind
		}
	}
	return faultKind{}
}

// isCallFault reports whether the named disruption makes a call fail.
func isCallFault(name string) bool { return faultKindNamed(name).fault != casetest.NoFault }

// An offerSet holds, for each fault, the names of the moments at which a call has offered it in any case.
type offerSet map[casetest.Fault]map[string]bool

// add records that the call at the named moment offers the faults.
func (s offerSet) add(moment string, faults []casetest.Fault) {
	for _, fault := range faults {
		if s[fault] == nil {
			s[fault] = map[string]bool{}
		}
		s[fault][moment] = true
	}
}

// callDisruption returns the disruption that injects one kind of fault into a call.
func (x *programSearch) callDisruption(kind faultKind) explore.Disruption {
	d := explore.Disruption{Name: string(kind.fault), Text: kind.text, On: explore.EachCall}
	d.Do = func(*sim.Cluster, explore.Target) error {
		c := x.current.currentCall // nil if a replayed case names a time, or a step that is no call
		if c == nil || kind.needsOffer && !slices.Contains(c.offered, kind.fault) {
			return new(sim.APIError) // which the search takes to mean that the disruption cannot happen
		}
		c.fault = kind.fault
		return nil
	}
	if kind.needsOffer {
		d.AppliesAt = func(moment string) bool { return x.offers[kind.fault][moment] }
	}
	return d
}
