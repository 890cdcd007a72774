package events

import (
	"github.com/jobsim/jobsim/internal/k8s/correlate"
	"github.com/jobsim/jobsim/sim/internal/loop"
)

// observeSeries counts an event from a source with the style [Series], and reports whether to write
// it now. The real scheduler treats a new message about the same pod revision as a repeat, and
// drops the message. That depends on how often it retries, so here a new message is always a new
// event.
func (rec *Recorder) observeSeries(e correlate.Event) bool {
	w, l := &rec.current, rec.opts.Loop
	series, due := w.about.repeats.Again(e, w.about.object.Version()+" "+e.Message)
	if due {
		w.repeat(&series.Entry)
	} else if !series.IsPlanned {
		series.IsPlanned = true
		l.After(series.Wait(l.Elapsed()), &seriesFlush{w.record, series}, 0)
	}
	return due
}

// seriesFlush is the task that writes the delayed count of a repeated event.
type seriesFlush struct {
	record record // one occurrence of the repeated event
	series *correlate.Series
}

func (f *seriesFlush) Fire(uint32) {
	rec := f.record.source.rec
	if wait := f.series.Wait(rec.opts.Loop.Elapsed()); wait > 0 { // the event has repeated since the flush was scheduled
		rec.opts.Loop.After(wait, f, 0)
		return
	}
	f.series.IsPlanned = false
	rec.current = write{record: f.record, own: f.series.Note}
	rec.current.repeat(&f.series.Entry)
	rec.send() // not retried: if the API server is unreachable, the count is lost
}

// Prospect tells the loop that a run need not wait for the count to be written.
func (*seriesFlush) Prospect(*loop.Entry) loop.Prospect { return loop.NoEffect }
