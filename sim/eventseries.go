package sim

import (
	"github.com/jobsim/jobsim/internal/k8s/correlate"
)

// observeAgain is observe for an event of the scheduler, whose recorder writes most repeats later.
func (rec *recorder) observeAgain(e correlate.Event) bool {
	w := &rec.writing
	// That recorder would take new words about the same revision for a repeat, too, and drop them. A real scheduler tries
	// more often, so that it depends on its attempts whether there are any: here they are always an event.
	series, isDue := w.about.repeats.Again(e, w.about.of.version()+" "+e.Message)
	if !isDue {
		if !series.IsPlanned {
			series.IsPlanned = true
			rec.cluster.after(series.Wait(rec.cluster.now), &seriesWrite{w.eventRecord, series}, 0)
		}
		return false
	}
	w.isOf(&series.Entry)
	return true
}

// seriesWrite is the task of writing how often an event has been repeated. The record is that of a repeat.
type seriesWrite struct {
	eventRecord
	series *correlate.Series
}

func (s *seriesWrite) fire(c *Cluster, _ uint32) {
	if wait := s.series.Wait(c.now); wait > 0 { // it has been repeated since
		c.after(wait, s, 0)
		return
	}
	s.series.IsPlanned = false
	c.recorder.writing = eventWrite{eventRecord: s.eventRecord, own: s.series.Note}
	c.recorder.writing.isOf(&s.series.Entry)
	c.recorder.write() // where the API server cannot be reached at this moment the count is lost: it is not sent again
}

// prospect is that a run need not wait for it.
func (*seriesWrite) prospect(*Cluster, *entry) prospect { return nothing }
