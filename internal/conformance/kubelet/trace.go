package kubelet

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/jobsim/jobsim/pod"
)

func newTrace() *Trace { return &Trace{start: start, events: map[string]time.Duration{}} }

// Trace records a pod's statuses and the kubelet's events during one run of a scenario. If the status changes several
// times at one instant, only the last status is compared.
type Trace struct {
	start   time.Time
	entries []entry
	// statuses holds every recorded status, in order.
	statuses []seen
	// mu guards the trace.
	mu sync.Mutex
	// events maps each event's text to the time of its first occurrence, in whole seconds. Repeats are not recorded.
	events map[string]time.Duration
	over   bool // set by end to stop recording
}

// seen is a pod status and its time. status is nil if the pod was removed.
type seen struct {
	at     time.Duration
	status *pod.Status
}

type entry struct {
	at   time.Duration
	text string
}

// status records a pod status, omitting identifiers that jobsim does not have, such as container IDs.
func (t *Trace) status(at time.Time, s *pod.Status) {
	t.add(at, s, statusText(s))
}

func (t *Trace) removed(at time.Time) { t.add(at, nil, "removed") }

// add appends a pod status to t.statuses. A nil status means that the pod was removed. add also records text, the
// formatted status, in t.entries, which the tests compare. t.entries omits consecutive duplicates and keeps only the
// last status of each instant, followed by the removal if there is one.
func (t *Trace) add(now time.Time, status *pod.Status, text string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.over {
		return
	}
	at := now.Sub(t.start).Truncate(100 * time.Microsecond) // hide the nanosecond that each real container start takes
	t.statuses = append(t.statuses, seen{at: at, status: status})
	if n := len(t.entries); n > 0 && t.entries[n-1].at == at && text != "removed" {
		t.entries = t.entries[:n-1]
	}
	if n := len(t.entries); n == 0 || t.entries[n-1].text != text {
		t.entries = append(t.entries, entry{at: at, text: text})
	}
}

func (t *Trace) event(now time.Time, kind, reason, path, message string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.over || strings.Contains(message, errEnded.Error()) { // jobsim does not probe exited containers
		return
	}
	text := fmt.Sprintf("%s %s %s: %s", kind, reason, path, message)
	if _, known := t.events[text]; !known {
		t.events[text] = now.Sub(t.start).Truncate(time.Second)
	}
}

// end stops the recording.
func (t *Trace) end() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.over = true
}

func (t *Trace) String() string {
	var b strings.Builder
	for _, e := range t.entries {
		fmt.Fprintf(&b, "%s %s\n", e.at, e.text)
	}
	return b.String()
}

// Events returns the kubelet's events in order of first occurrence.
func (t *Trace) Events() string {
	var b strings.Builder
	for _, text := range slices.SortedFunc(maps.Keys(t.events), func(a, b string) int {
		return cmp.Or(cmp.Compare(t.events[a], t.events[b]), strings.Compare(a, b))
	}) {
		fmt.Fprintf(&b, "%s %s\n", t.events[text], text)
	}
	return b.String()
}

// reasons returns the distinct reasons of the recorded events, sorted.
func (t *Trace) reasons() []string {
	var reasons []string
	for text := range t.events {
		reasons = append(reasons, strings.Fields(text)[1])
	}
	slices.Sort(reasons)
	return slices.Compact(reasons)
}

// statusText formats a pod status, with separate lines for each container and each condition.
func statusText(s *pod.Status) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s %q %q generation=%d start=%s", s.Phase, s.Reason, s.Message, s.ObservedGeneration, clockTime(s.StartTime))
	for _, list := range [][]pod.ContainerStatus{s.InitContainerStatuses, s.ContainerStatuses} {
		for _, c := range list {
			fmt.Fprintf(&b, "\n    %s ready=%t restarts=%d started=%s image=%s\n        %s\n        last %s",
				c.Name, c.Ready, c.RestartCount, asJSON(c.Started), c.Image, stateText(c.State), stateText(c.LastTerminationState))
		}
	}
	for _, c := range s.Conditions {
		fmt.Fprintf(&b, "\n    %s=%s %q %q generation=%d since=%s",
			c.Type, c.Status, c.Reason, c.Message, c.ObservedGeneration, clockTime(&c.LastTransitionTime))
	}
	return b.String()
}

func clockTime(t *time.Time) string {
	if t == nil {
		return "-"
	}
	return t.UTC().Format(time.TimeOnly)
}

func stateText(s pod.ContainerState) string {
	if s.Terminated != nil {
		end := *s.Terminated
		end.ContainerID = ""
		s.Terminated = &end
	}
	return asJSON(s)
}

func asJSON(v any) string {
	text, err := json.Marshal(v)
	if err != nil {
		panic(err)
	}
	return string(text)
}
