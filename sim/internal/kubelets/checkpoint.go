package kubelets

import (
	"fmt"
	"math"
	"time"

	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// progress tracks how much work a container run has done, for a workload that saves checkpoints.
type progress struct {
	resumed time.Duration // the work that earlier runs have saved
	// interval is the work between two checkpoints. cycle adds the time to save one.
	interval, cycle time.Duration
	// start and stop bound the run's work, in virtual time. The work stops when it is complete,
	// when the run ends, or when another run resumes from the checkpoint.
	start, stop time.Duration
}

// A progressKey identifies the container runs of a Job that share checkpoints.
type progressKey struct {
	index     int
	container string
}

// end stops the run's work, and returns how much of the work its checkpoints saved. p may be nil.
func (p *progress) end(now time.Duration) time.Duration {
	if p == nil {
		return 0
	}
	p.stop = min(p.stop, now)
	return (p.stop - p.start) / p.cycle * p.interval
}

// checkCheckpoint returns an error if several pods of the Job could use the same checkpoint at
// once. j may be nil.
func checkCheckpoint(j *store.Job, index int) error {
	if j == nil || index >= 0 {
		return nil
	}
	spec := &j.Get().Spec
	if n := field.ValueOr(spec.Parallelism, 1); min(n, field.ValueOr(spec.Completions, n)) > 1 {
		return fmt.Errorf("job %s/%s: a checkpoint needs an Indexed Job or one pod at a time; set completionMode: %s or parallelism: 1", j.Namespace(), j.Name(), job.Indexed)
	}
	return nil
}

// resume shortens a new container run by the work that earlier runs have saved in checkpoints, and
// adds the time to save its own.
func (c *container) resume() {
	before, now := c.progress, c.loop().Elapsed()
	c.progress = new(progress)
	if c.job != nil {
		s, key := c.worker.kubelets.jobs.Of(c.job), progressKey{c.attempt.Index, c.attempt.Container}
		before = s.progress[key]
		field.Put(&s.progress, key, c.progress)
	}
	var saved time.Duration
	if before != nil {
		saved = before.resumed + before.end(now)
	}
	work, interval := max(0, max(0, c.outcome.After)-saved), c.outcome.Checkpoint
	saving := min(max(0, c.outcome.Saving), math.MaxInt64-interval)
	c.outcome.After = math.MaxInt64
	if saves := max(0, work-1) / interval; saving == 0 || saves <= (math.MaxInt64-work)/saving {
		c.outcome.After = work + saves*saving
	}
	*c.progress = progress{saved, interval, interval + saving, now, now + min(c.outcome.After, math.MaxInt64-now)}
}

// dropCheckpoints discards a succeeded pod's checkpoints, so the Job's next pod starts from zero.
func (w *podWorker) dropCheckpoints(status *pod.Status) {
	for i := range w.containers {
		if c := &w.containers[i]; c.progress != nil && c.job != nil && status.Phase == pod.Succeeded && w.pod.Get().DeletionTimestamp == nil {
			delete(w.kubelets.jobs.Of(c.job).progress, progressKey{c.attempt.Index, c.attempt.Container})
			c.progress = nil
		}
	}
}
