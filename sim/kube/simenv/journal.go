package simenv

import (
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/jobsim/jobsim/sim/explore"
)

// A journal records the writes and errors of the operator in one case. It is safe for concurrent use.
type journal struct {
	began time.Time
	// isStable reports whether an object has the same name in every undisturbed run.
	isStable func(ref) bool

	mu     sync.Mutex
	closed bool
	seen   map[write]bool
	// incarnations counts, for each name, the deletions and the objects generated from it. After either, an
	// unchanged request creates a new object.
	incarnations map[ref]int
	moments      map[string]int    // how many distinct writes have had each name
	aliases      map[ref]string    // stand-ins for the names that are not stable
	entries      []*entry          // in the order of their first occurrence
	latest       map[action]*entry // the latest attempt of each action
	objects      []*objectState    // the objects that the operator has changed, in the order of the first change
	errors       []string          // the distinct errors that were passed to apimachinery's HandleError
}

// An entry stands for all equal writes that got the same answer.
type entry struct {
	write
	answer
	fault       *fault // nil unless a failure was injected
	first, last time.Duration
	times       int
}

// newJournal returns an empty journal whose times count from now.
func newJournal(isStable func(ref) bool) *journal {
	return &journal{
		began:        time.Now(),
		isStable:     isStable,
		seen:         map[write]bool{},
		incarnations: map[ref]int{},
		moments:      map[string]int{},
		aliases:      map[ref]string{},
		latest:       map[action]*entry{},
	}
}

// close makes the journal ignore all later calls, so that its fields can be read without the lock.
func (j *journal) close() {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.closed = true
}

var notInMomentName = regexp.MustCompile(`[^a-z0-9./-]`)

// begin notes that the operator is about to send w, and sets w.incarnation. If w is distinct from all
// earlier writes, begin returns the moment at which a fault can hit w.
func (j *journal) begin(w *write) (_ explore.Moment, isDistinct bool) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if w.verb == "create" {
		w.incarnation = j.incarnations[w.object]
	}
	if j.closed || j.seen[*w] {
		return explore.Moment{}, false
	}
	j.seen[*w] = true
	return explore.Moment{Name: j.newMomentName(w.action), Text: fmt.Sprintf("the write %q", w.action)}, true
}

// newMomentName returns a name for a distinct write, such as "create/jobs/pay". If earlier writes have
// had the same name, it appends a number, as in "update/backups/db/status/2".
func (j *journal) newMomentName(a action) string {
	name := joinPath(a.verb, a.object.Resource, j.alias(a.object), a.subresource)
	// Case names must not change between releases, and a space has always become a slash in them.
	name = joinPath(strings.Fields(name)...)
	name = notInMomentName.ReplaceAllString(strings.ToLower(name), "-")
	j.moments[name]++
	if n := j.moments[name]; n > 1 {
		name += "/" + strconv.Itoa(n)
	}
	return name
}

// alias returns a name for an object that is the same in every run. That is the object's own name if the
// name is stable. The other objects of each resource are called generated-1, generated-2 and so on.
func (j *journal) alias(object ref) string {
	if object.name == "" || j.isStable(object) {
		return strings.TrimSuffix(object.name, "-") // a generateName usually ends with a hyphen
	}
	if alias, ok := j.aliases[object]; ok {
		return alias
	}
	number := 1
	for other := range j.aliases {
		if other.Resource == object.Resource {
			number++
		}
	}
	j.aliases[object] = "generated-" + strconv.Itoa(number)
	return j.aliases[object]
}

// end records the server's answer to w, and the fault f that hit w, if any. The answer is zero if f kept
// the write from the server.
func (j *journal) end(w write, a answer, f *fault) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.closed {
		return
	}
	now := time.Since(j.began)
	e := j.findEntry(w, a, f)
	if e == nil {
		e = &entry{write: w, answer: a, fault: f, first: now}
		j.entries = append(j.entries, e)
	}
	e.last = now
	e.times++
	j.latest[w.action] = e
	if a.reachedServer() && !a.isRefusal() {
		j.applied(w, a)
	}
}

// findEntry returns the entry with the given write, answer and fault, or nil if there is none.
func (j *journal) findEntry(w write, a answer, f *fault) *entry {
	for _, e := range j.entries {
		if e.write == w && e.answer == a && e.fault == f {
			return e
		}
	}
	return nil
}

// applied notes what a successful write has done to its object.
func (j *journal) applied(w write, a answer) {
	isDeletion := w.verb == "delete" || w.subresource == "eviction"
	if isDeletion || w.generatesName {
		j.incarnations[w.object]++
	}
	object := w.object
	if w.generatesName {
		object.name = a.created
	}
	if object.name == "" { // the only write without a name is the deletion of a collection
		j.markCollectionDeleted(object)
		return
	}
	state := find(j.objects, object)
	if state == nil {
		state = &objectState{ref: object, hasGeneratedName: w.generatesName}
		j.objects = append(j.objects, state)
	}
	if isDeletion {
		state.deleted = true
	}
	if a.created != "" && w.subresource == "" {
		state.creations++
	}
}

// markCollectionDeleted notes that the operator has deleted the objects of one resource and namespace.
func (j *journal) markCollectionDeleted(collection ref) {
	for _, o := range j.objects {
		if o.GroupVersionResource == collection.GroupVersionResource && o.namespace == collection.namespace {
			o.deleted = true
		}
	}
}

// maxErrors limits the distinct errors that a journal keeps.
const maxErrors = 10

// logError records an error, unless it is the direct result of an injected failure or repeats an earlier error.
func (j *journal) logError(message string) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.closed || len(j.errors) >= maxErrors {
		return
	}
	isInjected := strings.Contains(message, injected)
	isKnown := slices.ContainsFunc(j.errors, func(other string) bool { return gist(other) == gist(message) })
	if !isInjected && !isKnown {
		j.errors = append(j.errors, message)
	}
}

// names returns the objects that the operator has tried to write, without their namespaces.
func (j *journal) names() map[ref]bool {
	names := map[ref]bool{}
	for w := range j.seen {
		names[w.object.withoutNamespace()] = true
	}
	return names
}

// withoutNamespace returns r with an empty namespace.
func (r ref) withoutNamespace() ref {
	r.namespace = ""
	return r
}

// persistentAttempts is how often a write must get 404 or 409 before a stale cache no longer explains it.
const persistentAttempts = 5

// refusals returns the writes whose last attempt was refused, apart from the refusals that correct
// operators expect. undisturbed is the journal of the undisturbed run.
func (j *journal) refusals(undisturbed *journal) []*entry {
	var list []*entry
	for _, e := range j.entries {
		if !j.isLastAttempt(e) || !e.isRefusal() {
			continue
		}
		// An operator may create or delete an object in each sync, and ignore that this is already done.
		isRoutine := e.isAlreadyDone() && undisturbed.hasSimilarEntry(e)
		if !isRoutine && !e.mayComeFromStaleCache() {
			list = append(list, e)
		}
	}
	return list
}

// isLastAttempt reports whether e holds the latest attempt of its action.
func (j *journal) isLastAttempt(e *entry) bool { return j.latest[e.action] == e }

// hasSimilarEntry reports whether a write in j has the verb, the resource and the status code of e.
func (j *journal) hasSimilarEntry(e *entry) bool {
	return slices.ContainsFunc(j.entries, func(other *entry) bool {
		return other.verb == e.verb && other.object.Resource == e.object.Resource && other.code == e.code
	})
}

// isAlreadyDone reports whether e tried to create an object that exists, or to delete an object that does not.
func (e *entry) isAlreadyDone() bool {
	switch e.verb {
	case "create":
		return e.code == http.StatusConflict
	case "delete":
		return e.code == http.StatusNotFound
	}
	return false
}

// mayComeFromStaleCache reports whether a cache that lags behind the server explains why e was refused.
func (e *entry) mayComeFromStaleCache() bool {
	isOutOfDate := e.code == http.StatusNotFound || e.code == http.StatusConflict
	return isOutOfDate && e.times < persistentAttempts
}

// shownWrites is how many of the last writes a report shows for a case.
const shownWrites = 8

// String lists the last distinct writes with their answers. It also lists the earlier writes that a
// fault hit, or that the operator keeps repeating.
func (j *journal) String() string {
	if len(j.entries) == 0 {
		return ""
	}
	lines := []string{"The operator's last writes:"}
	const ellipsis = "      ..." // stands for one or more writes that are left out
	for i, e := range j.entries {
		isRecent := i >= len(j.entries)-shownWrites
		keepsRepeating := j.isLastAttempt(e) && e.times >= persistentAttempts
		isNotable := e.fault != nil || keepsRepeating
		if isRecent || isNotable {
			lines = append(lines, fmt.Sprintf("  %7s  %v", clock(e.first), e))
		} else if lastLine := lines[len(lines)-1]; lastLine != ellipsis {
			lines = append(lines, ellipsis)
		}
	}
	return joinLines(lines...)
}

// maxEntryMessage is the number of characters of the server's message that the list of writes shows.
const maxEntryMessage = 200

// String describes the write and its result, as in "create jobs/pay: 201 Created".
func (e *entry) String() string {
	var parts []string
	if e.reachedServer() {
		parts = append(parts, strconv.Itoa(e.code)+" "+http.StatusText(e.code))
	}
	if e.generatesName && e.created != "" {
		parts = append(parts, "named "+e.created)
	}
	if e.fault != nil {
		parts = append(parts, e.fault.effect+" (injected)")
	}
	if e.times > 1 {
		parts = append(parts, fmt.Sprintf("%d times until %s", e.times, clock(e.last)))
	}
	text := e.action.String() + ": " + strings.Join(parts, ", ")
	// The long message for an outdated resourceVersion says no more than "409 Conflict".
	isStaleUpdate := strings.Contains(e.message, "the object has been modified")
	if e.message != "" && !isStaleUpdate {
		text += ": " + shorten(e.message, maxEntryMessage)
	}
	return text
}
