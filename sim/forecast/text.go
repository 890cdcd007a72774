package forecast

import (
	"fmt"
	"strings"
	"time"

	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/internal/diagnosis"
)

// This file formats the times, names and messages in a forecast's text.

// A container's output is shortened to maxAsideBytes in parentheses, and to maxQuoteBytes at the end of a line.
const maxAsideBytes, maxQuoteBytes = 200, 300

// lines collects the lines of a forecast's human-readable text.
type lines []string

// add appends a formatted line. It escapes control characters, which names and messages may contain.
func (l *lines) add(format string, args ...any) {
	*l = append(*l, legible.Line(fmt.Sprintf(format, args...)))
}

// formatTime formats t in the time zone of the forecast. It leaves out the date if t is today.
func (s *simulator) formatTime(t time.Time) string {
	dateAndTime := t.In(s.now.Location()).Format(time.DateTime)
	today := s.now.Format(time.DateOnly)
	return strings.TrimPrefix(dateAndTime, today+" ")
}

// formatFuture formats a future time as in "at 10:02:10 (in 25s)". It returns "now" if t is less than a
// second ahead.
func (s *simulator) formatFuture(t time.Time) string {
	if t.Sub(s.now) < time.Second {
		return "now"
	}
	return fmt.Sprintf("at %s (in %s)", s.formatTime(t), formatDuration(t.Sub(s.now)))
}

// formatAge formats how much time has passed between t and the present.
func (s *simulator) formatAge(t time.Time) string { return formatDuration(s.now.Sub(t)) }

// formatDuration formats a duration in whole seconds or, from three days on, in whole days.
func formatDuration(d time.Duration) string {
	const day = 24 * time.Hour
	if d >= 3*day {
		return legible.Count(int64(d/day), "day")
	}
	return legible.Duration(d.Truncate(time.Second))
}

// inParens returns text in parentheses after a space, or "" if text is empty.
func inParens(text string) string {
	if text == "" {
		return ""
	}
	return " (" + text + ")"
}

// lastLineOf returns the last line of a container's or probe's output, shortened to about maxBytes.
func lastLineOf(output string, maxBytes int) string {
	lastLine := diagnosis.Cause{Message: output}.Gist() // for a Cause without a Kind, Gist returns the last line
	return legible.Short(lastLine, maxBytes)
}

// exportAdvice returns a sentence that advises the user to run kubectl get with more kinds. The %s in
// format stands for that command, and the result begins with a space. If the input came directly from a
// cluster, it is already complete, and exportAdvice returns "".
func (s *simulator) exportAdvice(format string) string {
	if s.Live != nil {
		return ""
	}
	return " " + fmt.Sprintf(format, exportCommand)
}

// displayName returns an object's name, with its namespace unless that is the default one.
func displayName(namespace, name string) string {
	if namespace == sim.DefaultNamespace {
		return name
	}
	return namespace + "/" + name
}

// describeNotSimulated returns the line that says why an object has no forecast, or nothing if message is empty.
func describeNotSimulated(message string) (l lines) {
	if message != "" {
		l.add("There is no forecast, because jobsim cannot simulate it: %s.", message)
	}
	return l
}
