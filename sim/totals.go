package sim

import (
	"time"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/pod/kubelet"
)

// Totals holds cumulative statistics for a cluster. They include Jobs and pods that have since been
// deleted.
type Totals struct {
	// Jobs is the number of Jobs created. Complete and Failed are the numbers of Jobs that finished
	// with each condition.
	Jobs, Complete, Failed int64
	// FirstFailure is the failure reason of the first Job that failed, such as
	// BackoffLimitExceeded. It is empty if no Job has failed.
	FirstFailure string
	// Finished is the exact time at which a Job most recently became Complete or Failed, measured
	// from the start of the cluster. It is zero if no Job has finished.
	Finished time.Duration

	// Pods is the number of pods created for Jobs. Pods that a Job adopted later are not counted.
	Pods int64
	// Restarts is the total number of container restarts, including restarts of sidecars. It equals
	// the sum of restartCount over all pods.
	Restarts int64
	// RunTime is the total duration of all container runs that have ended. Two containers that run
	// in parallel for one second count as two seconds.
	RunTime time.Duration
	// WastedTime is the part of RunTime spent in runs that ended with a nonzero exit code, whether
	// they failed by themselves or were stopped. Sidecars are excluded, because they are stopped
	// whenever their pod ends.
	WastedTime time.Duration
}

// Totals returns the cluster's cumulative statistics. It takes constant time.
func (c *Cluster) Totals() Totals { return c.orZero().totals }

// startTotals counts what can be seen in the store. The runs of containers are
// counted where they begin and end.
func startTotals(c *Cluster) {
	c.jobs.subscribe(func(c *Cluster, n notice[job.Job, jobDerived]) {
		if n.kind == Added {
			c.totals.Jobs++
		}
		if n.kind == Modified && n.row.get().Status.Finished() && !n.old.Status.Finished() {
			c.totals.finished(&n.row.get().Status, c.now)
		}
	})
	c.pods.subscribe(func(c *Cluster, n notice[pod.Pod, podDerived]) {
		if n.kind == Added && n.row.derived.owner != nil {
			c.totals.Pods++
			c.noteNewPod(n.row.derived.owner)
		}
	})
}

// finished counts a Job that has become Complete or Failed.
func (t *Totals) finished(s *job.Status, now time.Duration) {
	t.Finished = now
	if !s.IsTrue(job.Failed) {
		t.Complete++
		return
	}
	if t.Failed == 0 {
		t.FirstFailure = s.Condition(job.Failed).Reason
	}
	t.Failed++
}

// began counts a run of a container that begins.
func (t *Totals) began(r *kubelet.Run, owner *jobRow) {
	if r.Number <= 1 {
		return
	}
	t.Restarts++
	if owner != nil {
		owner.derived.restarts++
	}
}

// ended counts a run that has ended, whose process had been started.
func (t *Totals) ended(r *kubelet.Run, isSidecar bool) {
	d := r.FinishedAt.Sub(r.StartedAt)
	t.RunTime += d
	if r.ExitCode != 0 && !isSidecar {
		t.WastedTime += d
	}
}
