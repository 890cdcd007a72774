package cronjob

import (
	"errors"
	"strings"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/backoff"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/k8s/zones"
)

// Controller implements the logic of the Kubernetes CronJob controller as pure
// functions. [Controller.Plan] returns the API calls to make, and
// [Controller.Settle] computes the new status from their results.
// [Controller.Reconcile] does both, assuming that all calls succeed.
// [Controller.Slots] predicts which scheduled times get a Job.
//
// The fields are the controller's settings. The zero value behaves like the
// Kubernetes version named by [jobsim.KubernetesVersion]. Use
// [Controller.Validate] to check settings that you change. A Controller keeps
// no state, so it can serve any number of CronJobs and is safe for concurrent
// use.
type Controller struct {
	// TimeZone is the time zone for CronJobs that do not specify one. If it is
	// empty, UTC is used. In Kubernetes this is the local time zone of
	// kube-controller-manager.
	TimeZone string
	// NextScheduleDelta is how long after a scheduled time the controller syncs
	// the CronJob, to tolerate clock skew. If it is nil, 100ms is used
	// (upstream: nextScheduleDelta). It must not be negative.
	NextScheduleDelta *time.Duration
	// APIBackOff is the delay before a failed sync is retried. If it is nil,
	// the delay is 5ms, doubling up to 1000s (upstream:
	// DefaultTypedControllerRateLimiter). See [Controller.RetryAfter].
	APIBackOff *backoff.Exponential
}

// defaultNextScheduleDelta is used if Controller.NextScheduleDelta is not set.
const defaultNextScheduleDelta = 100 * time.Millisecond

var defaultAPIBackOff = backoff.Exponential{Initial: 5 * time.Millisecond, Max: 1000 * time.Second}

// RetryAfter returns how long to wait before retrying after failedSyncs
// consecutive failed syncs. It returns 0 if failedSyncs is 0 (upstream:
// AddRateLimited).
func (c Controller) RetryAfter(failedSyncs int) time.Duration {
	return c.apiBackOff().After(failedSyncs)
}

func (c Controller) apiBackOff() backoff.Exponential {
	return field.ValueOr(c.APIBackOff, defaultAPIBackOff)
}

func (c Controller) nextScheduleDelta() time.Duration {
	return max(0, field.ValueOr(c.NextScheduleDelta, defaultNextScheduleDelta))
}

// zone returns the local time zone of the controller process, or UTC if TimeZone is not a valid
// zone name.
func (c Controller) zone() *zones.Zone {
	z, err := zones.Load(c.TimeZone)
	if err != nil {
		return zones.UTC
	}
	return z
}

// zoneOf returns the time zone for a value of spec.timeZone. "Local" means the time zone of the
// controller process.
func (c Controller) zoneOf(name string) (*zones.Zone, error) {
	if name == "Local" {
		return c.zone(), nil
	}
	return zones.Load(name)
}

// Validate returns an error for each invalid field of c. The errors use Go
// field names, such as NextScheduleDelta. If an invalid Controller is used
// anyway, an unknown time zone is treated as UTC and a negative duration as 0.
func (c Controller) Validate() []*jobsim.FieldError {
	var errs field.Errors
	if _, err := zones.Load(c.TimeZone); err != nil {
		errs.Invalid("TimeZone", c.TimeZone, err.Error())
	}
	number := func(name field.Path, n int64) { errs.Nonnegative(name, n) }
	number("NextScheduleDelta", int64(field.ValueOr(c.NextScheduleDelta, 0)))
	number("APIBackOff.Initial", int64(c.apiBackOff().Initial))
	number("APIBackOff.Max", int64(c.apiBackOff().Max))
	return errs.List()
}

var errNilCronJob = errors.New("the CronJob is nil")

// Schedule parses cj's schedule in the time zone that the controller would use
// (upstream: formatSchedule). A TZ or CRON_TZ prefix in the schedule overrides
// spec.timeZone. An unknown spec.timeZone is ignored.
func (c Controller) Schedule(cj *CronJob) (Schedule, error) {
	if cj == nil {
		return Schedule{}, errNilCronJob
	}
	text := cj.Spec.Schedule
	if cj.Spec.TimeZone != nil && !hasZone(text) {
		if zone, err := c.zoneOf(*cj.Spec.TimeZone); err == nil {
			return newSchedule(text, inUTC+text, zone)
		}
	}
	return parseSchedule(text, c.zone())
}

// hasZone reports whether a schedule specifies a time zone. Like Kubernetes, it only checks for the
// substring "TZ".
func hasZone(schedule string) bool { return strings.Contains(schedule, "TZ") }
