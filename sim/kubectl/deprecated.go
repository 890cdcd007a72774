package kubectl

import (
	"io"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// DescribeJob returns what kubectl describe job prints.
//
// Deprecated: Use [Describe].
func DescribeJob(j *job.Job, o DescribeOptions) string { return Describe(j, o) }

// DescribePod returns what kubectl describe pod prints.
//
// Deprecated: Use [Describe].
func DescribePod(p *pod.Pod, o DescribeOptions) string { return Describe(p, o) }

// WriteJobs prints the table of kubectl get jobs.
//
// Deprecated: Use [WriteTable].
func WriteJobs(w io.Writer, now time.Time, jobs []*job.Job, o TableOptions) error {
	return WriteTable(w, now, jobs, o)
}

// WritePods prints the table of kubectl get pods.
//
// Deprecated: Use [WriteTable].
func WritePods(w io.Writer, now time.Time, pods []*pod.Pod, o TableOptions) error {
	return WriteTable(w, now, pods, o)
}

// WriteEvents prints the table of kubectl get events.
//
// Deprecated: Use [WriteTable].
func WriteEvents(w io.Writer, now time.Time, events []jobsim.Event, o TableOptions) error {
	return WriteTable(w, now, pointersTo(events), o)
}

// Jobs prints a row of kubectl get -w output for each Job.
//
// Deprecated: Use [Watch.Rows].
func (w *Watch) Jobs(now time.Time, jobs ...*job.Job) error {
	return w.Rows(now, asObjects(jobs)...)
}

// Pods prints a row of kubectl get -w output for each pod.
//
// Deprecated: Use [Watch.Rows].
func (w *Watch) Pods(now time.Time, pods ...*pod.Pod) error {
	return w.Rows(now, asObjects(pods)...)
}

// Events prints a row of kubectl get -w output for each event.
//
// Deprecated: Use [Watch.Rows].
func (w *Watch) Events(now time.Time, events ...jobsim.Event) error {
	return w.Rows(now, asObjects(pointersTo(events))...)
}

func pointersTo(events []jobsim.Event) []*jobsim.Event {
	return legible.Each(events, func(e jobsim.Event) *jobsim.Event { return &e })
}

// Selector picks objects by their labels, as the flag -l does. The zero Selector picks everything.
//
// Deprecated: Use [jobsim.LabelSelector], or pass -l to [Run].
type Selector struct {
	selector selector
	text     string
}

// ParseSelector parses a label selector in the syntax of the flag -l.
//
// Deprecated: Use [jobsim.LabelSelector], or pass -l to [Run].
func ParseSelector(text string) (Selector, error) {
	s, err := parseSelector(text)
	if err != nil {
		return Selector{}, err
	}
	return Selector{s, canonicalSelector(text)}, nil
}

// Matches reports whether s picks an object with these labels.
func (s Selector) Matches(labels map[string]string) bool { return s.selector.matches(labels) }

// String returns s in the syntax that [ParseSelector] reads, with the requirements sorted by key.
func (s Selector) String() string { return s.text }

// canonicalSelector sorts the requirements of a valid selector by key, sorts the values of its
// sets, and removes optional spaces.
func canonicalSelector(text string) string {
	type term struct{ key, text string }
	var terms []term
	for p := (selectorParser{words: selectorWords.FindAllString(text, -1)}); p.peek() != ""; p.next() {
		words := p.words
		var s selector
		_ = p.term(&s) // cannot fail: the selector is known to be valid
		words = words[:len(words)-len(p.words)]
		t := term{words[0], strings.Join(words, "")}
		switch {
		case words[0] == "!":
			t.key = words[1]
		case words[len(words)-1] == ")":
			t.text = words[0] + " " + words[1] + " (" + strings.Join(s.MatchExpressions[0].Values, ",") + ")"
		}
		terms = append(terms, t)
	}
	slices.SortStableFunc(terms, func(a, b term) int { return strings.Compare(a.key, b.key) })
	return strings.Join(legible.Each(terms, func(t term) string { return t.text }), ",")
}
