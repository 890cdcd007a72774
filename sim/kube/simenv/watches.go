package simenv

import (
	"bufio"
	"bytes"
	"encoding/json"
	"io"
	"regexp"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/pod"
)

// These patterns match the request paths of lists of Jobs and of pods.
var (
	jobsPath = regexp.MustCompile(`^/apis/batch/v1/(namespaces/[^/]+/)?jobs$`)
	podsPath = regexp.MustCompile(`^/api/v1/(namespaces/[^/]+/)?pods$`)
)

// filterWatch returns the body of the watch with that request path, as the client is to see it.
func (m *monitor) filterWatch(path string, body io.ReadCloser) io.ReadCloser {
	w := &filteredWatch{Closer: body, events: bufio.NewReader(body)}
	switch {
	case jobsPath.MatchString(path):
		w.drops = m.isDroppedEvent
	case podsPath.MatchString(path) && m.result != nil:
		w.drops = (&podEndFilter{monitor: m, shownEnds: map[jobsim.UID]bool{}}).drops
	default:
		return body
	}
	return w
}

// A filteredWatch is the body of a watch, in which each line is one event, without some of its events.
type filteredWatch struct {
	io.Closer
	events *bufio.Reader
	drops  func(event []byte) bool
	unread []byte // the rest of the current event
}

// Read implements io.Reader.
func (w *filteredWatch) Read(p []byte) (int, error) {
	for len(w.unread) == 0 {
		line, err := w.events.ReadBytes('\n')
		if err != nil {
			return 0, err
		}
		if !w.drops(line) {
			w.unread = line
		}
	}
	n := copy(p, w.unread)
	w.unread = w.unread[n:]
	return n, nil
}

// podEndPause is how long the end of a deleted pod stays visible. It exceeds the first delay of a rate-limited work queue.
const podEndPause = 10 * time.Millisecond

// A podEndFilter orders the events of a deleted pod that ends and is removed at the same instant. Chance would otherwise decide
// whether the operator sees the end. The filter pauses after the end, or hides the end in the variant missedEnd.
type podEndFilter struct {
	monitor   *monitor
	shownEnds map[jobsim.UID]bool // the pods whose end this watch has shown
	pauseEnd  time.Time
}

// drops reports whether line, one JSON event of a pod watch, must be hidden. It first waits for the end of a pause.
func (f *podEndFilter) drops(line []byte) bool {
	time.Sleep(time.Until(f.pauseEnd))
	mayHaveEnded := bytes.Contains(line, []byte(`"Failed"`)) || bytes.Contains(line, []byte(`"Succeeded"`)) // saves decoding
	var event struct {
		Type   string
		Object pod.Pod
	}
	if !mayHaveEnded || json.Unmarshal(line, &event) != nil {
		return false
	}
	p := &event.Object
	hasEnded := p.Status.Phase == pod.Failed || p.Status.Phase == pod.Succeeded
	if !hasEnded || f.shownEnds[p.UID] {
		return false
	}
	if goesAtOnce := event.Type == "MODIFIED" && p.DeletionTimestamp != nil && len(p.Finalizers) == 0; goesAtOnce {
		if f.monitor.spec.has(missedEnd) {
			return true
		}
		f.monitor.wantsMissedEnd.Store(true)
		f.pauseEnd = time.Now().Add(podEndPause)
	}
	f.shownEnds[p.UID] = true
	return false
}
