package cluster

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
)

// Trace records the Kubernetes events and object changes of one run of a scenario. If an object changes several times
// at one instant, only its last state is kept.
type Trace struct {
	mu      sync.Mutex
	objects map[string][]state
	events  map[string]occurrences
}

// occurrences holds an event's count and its first and last times, in whole seconds.
type occurrences struct {
	first, last time.Duration
	count       int
}

// state is a snapshot of an object at a given time. fields maps each field's path to its value, and is
// nil if the object was removed.
type state struct {
	at     time.Duration
	fields map[string]string
}

func newTrace() *Trace {
	return &Trace{objects: map[string][]state{}, events: map[string]occurrences{}}
}

// start is the time at which a scenario begins in both jobsim and Kubernetes. It is a synctest bubble's initial time.
var start = time.Date(2000, time.January, 1, 0, 0, 0, 0, time.UTC)

// moment returns the time from the start of the scenario to t. It rounds to microseconds, because the test delays some
// calls of Kubernetes' controllers by a nanosecond.
func moment(t time.Time) time.Duration { return t.Sub(start).Round(time.Microsecond) }

// object records the current state of an object. It omits fields that always differ between jobsim and
// Kubernetes: UIDs, resource versions, labels (which hold UIDs) and the tolerations added by admission.
// For Jobs and CronJobs it records only the metadata.
func (t *Trace) object(now time.Time, o jobsim.Object) {
	seen := pod.Pod{ObjectMeta: *o.GetObjectMeta()}
	seen.UID, seen.ResourceVersion, seen.Labels = "", "", nil
	seen.OwnerReferences = slices.Clone(seen.OwnerReferences)
	for i := range seen.OwnerReferences {
		seen.OwnerReferences[i].UID = ""
	}
	if p, ok := o.(*pod.Pod); ok {
		seen.Spec.NodeName, seen.Status = p.Spec.NodeName, p.Status
	}
	t.add(now, seen.Name, fieldsOf(seen))
}

// removed records that an object is gone.
func (t *Trace) removed(now time.Time, name string) { t.add(now, name, nil) }

// refused records the error with which a pod was rejected.
func (t *Trace) refused(now time.Time, name string, err error) {
	t.add(now, name, map[string]string{"refused": err.Error()})
}

func (t *Trace) add(now time.Time, name string, fields map[string]string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	at, states := moment(now), t.objects[name]
	if n := len(states); n > 0 && states[n-1].at == at {
		states = states[:n-1]
	}
	t.objects[name] = append(states, state{at, fields})
}

// event records that a Kubernetes event occurred count times between the times first and last. It ignores repeats of a
// scheduler event, because the real scheduler repeats an event on every attempt and jobsim does not.
func (t *Trace) event(first, last time.Time, count int, component, kind, reason, about, message string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if reason == "Preempted" { // drop the preemptor's UID from the message
		_, on, _ := strings.Cut(message, " on ")
		message = "on " + on
	}
	text := fmt.Sprintf("%s %s %s: %s: %s", component, kind, reason, about, message)
	o, known := t.events[text]
	if component == string(sim.ComponentScheduler) {
		if known {
			return
		}
		last = first
		count = 1
	}
	if !known {
		o.first = moment(first).Truncate(time.Second)
	}
	o.last = moment(last).Truncate(time.Second)
	o.count = o.count + count
	t.events[text] = o
}

// String lists the changes to each object in time order, followed by the events.
func (t *Trace) String() string {
	type line struct {
		at   time.Duration
		text string
	}
	var lines []line
	for name, states := range t.objects {
		var before map[string]string
		for _, s := range states {
			if changes := changes(before, s.fields); changes != "" {
				lines = append(lines, line{s.at, fmt.Sprintf("%s %s%s", s.at, name, changes)})
			}
			before = s.fields
		}
	}
	slices.SortFunc(lines, func(a, b line) int { return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.text, b.text)) })
	var b strings.Builder
	for _, l := range lines {
		b.WriteString(l.text + "\n")
	}
	for _, text := range slices.Sorted(maps.Keys(t.events)) {
		o := t.events[text]
		fmt.Fprintf(&b, "%s (%s to %s, %d times)\n", text, o.first, o.last, o.count)
	}
	return b.String()
}

// changes formats the fields that differ between two snapshots.
func changes(before, after map[string]string) string {
	if after == nil {
		return " removed"
	}
	paths := map[string]string{}
	maps.Copy(paths, before)
	maps.Copy(paths, after)
	var b strings.Builder
	for _, path := range slices.Sorted(maps.Keys(paths)) {
		if before[path] != after[path] {
			fmt.Fprintf(&b, "\n    %s = %s", path, cmp.Or(after[path], "none"))
		}
	}
	return b.String()
}

// fieldsOf flattens an object into a map from JSON path to value.
func fieldsOf(o any) map[string]string {
	text, err := json.Marshal(o)
	if err != nil {
		panic(err)
	}
	var tree any
	if err := json.Unmarshal(text, &tree); err != nil {
		panic(err)
	}
	fields := map[string]string{}
	flatten(fields, "", tree)
	return fields
}

func flatten(fields map[string]string, path string, tree any) {
	switch tree := tree.(type) {
	case map[string]any:
		for key, value := range tree {
			flatten(fields, strings.TrimPrefix(path+"."+key, "."), value)
		}
	case []any:
		for i, value := range tree {
			name := fmt.Sprint(i)
			if one, ok := value.(map[string]any); ok && one["type"] != nil {
				name = fmt.Sprint(one["type"])
			}
			flatten(fields, path+"["+name+"]", value)
		}
	default:
		fields[path] = fmt.Sprint(tree)
	}
}
