package cronjob

import (
	"errors"
	"fmt"
	"maps"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/field"
	"github.com/jobsim/jobsim/job"
)

// Reconciler is the logic of a CronJob controller, split into two pure steps.
// [Controller] is the implementation that matches Kubernetes.
//
// Neither method may modify or retain the data that the Observation points to.
type Reconciler interface {
	// Plan returns the API calls to make.
	Plan(Observation) Plan
	// Settle computes the outcome of the sync from the results of the Plan's
	// calls. It receives the same Observation as Plan.
	Settle(Observation, Plan, Results) Outcome
}

// Observation is the input of a sync. Plan and Settle do not change it.
//
// The CronJob must have a creationTimestamp and the defaults from
// [CronJob.SetDefaults]. The controller reads these Job fields:
//
//   - metadata: name, namespace, uid, resourceVersion and ownerReferences.
//   - status: conditions, startTime and completionTime.
type Observation struct {
	// Now is the current time.
	Now time.Time
	// CronJob is the CronJob to sync. It may come from a cache.
	CronJob *CronJob
	// Jobs lists the CronJob's Jobs, which may come from a cache. Jobs whose
	// controller reference does not have the CronJob's UID are ignored.
	Jobs []*job.Job
	// Reads holds objects that were read directly from the API server. Leave it
	// zero if CronJob and Jobs are up to date.
	Reads Reads
	// Schedule optionally holds the result of [Controller.Schedule] for the
	// CronJob's current schedule and time zone. If it is nil, each sync parses
	// the schedule again.
	Schedule *Schedule
}

// Reads holds the results of direct API server reads, which the controller
// needs when its cache may be stale. [Observation.Unexpected] and
// [Observation.Unseen] report what to read.
type Reads struct {
	// CronJob is a fresh copy of the CronJob, needed if an unfinished Job is
	// missing from status.active. If it is nil, the observed CronJob is assumed
	// to be current.
	//
	// If the fresh copy lists the Job as active, the rest of the sync uses the
	// copy. As in Kubernetes, status changes made after that point are not
	// stored.
	CronJob *CronJob
	// Jobs holds the Jobs that were read by name for the references from
	// [Observation.Unseen]. A Job's UID may differ from the reference's. A
	// referenced Job that is missing here is treated as deleted.
	Jobs []*job.Job
	// CronJobErr is the error from reading the CronJob. JobErrs holds the
	// errors from reading Jobs, keyed by name and excluding NotFound. The first
	// error fails the sync, so the caller can skip the remaining reads.
	CronJobErr error
	JobErrs    map[string]error
}

// Equal reports whether r and other hold equal objects and errors with the same
// messages. go-cmp uses it to compare Reads.
func (r Reads) Equal(other Reads) bool {
	return field.Equal(r.CronJob, other.CronJob) && field.Equal(r.Jobs, other.Jobs) && field.SameError(r.CronJobErr, other.CronJobErr) &&
		maps.EqualFunc(r.JobErrs, other.JobErrs, func(a, b error) bool { return field.SameError(a, b) })
}

// Unexpected reports whether the CronJob has an unfinished Job that is missing
// from status.active. If so, read the CronJob from the API server and set
// Reads.CronJob.
func (o Observation) Unexpected() bool {
	if o.CronJob == nil {
		return false
	}
	for _, j := range o.Jobs {
		if !isChild(j, o.CronJob) || inActive(o.CronJob.Status.Active, j.UID) {
			continue
		}
		if finished, _ := finishedAs(j); !finished {
			return true
		}
	}
	return false
}

// Unseen returns the entries of status.active whose Job is missing from o.Jobs.
// If o.Jobs comes from a cache, read these Jobs from the API server and set
// Reads.Jobs. The result can depend on Reads.CronJob, so check
// [Observation.Unexpected] first.
func (o Observation) Unseen() []jobsim.ObjectReference {
	if o.CronJob == nil {
		return nil
	}
	if o.Reads.CronJob == nil && len(o.lacking(o.CronJob.Status.Active)) == 0 {
		return nil // a sync only removes entries
	}
	status, ok := o.followed()
	if !ok {
		return nil
	}
	return o.lacking(status.Active)
}

// followed is the status that the sync goes by once it has looked at the Jobs;
// false: it fails before.
func (o Observation) followed() (Status, bool) {
	s := newSyncContext(Controller{}, o)
	ok := s.followChildren()
	return s.status, ok
}

// lacking are the entries of status.active without a Job.
func (o Observation) lacking(active []jobsim.ObjectReference) (lacking []jobsim.ObjectReference) {
	for i := range active {
		if !o.hasChild(active[i].UID) {
			lacking = append(lacking, active[i])
		}
	}
	return lacking
}

func (o Observation) hasChild(uid jobsim.UID) bool {
	for _, j := range o.Jobs {
		if isChild(j, o.CronJob) && j.UID == uid {
			return true
		}
	}
	return false
}

// isChild reports whether a Job belongs to the CronJob. Since 1.37 the UID of
// the controller decides, and nothing else.
func isChild(j *job.Job, c *CronJob) bool {
	if j == nil {
		return false
	}
	ref := j.ControllerOf()
	return ref != nil && ref.UID == c.UID
}

// Plan lists the API calls of a sync. Make them in field order. Delete Jobs by
// name, with background propagation. The zero Plan has no calls.
type Plan struct {
	// Delete lists the finished Jobs that exceed the history limits. Attempt
	// every deletion, even if one fails.
	Delete []*job.Job
	// Replace lists the active Jobs to delete under concurrencyPolicy Replace.
	// For each Job, read it from the API server, store the fresh copy in this
	// slice, and delete it. Report a failed read as a [GetError]. After the
	// first failure, skip the remaining Jobs and Create.
	//
	// If the name now belongs to a different Job, that Job is deleted and the
	// entry in status.active remains, as in Kubernetes.
	Replace []*job.Job
	// Create is the Job to create, or nil if there is none.
	Create *job.Job
	// Findings is the state that Plan passes to Settle.
	Findings Findings
}

// Findings is the state that Plan passes to Settle. Most callers pass it on
// unchanged. The fields are exported for custom [Reconciler] implementations.
type Findings struct {
	// Slot is the scheduled time of the Job in Plan.Create, or zero if no Job
	// is created.
	Slot time.Time
	// RequeueAfter is the delay until the next sync if all API calls succeed.
	RequeueAfter time.Duration
	// Events lists the events about the schedule. In the Outcome they follow
	// the events about existing Jobs.
	Events []jobsim.EventNote
	// Why explains the Plan. Outcome.Why begins with these reasons.
	Why []jobsim.Reason
	// SlotDecision becomes Outcome.SlotDecision if all API calls succeed.
	SlotDecision SlotDecision
}

// GetError is the error to report in Results.Replace if a Job could not be read
// before its deletion.
type GetError struct {
	// Err is the error from the API server.
	Err error
}

// Error returns the message of e.Err.
func (e *GetError) Error() string { return fmt.Sprint(e.Err) }

// Unwrap returns e.Err.
func (e *GetError) Unwrap() error { return e.Err }

// Wrap one of these errors in Results.CreateErr to identify why a Job could not
// be created.
var (
	// ErrAlreadyExists means that a Job with the same name already exists.
	ErrAlreadyExists = errors.New("a Job of that name exists")
	// ErrNamespaceTerminating means that the Job was rejected because its
	// namespace is being deleted. No event is recorded for this error.
	ErrNamespaceTerminating = errors.New("the namespace is being deleted")
)

func isGetError(err error) bool {
	_, is := errors.AsType[*GetError](err)
	return is
}

func isAlreadyExists(err error) bool { return errors.Is(err, ErrAlreadyExists) }

func isNamespaceTerminating(err error) bool { return errors.Is(err, ErrNamespaceTerminating) }

// Results holds the results of a Plan's API calls. A nil error or a nil slice
// means success.
type Results struct {
	// Delete and Replace hold the errors for Plan.Delete and Plan.Replace, in
	// the same order. If a Job is already gone, report the API server's
	// NotFound error.
	Delete, Replace []error
	// Created is the Job that the API server stored. If it is nil after a
	// successful creation, Settle uses Plan.Create, so set the UID there first.
	//
	// If CreateErr is [ErrAlreadyExists], Created is the existing Job with that
	// name, or nil if that Job could not be read.
	Created *job.Job
	// CreateErr is the error from creating the Job, or nil on success.
	CreateErr error
}

// Equal reports whether r and other are equivalent for Settle. They must have
// equal Created Jobs, and the same calls must have failed with the same
// messages. The errors must also agree on whether they match [GetError],
// [ErrAlreadyExists] or [ErrNamespaceTerminating]. go-cmp uses Equal, so it can
// compare Results that contain any error type.
func (r Results) Equal(other Results) bool {
	return field.SameErrors(r.Delete, other.Delete) && field.SameErrors(r.Replace, other.Replace, isGetError) &&
		field.Equal(r.Created, other.Created) && field.SameError(r.CreateErr, other.CreateErr, isAlreadyExists, isNamespaceTerminating)
}

// Outcome lists the updates that complete a sync. Apply them in field order.
// The zero Outcome means that there is nothing to do.
//
// If storing Status fails, for example with a conflict, the sync has failed.
// Retry a failed sync after [Controller.RetryAfter] and ignore RequeueAfter. A
// retry cannot create a duplicate Job, because the Job's name is derived from
// its scheduled time.
type Outcome struct {
	// Events lists events to record on the CronJob, even if storing Status
	// fails.
	Events []jobsim.EventNote
	// Status is the status to store, or nil if no update is needed.
	Status *Status
	// RequeueAfter is the delay until the next sync. If it is 0, sync only
	// after a change. It is one nanosecond if the next sync is already overdue.
	RequeueAfter time.Duration
	// Failed is true if an API call failed, so that the sync must be retried. A
	// failed deletion from Plan.Delete does not set it, because the next sync
	// attempts that deletion again.
	Failed bool
	// Why explains the sync's decisions, starting with the reasons from the
	// Plan.
	Why []jobsim.Reason
	// SlotDecision reports whether the latest scheduled time got a Job, and if
	// not, why.
	SlotDecision SlotDecision
}

// Decision is the result of [Controller.Reconcile]. It holds a Plan and the
// Outcome that follows if all of the Plan's API calls succeed.
type Decision struct {
	// Apply the Plan first, and then the Outcome.
	Plan
	Outcome
}

// Reconcile performs a whole sync, assuming that every API call succeeds. It
// combines [Controller.Plan] and [Controller.Settle]. Apply the returned Plan
// first, and then the Outcome. If the Plan creates a Job, the caller must set
// the UID in the Job's new status.active entry.
func (c Controller) Reconcile(o Observation) Decision {
	p := c.Plan(o)
	return Decision{p, c.Settle(o, p, Results{})}
}
