package explain

import (
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// Work compares how often a Job's work succeeded with how often the Job needed it to.
type Work struct {
	// Partial is set by the caller if the Job had started before the simulation did.
	Partial bool

	indexed           bool
	successes, needed int
	// done holds the indexes that have succeeded, and repeated holds those that did so more than once.
	done, repeated job.Indexes
}

// Observe adds a revision of the Job's spec.
func (w *Work) Observe(spec *job.Spec) {
	w.indexed = field.ValueOr(spec.CompletionMode, "") == job.Indexed
	if w.indexed { // Succeeded counts the needed successes, one for each index
		return
	}
	parallelism := field.ValueOr(spec.Parallelism, 1)
	completions := field.ValueOr(spec.Completions, parallelism)
	w.needed = max(w.needed, int(completions))
}

// Succeeded counts a pod whose regular containers have all run to exit code 0.
func (w *Work) Succeeded(p *pod.Pod) {
	w.successes++
	if !w.indexed {
		return
	}
	index := job.CompletionIndex(p)
	if w.done.Contains(index) {
		w.repeated = w.repeated.Add(index)
		return
	}
	w.done = w.done.Add(index)
	w.needed++
}

// Surplus returns the number of successes that the Job did not need, or 0 if w is partial.
func (w *Work) Surplus() int {
	if w.Partial {
		return 0
	}
	return max(0, w.successes-w.needed)
}

// Sentence describes the surplus, which must not be 0.
func (w *Work) Sentence() string {
	work := "some work"
	often := "more than once"
	if w.indexed {
		work = "the work of " + indexes(w.repeated.String())
	} else if w.needed == 1 {
		work = "the work"
	}
	if w.Surplus() == 1 {
		often = "twice"
	}
	return sentence("%d pods ran to exit code 0 where %d %s enough, so %s was done %s", w.successes, w.needed, pick(w.needed, "was", "were"), work, often)
}
