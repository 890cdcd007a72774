package kubectl

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"
)

// logLine is a line that a container wrote.
type logLine struct {
	text string
	at   time.Time // when the line was written, or zero if the request does not need times
}

// logTimer is an optional interface of a Cluster that reports when each log line was written.
// sim.Cluster implements it.
type logTimer interface {
	LogTimes(namespace, pod, container string, previous bool) ([]time.Time, error)
}

// logTime is the layout of the timestamps that a node adds to log lines.
const logTime = "2006-01-02T15:04:05.000000000Z07:00"

// readSince parses --timestamps, --since and --since-time into r.
func (s *session) readSince(r *logRequest) error {
	r.timestamps = s.flag("timestamps")
	since := s.duration("since", 0)
	at := s.text("since-time", "")
	switch {
	case at != "" && since != 0:
		return errorf("at most one of `sinceTime` or `sinceSeconds` may be specified")
	case since < 0:
		return errorf("--since must be greater than 0")
	case since > 0:
		r.since = s.now.Add(-since.Round(time.Second))
	case at != "":
		var err error
		if r.since, err = time.Parse(time.RFC3339Nano, at); err != nil {
			return errorf("%w", err)
		}
	}
	return nil
}

// logLines returns the log of a container's current or previous run, with timestamps if the request
// needs them.
func (s *session) logLines(source logSource, r logRequest) ([]logLine, error) {
	p := source.pod
	texts, err := s.cluster.Logs(p.Namespace, p.Name, source.container, r.previous)
	if err != nil {
		return nil, refused(err)
	}
	lines := make([]logLine, len(texts))
	for i, text := range texts {
		lines[i].text = text
	}
	if !r.timestamps && r.since.IsZero() {
		return lines, nil
	}
	timer, ok := s.cluster.(logTimer)
	if !ok {
		return nil, errorf("--timestamps and --since are not simulated here")
	}
	times, err := timer.LogTimes(p.Namespace, p.Name, source.container, r.previous)
	if err != nil {
		return nil, refused(err)
	}
	for i := range lines {
		lines[i].at = times[i]
	}
	return lines, nil
}

// printLog prints log lines, skipping the lines that were written before r.since.
func (s *session) printLog(source logSource, r logRequest, lines []logLine) error {
	var b strings.Builder
	for _, line := range slices.DeleteFunc(lines, func(l logLine) bool { return l.at.Before(r.since) }) {
		if r.prefix {
			fmt.Fprintf(&b, "[pod/%s/%s] ", source.pod.Name, source.container)
		}
		if r.timestamps {
			b.WriteString(line.at.Format(logTime) + " ")
		}
		b.WriteString(line.text + "\n")
	}
	if _, err := io.WriteString(s.out, b.String()); err != nil {
		return fmt.Errorf("writing logs: %w", err)
	}
	return nil
}
