package croncmd

import (
	"fmt"
	"math"
	"time"

	"github.com/jobsim/jobsim/internal/cli/cmdutil"
	"github.com/jobsim/jobsim/internal/text/legible"
)

// A pace estimates the real time that the simulation of a period takes.
type pace struct {
	began    time.Time     // the real time at which the simulation began
	period   time.Duration // the virtual time to simulate
	hasNoted bool
}

// isEstimateDue reports whether to make an estimate after that number of slots. It skips most later
// slots, because the fast path needs little more time for a slot than for reading the clock.
func isEstimateDue(slots int) bool {
	const interval = 64
	return slots < interval || slots%interval == 0
}

// noteIfSlow advises a shorter period if the whole period will take minutes. It prints at most one note.
// done is the virtual time that has been simulated by now.
func (p *pace) noteIfSlow(e *cmdutil.Environment, now time.Time, done time.Duration) {
	const enoughToEstimate = 3 * time.Second
	took := now.Sub(p.began)
	if p.hasNoted || took < enoughToEstimate || done <= 0 {
		return
	}
	minutes := int(math.Round(took.Minutes() * float64(p.period) / float64(done)))
	if minutes < 2 {
		return
	}
	p.hasNoted = true
	e.Note(fmt.Sprintf("simulating the whole period takes about %s; for a quicker report, shorten it with --for", legible.Count(minutes, "minute")))
}
