package correlate

import (
	"time"

	"github.com/jobsim/jobsim"
)

// Series is an event of the scheduler's recorder (client-go: tools/events), which neither combines
// nor filters events. Reports with the same type, reason and object revision count as one event,
// regardless of their messages. The first repeat is written immediately, and further repeats are
// counted and written later.
type Series struct {
	Entry
	// Note is the first report in the series.
	Note jobsim.EventNote
	// IsPlanned is for the caller to note that it has scheduled a write of the pending repeats; see
	// [Series.Wait].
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

// Again records an event about a revision of the object. It returns the event's series and reports
// whether the series must be written now.
func (o *Object) Again(e Event, revision string) (s *Series, now bool) {
	if s = o.series; s != nil && s.revision == revision && s.Note.Type == e.Type && s.Note.Reason == e.Reason && e.At < s.end() {
		s.Count++
		s.Last = e.At
		return s, s.Count == 2
	}
	o.series = &Series{Entry: Entry{Message: e.Message, Count: 1, First: e.At, Last: e.At}, Note: e.EventNote, revision: revision}
	return o.series, true
}

// end returns the time at which the event recorder drops the series, unless the event repeats.
func (s *Series) end() time.Duration { return (s.Last/finishPeriod + 2) * finishPeriod }

// Wait returns the time until the pending repeats are written, or 0 if they are due now.
func (s *Series) Wait(now time.Duration) time.Duration {
	if now%refreshPeriod == 0 || now >= s.end() {
		return 0
	}
	return min(s.end(), (now/refreshPeriod+1)*refreshPeriod) - now
}
