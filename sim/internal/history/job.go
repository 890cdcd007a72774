package history

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/job"
)

// Job is the history of a Job.
type Job struct {
	Common
	// Spec and Status are from the latest revision.
	Spec   job.Spec
	Status job.Status
	// Conditions are the conditions that are or were True, in order.
	Conditions []Condition
	// Edits are the changes of the spec whose time is known.
	Edits []Edit
}

// Condition is a condition that became True.
type Condition struct {
	// At is when it became True, and Until when it became False again.
	At, Until time.Time
	job.Condition
	// Job is the first revision in which the condition was True.
	Job *job.Job
}

// Edit is a change of the spec.
type Edit struct {
	At   time.Time // when the change was stored
	Text string    // such as "parallelism: 2 -> 5"
	old  *job.Spec
}

// Observe implements [Object].
func (f *Job) Observe(v Revision) {
	j := v.Object.(*job.Job)
	isTimedUpdate := v.Exact && !f.Created.IsZero()
	if isTimedUpdate {
		if text := Changes(&f.Spec, &j.Spec); text != "" {
			f.Edits = append(f.Edits, Edit{At: v.At, Text: text, old: new(f.Spec)})
		}
	}
	f.Common.Observe(v)
	f.Spec = j.Spec
	f.Status = j.Status
	for i := range j.Status.Conditions {
		f.observeCondition(v, &j.Status.Conditions[i])
	}
}

// observeCondition records when a condition of the revision becomes True, and when it stops being True.
func (f *Job) observeCondition(v Revision, c *job.Condition) {
	latest := -1 // index of the latest entry of this type in f.Conditions
	for i := range f.Conditions {
		if f.Conditions[i].Type == c.Type {
			latest = i
		}
	}
	wasTrue := latest >= 0 && f.Conditions[latest].Until.IsZero()
	switch {
	case c.Status == jobsim.ConditionTrue && !wasTrue:
		revision := *v.Object.(*job.Job)
		f.Conditions = append(f.Conditions, Condition{At: v.moment(c.LastTransitionTime), Condition: *c, Job: &revision})
	case c.Status != jobsim.ConditionTrue && wasTrue:
		f.Conditions[latest].Until = v.moment(c.LastTransitionTime)
	}
}

// Condition returns the first condition of one of the types that became True, or nil.
func (f *Job) Condition(types ...job.ConditionType) *Condition {
	for i := range f.Conditions {
		if slices.Contains(types, f.Conditions[i].Type) {
			return &f.Conditions[i]
		}
	}
	return nil
}

// SpecAt returns the spec that the Job had at the time t.
func (f *Job) SpecAt(t time.Time) *job.Spec {
	for _, e := range f.Edits {
		if e.At.After(t) { // the first edit after t holds the spec that it replaced
			return e.old
		}
	}
	return &f.Spec
}

// Over returns when the Job finished or, if it did not, when it was removed.
func (f *Job) Over() time.Time {
	if c := f.Condition(job.Complete, job.Failed); c != nil {
		return c.At
	}
	return f.Removed
}

// Last implements [Object].
func (f *Job) Last() time.Time { return Later(f.Over(), f.Removed) }

// PerIndex reports whether each index has its own back-off and limit.
func (f *Job) PerIndex() bool { return f.Spec.BackoffLimitPerIndex != nil }

// Indexed reports whether the pods have completion indexes.
func (f *Job) Indexed() bool {
	return field.ValueOr(f.Spec.CompletionMode, "") == job.Indexed
}

// Changes describes the changes between two Job specs, or returns "" if there are none.
func Changes(old, spec *job.Spec) string {
	var changes []string
	changes = appendChange(changes, "parallelism", old.Parallelism, spec.Parallelism)
	changes = appendChange(changes, "completions", old.Completions, spec.Completions)
	changes = appendChange(changes, "backoffLimit", old.BackoffLimit, spec.BackoffLimit)
	changes = appendChange(changes, "maxFailedIndexes", old.MaxFailedIndexes, spec.MaxFailedIndexes)
	changes = appendChange(changes, "activeDeadlineSeconds", old.ActiveDeadlineSeconds, spec.ActiveDeadlineSeconds)
	if was, is := field.ValueOr(old.Suspend, false), field.ValueOr(spec.Suspend, false); was != is {
		changes = append(changes, fmt.Sprintf("suspend: %t -> %t", was, is))
	}
	return strings.Join(changes, ", ")
}

// appendChange appends a description of a field's change, if its two values differ.
func appendChange[N int32 | int64](changes []string, name string, old, value *N) []string {
	if field.SamePointer(old, value) {
		return changes
	}
	return append(changes, fmt.Sprintf("%s: %s -> %s", name, number(old), number(value)))
}

// number formats an optional number. It returns "none" for nil.
func number[N int32 | int64](n *N) string {
	if n == nil {
		return "none"
	}
	return fmt.Sprint(*n)
}

// Outcome implements [Object].
func (f *Job) Outcome() Outcome {
	switch {
	case f.Status.IsTrue(job.Complete):
		return Succeeded
	case f.Status.IsTrue(job.Failed):
		return Failed
	}
	return f.Common.Outcome()
}
