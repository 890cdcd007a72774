package cronjob

import "time"

// SlotDecision reports what a sync decided for the scheduled times that have
// passed without a Job.
//
// The zero value means that the controller found no time due. Scheduled times
// may still have passed. Either their startingDeadlineSeconds has expired, or
// the controller skipped them when it estimated the latest scheduled time.
type SlotDecision struct {
	// Slot is the latest scheduled time, which is the only one that can get a
	// Job. If it is zero, Outcome applies to all pending times.
	Slot time.Time
	// Outcome is SlotRuns if the scheduled time has a Job. Otherwise it is the
	// reason why it has none.
	Outcome SlotOutcome
}

// decide is the decision on the slot that is due.
func (s *syncContext) decide(slot time.Time, outcome SlotOutcome) {
	s.plan.Findings.SlotDecision = SlotDecision{Slot: slot, Outcome: outcome}
}

// decideAll is the decision where the controller does not look for slots.
func (s *syncContext) decideAll(outcome SlotOutcome) { s.decide(time.Time{}, outcome) }
