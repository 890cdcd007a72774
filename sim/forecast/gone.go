package forecast

import (
	"time"

	"github.com/jobsim/jobsim/backoff"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/internal/diagnosis"
	"github.com/jobsim/jobsim/sim/workload"
)

// This file predicts and describes Jobs whose failed pods are not in the input.

// onlyFailed reports whether no attempt has succeeded, and a pod that is not in the input may have failed by itself.
func (j *exportedJob) onlyFailed() bool {
	ownFailures := j.seen.Missing.Failed
	for _, g := range j.seen.Gone {
		endedFromOutside := g.IsDisruption() || g.Stopped
		if endedFromOutside && g.Kind != diagnosis.StorageLimit { // a pod that exceeds its storage limit is at fault itself
			ownFailures--
		}
	}
	return ownFailures > 0 && j.Status.Succeeded == 0
}

// failureTime estimates how long the Job's failed pods ran, from the creation times of the last two
// and the back-off between them. Without such events, it returns the default run time.
func (j *exportedJob) failureTime() time.Duration {
	n := len(j.seen.Gone)
	if n < 2 || *j.Spec.Parallelism != 1 {
		return workload.DefaultRunTime
	}
	previous, last := j.seen.Gone[n-2], j.seen.Gone[n-1]
	backOff := backoff.PodFailure().After(n - 1) // all pods before the last one have failed
	runTime := last.Created.Sub(previous.Created) - backOff
	if runTime <= 0 {
		return workload.DefaultRunTime
	}
	return runTime
}

// describeGone accounts for the failed pods of a finished Job that neither the input nor its events explain.
func (s *simulator) describeGone(j *exportedJob) (l lines) {
	unexplained := j.seen.Missing.Failed
	for _, g := range j.seen.Gone {
		if g.Kind != "" || !g.Deleted.IsZero() {
			unexplained--
		}
	}
	if unexplained <= 0 {
		return nil
	}
	mayHaveBeenActive := j.failedWithActivePods() && unexplained <= int(*j.Spec.Parallelism)
	if mayHaveBeenActive && !j.seen.HasEvents {
		l.add("The Job controller deletes the active pods of a Job that fails, and the input has no events to tell what they did.")
		return l
	}
	advice := ""
	if j.mayLackPods() {
		advice = s.exportAdvice("Unless they were deleted, %s exports them.")
	}
	l.add("Note: The status counts %s that the input does not have, so the cause may be missing here.%s", legible.Count(unexplained, "failed pod"), advice)
	return l
}

// failedWithActivePods reports whether the Job failed in a way that leaves active pods for the
// controller to delete: by too many restarts, or by its deadline.
func (j *exportedJob) failedWithActivePods() bool {
	if _, byRestarts, _ := j.seen.LimitReached(); byRestarts {
		return true
	}
	decision := diagnosis.Decision(&j.seen.Job)
	return decision != nil && decision.Reason == job.ReasonDeadlineExceeded
}

// missingTerminating returns how many terminating pods the Job's status counts, if the input has none
// of the Job's pods. Otherwise it returns 0, because a pod that is missing has then been removed.
func (j *exportedJob) missingTerminating() int {
	if len(j.pods) > 0 {
		return 0
	}
	return int(field.ValueOr(j.Status.Terminating, 0))
}

// mayLackPods reports whether another export may have more of the Job's pods.
func (j *exportedJob) mayLackPods() bool {
	if len(j.pods) > 0 {
		return false
	}
	if j.seen.Missing.Active > 0 {
		return true
	}
	isEnding := !j.Status.Finished() && j.isDecided() // the controller has deleted the active pods
	return !j.seen.HasEvents && !isEnding
}
