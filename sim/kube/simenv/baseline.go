package simenv

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// A baseline is what the undisturbed runs of a scenario have in common.
type baseline struct {
	runs int // including the runs that failed
	// journal and end belong to the first run that reached its end. They are nil if no run has.
	journal *journal
	end     endState
	// names holds the names of the objects that the operator tried to write in each run.
	names map[ref]bool
	// varying holds what differs between the undisturbed runs, such as a random password.
	varying map[subject]bool
}

// add records an undisturbed run. end is nil if the run failed before its end. The first complete run
// becomes the reference, and each later run shows which of its names and values vary.
func (b *baseline) add(j *journal, end *endState) {
	b.runs++
	if end == nil {
		return
	}
	if b.journal == nil {
		b.journal = j
		b.end = *end
		b.names = j.names()
		b.varying = map[subject]bool{}
		return
	}
	writtenAgain := j.names()
	for name := range b.names {
		if !writtenAgain[name] {
			delete(b.names, name)
		}
	}
	for _, d := range b.compare(*end) {
		b.varying[d.subject] = true
	}
}

// isStable reports whether the operator has written an object of this name in every undisturbed run.
func (b *baseline) isStable(object ref) bool { return b.names[object.withoutNamespace()] }

// differences returns a sentence for each difference between end and the undisturbed end state, except
// for the values that also vary without a disruption.
func (b *baseline) differences(end endState) []string {
	if b.journal == nil {
		return nil // no undisturbed run has reached its end
	}
	var lines []string
	for _, d := range b.compare(end) {
		if !b.varying[d.subject] {
			lines = append(lines, d.text)
		}
	}
	return lines
}

// A difference is one way in which an end state differs from the undisturbed one.
type difference struct {
	subject
	text string
}

// A subject is an object of the undisturbed run, or one of its fields. For an object that the
// undisturbed run lacks, it holds only the resource.
type subject struct {
	ref
	path string
}

// compare returns the differences between the undisturbed end state and got, the most telling first.
func (b *baseline) compare(got endState) []difference {
	counterparts, rename := b.match(got)
	var list []difference
	for _, want := range b.end {
		counterpart := counterparts[want]
		if counterpart == nil {
			counterpart = &objectState{ref: want.ref} // was never created, and does not exist
		}
		list = append(list, compareObject(want, counterpart, rename)...)
	}
	matched := slices.Collect(maps.Values(counterparts))
	for _, o := range got {
		if slices.Contains(matched, o) {
			continue
		}
		resource := ref{GroupVersionResource: o.GroupVersionResource}
		text := fmt.Sprintf("%v is %s only in this case.", o.ref, o.change())
		list = append(list, difference{subject: subject{ref: resource}, text: text})
	}
	slices.SortStableFunc(list, func(a, b difference) int { return a.rank() - b.rank() })
	return list
}

// rank returns the position of d in a report. Differences in a status come first, then missing and
// surplus objects, and then the other fields.
func (d difference) rank() int {
	switch {
	case strings.HasPrefix(d.path, "status"):
		return 0
	case d.path == "":
		return 1
	}
	return 2
}

// change returns the word for what the operator has done to the object.
func (o *objectState) change() string {
	switch {
	case o.creations > 0:
		return "created"
	case o.deleted:
		return "deleted"
	}
	return "changed"
}

// match maps each object of the undisturbed run to its counterpart in got, if it has one. Objects with
// generated names are paired in order. rename turns their undisturbed names into their names in got.
func (b *baseline) match(got endState) (counterparts map[*objectState]*objectState, rename *strings.Replacer) {
	var unmatched endState // the objects of got whose names the undisturbed run lacks
	for _, o := range got {
		if find(b.end, o.ref) == nil {
			unmatched = append(unmatched, o)
		}
	}
	counterparts = map[*objectState]*objectState{}
	newNames := map[string]string{}
	for _, want := range b.end {
		if same := find(got, want.ref); same != nil {
			counterparts[want] = same
			continue
		}
		i := slices.IndexFunc(unmatched, func(o *objectState) bool { return b.mayBeRenamed(want, o) })
		if i < 0 {
			continue
		}
		renamed := unmatched[i]
		unmatched = slices.Delete(unmatched, i, i+1)
		counterparts[want] = renamed
		newNames[want.name] = renamed.name
		if want.namespace != "" {
			newNames[want.namespace] = renamed.namespace
		}
	}
	return counterparts, newRenamer(newNames)
}

// newRenamer returns a replacer that turns each key of newNames into its value.
func newRenamer(newNames map[string]string) *strings.Replacer {
	longestFirst := func(a, b string) int { return len(b) - len(a) } // one name may start with another
	var pairs []string
	for _, name := range slices.SortedFunc(maps.Keys(newNames), longestFirst) {
		pairs = append(pairs, name, newNames[name])
	}
	return strings.NewReplacer(pairs...)
}

// timeInName matches a time such as 20260102-150405 or 1767366245.
var timeInName = regexp.MustCompile(`\d{4}[\dt-]{2,}`)

// mayBeRenamed reports whether got may be the undisturbed run's object want under another name. That is
// so if both names vary from run to run, or if the names differ only in a time.
func (b *baseline) mayBeRenamed(want, got *objectState) bool {
	if want.GroupVersionResource != got.GroupVersionResource {
		return false
	}
	if b.hasVaryingName(want) {
		return b.hasVaryingName(got)
	}
	return timeInName.ReplaceAllString(want.name, "") == timeInName.ReplaceAllString(got.name, "")
}

// hasVaryingName reports whether the server chose the name of o, or some undisturbed run lacks the name.
func (b *baseline) hasVaryingName(o *objectState) bool {
	return o.hasGeneratedName || !b.isStable(o.ref)
}

// compareObject returns the differences between the undisturbed run's object want and its counterpart
// got. rename turns the generated names of the undisturbed run into the names of got's run.
func compareObject(want, got *objectState, rename *strings.Replacer) []difference {
	var list []difference
	if predicate := compareExistence(want, got); predicate != "" {
		list = append(list, difference{subject: subject{ref: want.ref}, text: fmt.Sprintf("%v %s.", got.ref, predicate)})
	}
	if want.exists() && got.exists() {
		list = append(list, compareFields(want, got, rename)...)
	}
	return list
}

// compareExistence says how got differs from the undisturbed run's object want in being created or
// deleted, as in "is not created". It returns "" if there is no such difference.
func compareExistence(want, got *objectState) string {
	switch {
	case got.creations == 0 && want.creations > 0:
		return "is not created"
	case got.creations != want.creations:
		return fmt.Sprintf("is created %s instead of %s", count(got.creations, "time"), count(want.creations, "time"))
	case want.exists() && got.isAbsentByOperator():
		return "does not exist"
	case got.exists() && want.isAbsentByOperator():
		return "still exists"
	}
	return ""
}

// maxValue is the number of characters of a field's value that a difference shows.
const maxValue = 100

// compareFields returns a difference for each field whose value in got is not its value in the undisturbed
// run's object want. Paths and values may contain generated names, which rename translates for got.
func compareFields(want, got *objectState, rename *strings.Replacer) []difference {
	differenceAt := func(wantPath, gotPath, wantValue, gotValue string) difference {
		text := fmt.Sprintf("%v: %s is %s instead of %s.", got.ref, gotPath, shorten(gotValue, maxValue), shorten(wantValue, maxValue))
		return difference{subject: subject{ref: want.ref, path: wantPath}, text: text}
	}
	var list []difference
	onlyInGot := maps.Clone(got.fields)
	for _, wantPath := range slices.Sorted(maps.Keys(want.fields)) {
		gotPath := wantPath
		if _, ok := got.fields[wantPath]; !ok {
			gotPath = rename.Replace(wantPath)
		}
		delete(onlyInGot, gotPath)
		wantValue := want.fields[wantPath]
		gotValue, isSet := got.fields[gotPath]
		if !isSet {
			gotValue = "unset"
		}
		if gotValue != wantValue && gotValue != rename.Replace(wantValue) {
			list = append(list, differenceAt(wantPath, gotPath, wantValue, gotValue))
		}
	}
	for _, path := range slices.Sorted(maps.Keys(onlyInGot)) {
		list = append(list, differenceAt(path, path, "unset", got.fields[path]))
	}
	return list
}
