package job

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/backoff"
)

// EventNote is an event to record on a Job.
//
// Deprecated: Use [jobsim.EventNote].
type EventNote = jobsim.EventNote

// NoIndex is the completion index of a pod that has no index.
//
// Deprecated: Creation.Index is nil for such a pod.
const NoIndex = -1

// Release12 returns a Controller that replaces every failed pod at once and without a limit, as
// Kubernetes 1.2 did.
//
// Deprecated: Use [WithoutLimitAndDelay].
func Release12() Controller {
	return Controller{PodFailureDelay: backoff.Exponential{Initial: -1}, IgnoreBackoffLimit: true, SyncBatchPeriod: -1}
}

// GenerateSelector adds the selector and the template labels by which the Job finds its pods,
// unless spec.manualSelector is true. The Job must have its name and UID.
//
// Deprecated: Use [Job.PrepareForCreate].
func (j *Job) GenerateSelector() { j.generateSelector() }

// WithDefaults returns a copy of c in which PodFailureDelay, MaxPodsPerSync,
// MaxUncountedPods, SyncBatchPeriod and Retry hold the values that c actually
// uses. Use the copy only to read these values, because a zero duration in it
// means no delay rather than the default.
//
// Deprecated: Use [Controller.SyncDelay], [Controller.RetryAfter] and [backoff.PodFailure].
func (c Controller) WithDefaults() Controller {
	c.PodFailureDelay, c.Retry, c.SyncBatchPeriod = c.podFailureBackOff(), c.apiBackOff(), c.SyncDelay()
	c.MaxPodsPerSync = c.maxPodsPerSync()
	c.MaxUncountedPods = positiveOr(c.MaxUncountedPods, defaultMaxUncountedPods)
	return c
}

// deprecatedDuration returns the value of a deprecated duration field, in which zero means the
// default and a negative value means no delay.
func deprecatedDuration(d, byDefault time.Duration) time.Duration {
	return max(0, cmp.Or(d, byDefault))
}

// deprecatedBackOff applies deprecatedDuration to both fields of e.
func deprecatedBackOff(e, byDefault backoff.Exponential) backoff.Exponential {
	return backoff.Exponential{
		Initial: deprecatedDuration(e.Initial, byDefault.Initial),
		Max:     deprecatedDuration(e.Max, byDefault.Max),
	}
}

var errRefused = errors.New("the creation was refused")

// refusedResults returns Results in which the first refused pod creations of p failed. It
// implements the deprecated Observation.Refused.
func refusedResults(p *Plan, refused int) Results {
	if refused <= 0 {
		return Results{}
	}
	return Results{Create: slices.Repeat([]error{errRefused}, min(refused, len(p.Create)))}
}
