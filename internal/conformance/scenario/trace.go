package scenario

import (
	"fmt"
	"regexp"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/jobsim/jobsim/internal/k8s/correlate"
	"github.com/jobsim/jobsim/job"
)

// Trace is what a side showed of a scenario, in the order of time.
type Trace struct {
	Entries []Entry
	// Events are the controller's events as stored at the end.
	Events []Event
	// Synced are the Jobs for whose sake the Job controller of jobsim made calls, in
	// their order, also of calls that failed.
	Synced []Synced
	// PodCalls are those of the Job controller of jobsim, in their order, also those that failed.
	PodCalls []PodCall
	// Work is what the controllers of jobsim did, in its order; empty: it is not known.
	Work []Work
	// Raced is set where Kubernetes did something else until its controllers followed
	// those of jobsim.
	Raced bool
	// HasNamesakes is set where one name was drawn for two pods.
	HasNamesakes bool
	// OtherWords is set on a release of Kubernetes that prints specs otherwise
	// than jobsim's reference does: what a refusal prints of them is then left out.
	OtherWords bool
	leavesOut  bool // leaveOutSpecs found a message to shorten
	// onlyCounted is set if some events matched the other trace's events only by count. See equal.
	onlyCounted bool
}

// Synced is a call that was made for the sake of a Job.
type Synced struct {
	At  time.Duration
	Job string // its key
}

// PodCall is a call that changes or deletes a pod.
type PodCall struct {
	At   time.Duration
	Call Call
	Pod  Identity
	// Failed is set where the call met a fault: no entry need show which pod was chosen for it.
	Failed bool
	// Claims is set where such a call was to adopt the pod or to orphan it, which ends the sync.
	Claims bool
}

// Work is one piece of work of a controller.
type Work struct {
	At   time.Duration
	Sort Sort
	// Key is the namespace and the name of the object that was synced; empty: a pod was
	// released.
	Key string
	// Pod is the one that was released, or the first of several.
	Pod     Identity
	Several bool
	// Listed are the pods that the sync of a Job looked at, in their order.
	Listed []Identity
	// Seen are the entries of this moment that there were when the work
	// began, and Actions how many actions had been done since the start.
	Seen    []Entry
	Actions int
}

// Sort is what a piece of work is.
type Sort int

// The sorts of Work.
const (
	SyncJob Sort = iota
	SyncCronJob
	// ReleaseOrphan takes the finalizer off a pod that no Job counts.
	ReleaseOrphan
)

// Lacks returns those of some entries of the latest moment that the trace does not have so far.
func (t *Trace) Lacks(at time.Duration, entries []Entry) []Entry {
	missing := slices.Clone(entries)
	for _, e := range slices.Backward(t.Entries) {
		if e.At < at || len(missing) == 0 {
			break
		}
		if i := slices.Index(missing, e); i >= 0 {
			missing = slices.Delete(missing, i, i+1)
		}
	}
	return missing
}

// Entry is one thing that could be seen.
type Entry struct {
	At   time.Duration
	Kind Kind
	// Pod is the label of the pod that it is about; empty: none.
	Pod  string
	Text string
	// Job is the label of the Job that it is about; empty: the first, or none.
	Job string
}

// Kind is what an Entry is about.
type Kind int

// The kinds of Entry, in the order in which those of one moment are shown.
const (
	StatusEntry Kind = iota
	PodEntry
	CronJobEntry
)

// Event is one event as stored.
type Event struct {
	Object, Kind, Message, Count, Source string
	// N is how often it was reported.
	N int32
}

// Released reports whether the entry shows that the Job controller let go of a
// pod.
func (e Entry) Released() bool {
	if strings.HasPrefix(e.Text, "pod "+e.Pod+" removed") { // with its last finalizer
		return true
	}
	return strings.Contains(e.Text, "metadata.finalizers=") && !strings.Contains(e.Text, job.TrackingFinalizer)
}

// Deleted reports whether the entry shows that the deletion of a pod has begun.
func (e Entry) Deleted() bool { return strings.Contains(e.Text, "metadata.deletionTimestamp=") }

// Orphaned reports whether the entry shows that a pod has lost its owners.
func (e Entry) Orphaned() bool { return strings.Contains(e.Text, "metadata.ownerReferences=[]") }

var uncounted = regexp.MustCompile(`^(.*)status .* uncounted=\{([^}]*)\}/\{([^}]*)\} `)

// Uncounted returns the label of the Job and those of the pods that its status
// lists as uncounted; ok: the entry is a status that has such lists.
func (e Entry) Uncounted() (job string, pods []string, ok bool) {
	if e.Kind != StatusEntry {
		return "", nil, false
	}
	found := uncounted.FindStringSubmatch(e.Text)
	if found == nil {
		return "", nil, false
	}
	return found[1], strings.Fields(found[2] + " " + found[3]), true
}

var blamed = regexp.MustCompile(`(?:for pod|Pod) [^/ ]+/(\S+) (?:failed with exit code|has condition) `)

// Blamed returns the label of the pod for which the policy of a status's Job failed
// it, or "".
func (e Entry) Blamed() string {
	if e.Kind != StatusEntry {
		return ""
	}
	found := blamed.FindStringSubmatch(e.Text)
	if found == nil {
		return ""
	}
	return found[1]
}

// JobKey is the namespace and the name of the Job that the entry is about.
func (e Entry) JobKey() string {
	if e.Job == "" {
		return Namespace + "/" + JobName
	}
	return strings.TrimSpace(e.Job)
}

func (e Entry) String() string { return fmt.Sprintf("%16.9f %s", e.At.Seconds(), e.Text) }

// canonical sorts entries with equal times into an order that is the same for jobsim and Kubernetes. It
// alone defines which orderings the comparison ignores:
//
//   - Revisions of one Job and its status keep their order, because one worker at a time writes them.
//     Revisions of different Jobs are unordered, because the controller has several workers.
//   - Revisions of one pod keep their order. Revisions of different pods are unordered, because the real
//     controller and the kubelet use a goroutine for each pod.
//   - Events are compared as a set, in their final state.
//   - Job statuses and pods are unordered relative to each other, because they arrive on separate watches.
//   - The UIDs in uncountedTerminatedPods are a set (see Recorder), because the controller lists its pods
//     in Go map order. The comparison ignores that it sorts the UIDs of an Indexed Job and appends new
//     UIDs after old ones.
func (t *Trace) canonical() {
	sort.SliceStable(t.Entries, func(i, j int) bool {
		a, b := t.Entries[i], t.Entries[j]
		switch {
		case a.At != b.At:
			return a.At < b.At
		case a.Kind != b.Kind:
			return a.Kind < b.Kind
		case a.Kind == CronJobEntry:
			return false
		case a.Kind == StatusEntry:
			return a.Job < b.Job
		}
		return a.Pod < b.Pod
	})
}

// prepare normalizes two traces so that they can be compared.
func prepare(real, ours *Trace) {
	for _, t := range []*Trace{real, ours} {
		if real.OtherWords {
			t.leaveOutSpecs()
		}
		t.canonical()
	}
}

// printedSpec matches a validation error that prints the spec of an immutable field.
var printedSpec = regexp.MustCompile(`(?m)Invalid value: \{.*\}: field is immutable$`)

// notGenerated matches a validation error that Kubernetes 1.37 no longer reports. The edit is rejected
// anyway, because the selector is immutable.
var notGenerated = regexp.MustCompile("(?m)\n.*`selector` not auto-generated$")

// leaveOutSpecs removes the printed specs from the validation errors in the trace.
func (t *Trace) leaveOutSpecs() {
	for i := range t.Entries {
		if e := &t.Entries[i]; strings.Contains(e.Text, "field is immutable") {
			e.Text = printedSpec.ReplaceAllString(e.Text, "Invalid value: {...}: field is immutable")
			e.Text = notGenerated.ReplaceAllString(e.Text, "")
			t.leavesOut = true
		}
	}
}

// Same reports whether the traces agree.
func Same(real, ours *Trace) bool {
	prepare(real, ours)
	return equal(real, ours)
}

// equal reports whether two prepared traces match. client-go decides at random whether to combine a repeated
// message with similar ones (EventAggregator evicts any one of ten). If only such events differ, equal
// compares their counts and sets real.onlyCounted. The test run fails if that happens often.
func equal(real, ours *Trace) bool {
	if slices.Equal(real.lines(), ours.lines()) {
		return true
	}
	real.onlyCounted = slices.Equal(real.withCombinedCounted().lines(), ours.withCombinedCounted().lines())
	return real.onlyCounted
}

// IsOnlyCounted reports whether the trace was like another only where some events were counted.
func (t *Trace) IsOnlyCounted() bool { return t.onlyCounted }

// isByChance reports whether e is a combined event that may include a repeated message, so that its form
// depends on chance. SuccessfulCreate messages never repeat, because an object is created only once.
func (e Event) isByChance() bool {
	return strings.HasPrefix(e.Message, correlate.CombinedPrefix) && e.Kind != "Normal SuccessfulCreate"
}

// withCombinedCounted returns a copy of the trace in which events that client-go may have combined at
// random are replaced by one total for each object and kind of event.
func (t *Trace) withCombinedCounted() *Trace {
	similar := func(e Event) Event { return Event{Object: e.Object, Kind: e.Kind} }
	counts := map[Event]int32{}
	for _, e := range t.Events {
		if e.isByChance() {
			counts[similar(e)] = 0
		}
	}
	counted := &Trace{Entries: t.Entries}
	for _, e := range t.Events {
		if _, combined := counts[similar(e)]; combined {
			counts[similar(e)] += e.N
		} else {
			counted.Events = append(counted.Events, e)
		}
	}
	for e, n := range counts {
		e.Count = fmt.Sprintf("count=%d", min(n, manyEvents))
		counted.Events = append(counted.Events, e)
	}
	return counted
}

// MayBeChance reports whether two traces that were compared may differ by luck alone: in nothing but events, of which
// chance may have combined some.
func MayBeChance(a, b *Trace) bool {
	return slices.Equal(a.Entries, b.Entries) && slices.ContainsFunc(slices.Concat(a.Events, b.Events), Event.isByChance)
}

// Diff returns "" where the traces agree, and otherwise both side by side,
// with the differing lines marked.
func Diff(real, ours *Trace) string {
	prepare(real, ours)
	if equal(real, ours) {
		return ""
	}
	return sideBySide(real.lines(), ours.lines())
}

// lines returns the entries and events of the trace as the lines that are compared.
func (t *Trace) lines() []string {
	var lines []string
	for _, e := range t.Entries {
		lines = append(lines, e.String())
	}
	return append(lines, t.eventLines()...)
}

func (t *Trace) eventLines() []string {
	var lines []string
	for _, e := range t.Events {
		lines = append(lines, fmt.Sprintf("event %s %q %s on %s %s", e.Kind, e.Message, e.Count, e.Object, e.Source))
	}
	sort.Strings(lines)
	return lines
}

// Created returns how many pods were created.
func (t *Trace) Created() int {
	n := 0
	for _, e := range t.Entries {
		if e.Kind == PodEntry && strings.Contains(e.Text, " created, ") {
			n++
		}
	}
	return n
}
