package history

import (
	"fmt"
	"strings"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
)

// Job is what the revisions of a Job show.
type Job struct {
	Common
	Spec   job.Spec
	Status job.Status
	// Conditions are those that are or were True, in the order in which they came.
	Conditions []Condition
	// Edits are those whose time is known.
	Edits []Edit
}

// Condition is a condition that became True; until is when it became False,
// zero: it has not.
type Condition struct {
	At, Until time.Time
	job.Condition
}

// Edit is a change of the spec.
type Edit struct {
	At   time.Time
	Text string
}

// Observe implements [Object].
func (f *Job) Observe(v Revision) {
	j := v.Object.(*job.Job)
	if text := edit(&f.Spec, &j.Spec); text != "" && v.Exact && !f.Created.IsZero() {
		f.Edits = append(f.Edits, Edit{v.At, text})
	}
	f.Common.Observe(v)
	f.Spec, f.Status = j.Spec, j.Status
	for i := range j.Status.Conditions {
		f.observeCondition(v, &j.Status.Conditions[i])
	}
}

func jobTimes(o jobsim.Object) []*time.Time {
	s := &o.(*job.Job).Status
	times := []*time.Time{s.StartTime, s.CompletionTime}
	for i := range s.Conditions {
		times = append(times, &s.Conditions[i].LastTransitionTime)
	}
	return times
}

func (f *Job) observeCondition(v Revision, c *job.Condition) {
	latest := -1 // the place of the condition among those noted
	for i := range f.Conditions {
		if f.Conditions[i].Type == c.Type {
			latest = i
		}
	}
	isTrue := latest >= 0 && f.Conditions[latest].Until.IsZero()
	switch {
	case c.Status == jobsim.ConditionTrue && !isTrue:
		f.Conditions = append(f.Conditions, Condition{At: v.moment(c.LastTransitionTime), Condition: *c})
	case c.Status != jobsim.ConditionTrue && isTrue:
		f.Conditions[latest].Until = v.moment(c.LastTransitionTime)
	}
}

// Condition returns the first time that a condition was True, or nil.
func (f *Job) Condition(types ...job.ConditionType) *Condition {
	for i := range f.Conditions {
		for _, t := range types {
			if f.Conditions[i].Type == t {
				return &f.Conditions[i]
			}
		}
	}
	return nil
}

// Over is when the Job was Complete or Failed, or was removed before; zero: neither
// has come.
func (f *Job) Over() time.Time {
	if c := f.Condition(job.Complete, job.Failed); c != nil {
		return c.At
	}
	return f.Removed
}

// Last implements [Object].
func (f *Job) Last() time.Time { return Later(f.Over(), f.Removed) }

// PerIndex is whether the delay and the limit are those of each index.
func (f *Job) PerIndex() bool { return f.Spec.BackoffLimitPerIndex != nil }

// Indexed is whether the pods have an index.
func (f *Job) Indexed() bool {
	return f.Spec.CompletionMode != nil && *f.Spec.CompletionMode == job.Indexed
}

// edit returns what a change of the spec changes of the fields that may change during
// a run: "parallelism: 2 -> 5".
func edit(old, spec *job.Spec) string {
	var changes []string
	note := func(name string, old, now any) {
		if a, b := fmt.Sprint(old), fmt.Sprint(now); a != b {
			changes = append(changes, fmt.Sprintf("%s: %s -> %s", name, a, b))
		}
	}
	note("parallelism", number(old.Parallelism), number(spec.Parallelism))
	note("completions", number(old.Completions), number(spec.Completions))
	note("backoffLimit", number(old.BackoffLimit), number(spec.BackoffLimit))
	note("activeDeadlineSeconds", number(old.ActiveDeadlineSeconds), number(spec.ActiveDeadlineSeconds))
	note("suspend", old.Suspend != nil && *old.Suspend, spec.Suspend != nil && *spec.Suspend)
	return strings.Join(changes, ", ")
}

// number shows a number that may be absent.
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
