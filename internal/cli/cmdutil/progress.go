package cmdutil

import (
	"cmp"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim"
)

// StatusLine is a progress line on a terminal that is overwritten in place.
type StatusLine struct {
	To    io.Writer // nil if standard error is not a terminal, or is a dumb one
	Width int       // in columns
	shown bool
}

// NewStatusLine returns a status line on stderr, which shows nothing unless stderr is a terminal.
func NewStatusLine(stderr io.Writer) StatusLine {
	if s := ScreenOf(stderr); s.obeys() {
		return StatusLine{To: stderr, Width: cmp.Or(s.Width, 80)}
	}
	return StatusLine{}
}

// Set shows the text, truncated to the screen's width because Clear erases only one row.
func (l *StatusLine) Set(text string) {
	l.shown = true
	fmt.Fprintf(l.To, "\r\x1b[K%.*s", l.Width-1, text)
}

// Clear erases the line if it is shown.
func (l *StatusLine) Clear() {
	if l.shown {
		l.shown = false
		fmt.Fprint(l.To, "\r\x1b[K")
	}
}

// A Counter shows on a terminal how many items of a long task are done. It is safe for concurrent use.
type Counter struct {
	mu          sync.Mutex
	status      *StatusLine
	task        string
	done, total int
	due         time.Time
}

// NewCounter returns a Counter for a task with total items.
func NewCounter(e *Environment, task string, total int) *Counter {
	return &Counter{status: &e.Status, task: task, total: total, due: time.Now().Add(ProgressEvery)}
}

// Add counts one item, and updates the status line if an update is due.
func (c *Counter) Add() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.done++
	if c.status.To != nil && time.Now().After(c.due) {
		c.due = time.Now().Add(ProgressEvery / 4)
		c.status.Set(fmt.Sprintf("%s: %d of %d", c.task, c.done, c.total))
	}
}

// runProgress shows the progress of a run on a terminal.
type runProgress struct {
	*StatusLine
	until time.Duration
	Steps int64
	Next  time.Time
	queue slowQueue
}

// stepsBetween is the number of simulation steps between checks for a due progress update.
const stepsBetween = 4096

// NewRunProgress starts to follow a run. until is the limit on its virtual time, or 0 if there is
// none.
func NewRunProgress(e *Environment, until time.Duration) *runProgress {
	now := time.Now()
	return &runProgress{StatusLine: &e.Status, until: until, Next: now.Add(ProgressEvery), queue: slowQueue{note: e.Note, next: now.Add(sampleEvery)}}
}

// Step counts one simulation step, and updates the progress line if an update is due.
func (p *runProgress) Step(c *sim.Cluster) { p.Passed(c, 1) }

// Passed is like Step, but counts several simulation steps. steps must divide stepsBetween.
func (p *runProgress) Passed(c *sim.Cluster, steps int64) {
	p.Steps += steps
	if p.Steps%stepsBetween != 0 {
		return
	}
	p.queue.check(c)
	if p.IsDue() {
		p.show(c, fmt.Sprintf("%d steps, %s", p.Steps, legible.Count(c.Totals().Pods, "pod")))
	}
}

// IsDue reports whether it is time to update the progress line.
func (p *runProgress) IsDue() bool { return p.To != nil && !time.Now().Before(p.Next) }

// show displays the cluster's virtual time, followed by the given text.
func (p *runProgress) show(c *sim.Cluster, what string) {
	p.Next = time.Now().Add(ProgressEvery / 4)
	of := ""
	if p.until > 0 {
		of = " of " + p.until.String()
	}
	p.Set(fmt.Sprintf("%s%s of virtual time, %s", c.Elapsed().Round(time.Second), of, what))
}

// ProgressEvery is how long a command waits before and between progress lines. It is a variable so
// that a test can shorten it.
var ProgressEvery = 2 * time.Second
