package cli

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"golang.org/x/term"

	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/timeline"
)

// screen describes where the output goes.
type screen struct {
	terminal bool
	width    int // in columns, or 0 if unknown
}

// screenOf returns the screen of a writer. The variable COLUMNS overrides the width of the terminal.
func screenOf(w io.Writer) screen {
	var s screen
	if f, ok := w.(*os.File); ok && term.IsTerminal(int(f.Fd())) {
		s.terminal = true
		s.width, _, _ = term.GetSize(int(f.Fd())) // 0 on error
	}
	if columns, err := strconv.Atoi(os.Getenv("COLUMNS")); err == nil && columns > 0 {
		s.width = columns
	}
	return s
}

// text returns the options for drawing a text timeline on this screen.
func (s screen) text() timeline.TextOptions { return timeline.TextOptions{Width: s.width} }

// minWrapWidth is the smallest terminal width at which lines are wrapped.
const minWrapWidth = 40

// wrap breaks lines that are wider than the terminal at spaces. Continuation lines start with
// indent.
func (s screen) wrap(text, indent string) string {
	if !s.terminal || s.width < minWrapWidth {
		return text
	}
	var b strings.Builder
	for line := range strings.Lines(text) {
		line = strings.TrimSuffix(line, "\n")
		for utf8.RuneCountInString(line) > s.width {
			cut := len(string([]rune(line)[:s.width]))
			if at := strings.LastIndexByte(line[:cut], ' '); at > len(indent) {
				cut = at
			}
			b.WriteString(line[:cut] + "\n")
			line = indent + strings.TrimLeft(line[cut:], " ")
		}
		b.WriteString(line + "\n")
	}
	return b.String()
}

// screen returns the screen size to which a report in the given format is wrapped. The terminal's
// width does not apply to a file or to the format "wide".
func (o output) screen(e *environment, format string) screen {
	switch s := screenOf(e.stdout.to); {
	case format == "wide":
		return screen{}
	case o.isStdout() && s.terminal && s.width > 0:
		return s
	}
	return screen{width: 80} // for tables; sentences are not wrapped
}

// fit wraps a report to the screen. An indented line's continuation is indented two more columns.
func (s screen) fit(report string) string {
	var b strings.Builder
	for line := range strings.Lines(report) {
		indent := line[:len(line)-len(strings.TrimLeft(line, " "))]
		if indent != "" {
			indent += "  "
		}
		b.WriteString(s.wrap(line, indent))
	}
	return b.String()
}

// shellWord matches one word of a command line that was built with quote.
var shellWord = regexp.MustCompile(`(?:'[^']*'|\\.|\S)+`)

// command returns a line with a label and a shell command. If the line is too wide, the command
// moves below the label and is continued with backslashes, so that it can still be pasted.
func (s screen) command(label, command string) string {
	if line := label + " " + command; !s.terminal || utf8.RuneCountInString(line) <= s.width {
		return line + "\n"
	}
	text, line := label+"\n", " "
	for i, word := range shellWord.FindAllString(command, -1) {
		if i > 0 && utf8.RuneCountInString(line+" "+word+` \`) > s.width {
			text, line = text+line+" \\\n", "   "
		}
		line += " " + word
	}
	return text + line + "\n"
}

// wrapHelp refills each paragraph of a help text that has a line wider than the terminal.
// In a paragraph with indented lines, it wraps each line separately.
func (s screen) wrapHelp(text string) string {
	paragraphs := strings.Split(strings.TrimSuffix(text, "\n"), "\n\n")
	for i, p := range paragraphs {
		isWide := func(line string) bool { return utf8.RuneCountInString(line) > s.width }
		indent := "    "
		if lines := strings.Split(p, "\n"); !strings.Contains("\n"+p, "\n ") && slices.ContainsFunc(lines, isWide) {
			p, indent = strings.Join(lines, " "), ""
		}
		paragraphs[i] = strings.TrimSuffix(s.wrap(p, indent), "\n")
	}
	return strings.Join(paragraphs, "\n\n") + "\n"
}

// wrapper writes whole lines, and breaks those that are wider than the screen.
type wrapper struct {
	screen
	to io.Writer
}

func (w wrapper) Write(lines []byte) (int, error) {
	if _, err := io.WriteString(w.to, w.wrap(string(lines), "    ")); err != nil {
		return 0, err
	}
	return len(lines), nil
}

// leastColumn is the smallest width at which the last column of a table is wrapped within that
// column.
const leastColumn = 20

// wrapTable wraps a table so that overflowing text continues in the last column.
func (s screen) wrapTable(table string) string {
	header, _, _ := strings.Cut(table, "\n")
	indent := strings.LastIndexByte(header, ' ') + 1
	if s.width-indent < leastColumn {
		indent = 4
	}
	return s.wrap(table, strings.Repeat(" ", indent))
}

// colored reports whether to print in colour.
func (s *simulation) colored() bool {
	return s.output == "text" && (s.color == "always" || s.color == "auto" && s.screen.hasColors())
}

// hasColors reports whether --color=auto uses color on this screen.
func (s screen) hasColors() bool {
	_, no := os.LookupEnv("NO_COLOR")
	return s.obeys() && !no
}

// obeys reports whether the screen is a terminal that supports escape sequences.
func (s screen) obeys() bool { return s.terminal && os.Getenv("TERM") != "dumb" }

// paints lists the patterns that are printed in color, with their ANSI (SGR) codes.
var paints = []struct {
	what *regexp.Regexp
	code string
}{
	{regexp.MustCompile(`(?m)^\$ .*$`), "1"},
	{regexp.MustCompile(`(?m)^# .*$`), "36"},
	{regexp.MustCompile(`\b(Completed|Complete|Succeeded)\b`), "32"},
	{regexp.MustCompile(`\b(Error|Failed|CrashLoopBackOff|ImagePullBackOff|ErrImagePull|OOMKilled|BackoffLimitExceeded|DeadlineExceeded)\b`), "31"},
	{regexp.MustCompile(`\b(Pending|Suspended|Terminating)\b`), "33"},
}

// painter is a writer that colors the patterns in paints. A pattern that is split across two writes
// is not colored.
type painter struct{ to io.Writer }

func (p *painter) Write(text []byte) (int, error) {
	painted := string(text)
	for _, paint := range paints {
		painted = paint.what.ReplaceAllString(painted, "\x1b["+paint.code+"m$0\x1b[0m")
	}
	if _, err := io.WriteString(p.to, painted); err != nil {
		return 0, err
	}
	return len(text), nil
}

// statusLine is a progress line on a terminal that is overwritten in place.
type statusLine struct {
	to    io.Writer // nil if standard error is not a terminal, or is a dumb one
	width int
	shown bool
}

func newStatusLine(stderr io.Writer) statusLine {
	if s := screenOf(stderr); s.obeys() {
		return statusLine{to: stderr, width: cmp.Or(s.width, 80)}
	}
	return statusLine{}
}

// set shows the text, truncated to the screen's width because clear erases only one row.
func (l *statusLine) set(text string) {
	l.shown = true
	fmt.Fprintf(l.to, "\r\x1b[K%.*s", l.width-1, text)
}

func (l *statusLine) clear() {
	if l.shown {
		l.shown = false
		fmt.Fprint(l.to, "\r\x1b[K")
	}
}

// A counter shows on a terminal how many items of a long task are done. It is safe for concurrent use.
type counter struct {
	mu          sync.Mutex
	status      *statusLine
	task        string
	done, total int
	due         time.Time
}

func newCounter(e *environment, task string, total int) *counter {
	return &counter{status: &e.status, task: task, total: total, due: time.Now().Add(progressEvery)}
}

// add counts one item, and updates the status line if an update is due.
func (c *counter) add() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.done++
	if c.status.to != nil && time.Now().After(c.due) {
		c.due = time.Now().Add(progressEvery / 4)
		c.status.set(fmt.Sprintf("%s: %d of %d", c.task, c.done, c.total))
	}
}

// runProgress shows the progress of a run on a terminal.
type runProgress struct {
	*statusLine
	until time.Duration
	steps int64
	next  time.Time
	queue slowQueue
}

// stepsBetween is the number of simulation steps between checks for a due progress update.
const stepsBetween = 4096

func newRunProgress(e *environment, until time.Duration) *runProgress {
	now := time.Now()
	return &runProgress{statusLine: &e.status, until: until, next: now.Add(progressEvery), queue: slowQueue{note: e.note, next: now.Add(sampleEvery)}}
}

// step counts one simulation step, and updates the progress line if an update is due.
func (p *runProgress) step(c *sim.Cluster) { p.passed(c, 1) }

// passed is like step, but counts several simulation steps. steps must divide stepsBetween.
func (p *runProgress) passed(c *sim.Cluster, steps int64) {
	p.steps += steps
	if p.steps%stepsBetween != 0 {
		return
	}
	p.queue.check(c)
	if p.isDue() {
		p.show(c, fmt.Sprintf("%d steps, %s", p.steps, legible.Count(c.Totals().Pods, "pod")))
	}
}

// isDue reports whether it is time to update the progress line.
func (p *runProgress) isDue() bool { return p.to != nil && !time.Now().Before(p.next) }

// show displays the cluster's virtual time, followed by the given text.
func (p *runProgress) show(c *sim.Cluster, what string) {
	p.next = time.Now().Add(progressEvery / 4)
	of := ""
	if p.until > 0 {
		of = " of " + p.until.String()
	}
	p.set(fmt.Sprintf("%s%s of virtual time, %s", c.Elapsed().Round(time.Second), of, what))
}
