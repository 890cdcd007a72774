package cronjob

import "time"

// SlotDecision reports whether a sync gave the latest due scheduled time a Job,
// and if not, why.
//
// The zero value means that the controller found no scheduled time due. That
// also happens if the scheduled times are older than startingDeadlineSeconds,
// or if the controller's estimate of the latest scheduled time misses them.
type SlotDecision struct {
	// Slot is the latest scheduled time that is due. Earlier due times are
	// skipped. Slot is zero if the decision applies to every due time, for
	// example because the CronJob is suspended.
	Slot time.Time
	// Outcome is [SlotRuns] if the scheduled time has a Job. Otherwise it is
	// the reason why it has none.
	Outcome SlotOutcome
}

// decide records in the Plan what happens to the scheduled time that is due.
func (s *syncContext) decide(slot time.Time, outcome SlotOutcome) {
	s.plan.Findings.SlotDecision = SlotDecision{Slot: slot, Outcome: outcome}
}

// decideAll records an outcome that applies to every scheduled time, as when the CronJob is
// suspended.
func (s *syncContext) decideAll(outcome SlotOutcome) { s.decide(time.Time{}, outcome) }
