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
	if w.indexed = field.ValueOr(spec.CompletionMode, "") == job.Indexed; !w.indexed {
		w.needed = max(w.needed, int(field.ValueOr(spec.Completions, field.ValueOr(spec.Parallelism, 1))))
	}
}

// Succeeded counts a pod whose regular containers have all run to exit code 0.
func (w *Work) Succeeded(p *pod.Pod) {
	w.successes++
	switch index := job.CompletionIndex(p); {
	case !w.indexed:
	case w.done.Contains(index):
		w.repeated = w.repeated.Add(index)
	default:
		w.done = w.done.Add(index)
		w.needed++
	}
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
	work, often := "some work", "more than once"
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
