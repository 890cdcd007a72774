package oddscmd

import (
	"time"

	"github.com/jobsim/jobsim/internal/cli/cmdutil"
	"github.com/jobsim/jobsim/sim/sweep"
)

// followSweep makes a sweep show its progress, and print a note if it is slow because it needs the
// full simulator.
func followSweep(s *sweep.Sweep, e *cmdutil.Environment, title string) {
	p, f := newProgress(e, title), &fallbacks{}
	s.Fallback = f.add
	s.Progress = func(done, all int64) {
		if note := f.note(done, all, time.Since(p.began)); note != "" {
			e.Note(note)
		}
		p.report(done, all)
	}
}

// fallbacks counts the runs of a sweep that need the full simulator.
type fallbacks struct {
	runs  int64
	cause string // why the latest such run needed it
	noted bool
}

func (f *fallbacks) add(cause string) { f.runs, f.cause = f.runs+1, cause }

// note returns a message that the sweep is slow because it needs the full simulator. It returns ""
// until the sweep is expected to take several seconds, and after it has returned the message once.
func (f *fallbacks) note(done, all int64, took time.Duration) string {
	const (
		enoughToEstimate = 200 * time.Millisecond
		long             = 3 * time.Second
		mostlyFast       = 50 // if fewer than 1 in 50 runs need the full simulator, the fast runs take most of the time
	)
	expected := took.Seconds() * float64(all) / float64(max(1, done))
	if f.noted || f.runs == 0 || f.runs < done/mostlyFast || took < enoughToEstimate || expected < long.Seconds() {
		return ""
	}
	f.noted = true
	return "these runs need the full simulator, which is much slower, because of " + f.cause
}
