package correlate

import (
	"time"

	"github.com/jobsim/jobsim"
)

// Series is an event of the recorder that the scheduler has (client-go: tools/events). That combines no events of
// different words, and filters none. What is reported of one type and reason about the same revision of an object is
// the same event, whatever it says: the first repeat is written at once, the others are counted and written later.
type Series struct {
	Entry
	// Note is what was said first.
	Note jobsim.EventNote
	// IsPlanned is for the caller, who writes what is only counted when Wait is over.
	IsPlanned bool

	revision string
}

// The recorder runs two periodic tasks, timed from its start. Every finishPeriod it drops the
// series that have not repeated recently, and every refreshPeriod it writes the counts of all
// series (client-go: finishTime, refreshTime).
const (
	finishPeriod  = 6 * time.Minute
	refreshPeriod = 30 * time.Minute
)

// Again reports an event about a revision of the object. It returns the series that it belongs to, and whether that is to be
// written now.
func (o *Object) Again(e Event, revision string) (s *Series, now bool) {
	if s = o.series; s != nil && s.revision == revision && s.Note.Type == e.Type && s.Note.Reason == e.Reason && e.At < s.end() {
		s.Count++
		s.Last = e.At
		return s, s.Count == 2
	}
	o.series = &Series{Entry: Entry{Message: e.Message, Count: 1, First: e.At, Last: e.At}, Note: e.EventNote, revision: revision}
	return o.series, true
}

// end returns the time at which the recorder drops the series.
func (s *Series) end() time.Duration { return (s.Last/finishPeriod + 2) * finishPeriod }

// Wait is how long it is until the repeats are written that were only counted; 0: that is now.
func (s *Series) Wait(now time.Duration) time.Duration {
	if now%refreshPeriod == 0 || now >= s.end() {
		return 0
	}
	return min(s.end(), (now/refreshPeriod+1)*refreshPeriod) - now
}
