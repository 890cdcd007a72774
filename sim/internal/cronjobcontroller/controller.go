// Package cronjobcontroller is the CronJob controller of a simulated cluster (upstream:
// pkg/controller/cronjob).
//
// It owns the work queue, the index of Jobs by controller, and the reasons for each sync. A
// [cronjob.Reconciler] makes the decisions. The controller reads objects through a [store.View],
// and carries out the decisions with an API client and an event source.
package cronjobcontroller

import (
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/internal/apiserver"
	"github.com/jobsim/jobsim/sim/internal/events"
	"github.com/jobsim/jobsim/sim/internal/loop"
	"github.com/jobsim/jobsim/sim/internal/reasonlog"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// Options holds the dependencies and settings of a [Controller].
type Options struct {
	// Loop runs the syncs.
	Loop *loop.Loop
	// View is the controller's cache.
	View store.View
	// Client makes the controller's requests.
	Client *apiserver.Client
	// Events records the controller's events.
	Events *events.Source
	// Rules decides what each sync does.
	Rules cronjob.Reconciler
	// Settings parses schedules and decides when a CronJob is synced after an edit or a failure.
	Settings cronjob.Controller
	// ResyncPeriod is the time between syncs of all CronJobs. If it is 0, each start of the
	// controller samples a period.
	ResyncPeriod time.Duration
	// Seed determines the sampled periods.
	Seed uint64
}

// A Controller creates and deletes the Jobs of CronJobs.
type Controller struct {
	opts  Options
	state store.Attachment[cronjob.CronJob, state]
	// queue is keyed by name, as in Kubernetes. A delayed sync of a deleted CronJob therefore
	// applies to the next CronJob of that name.
	queue loop.WorkQueue[store.Key]
	// byController indexes Jobs by their controlling owner's UID, in the order in which they got
	// that owner (upstream: jobControllerUIDIndex).
	byController map[jobsim.UID][]*store.Job
	// down is set while the controller is not running. stopped keeps it down until Start is called.
	down, stopped bool
	// resyncs triggers a resync of all CronJobs every resyncPeriod, counted from started.
	resyncs               loop.WorkQueue[struct{}]
	started, resyncPeriod time.Duration
	endless               int // the number of CronJobs that will create Jobs forever
	observers             []*observer
	// created and observed are buffers for the Job that a sync creates and the Jobs that it reads.
	created  job.Job
	observed []*job.Job
}

// state holds the controller's data about one CronJob between syncs.
type state struct {
	schedule *cronjob.Schedule // nil if the schedule is invalid
	// validGeneration is the CronJob's generation when the API server last accepted a Job from it,
	// or 0. Later Jobs of that generation skip validation, because they differ only in UID,
	// scheduled time and a name of the same length.
	validGeneration int64
	// endless is set if the schedule fires forever and the CronJob is neither suspended nor being
	// deleted.
	endless  bool
	standing cronjob.SlotOutcome // the latest sync's outcome for all later scheduled times, or ""
	// The remaining fields are kept for the stored CronJob only, not for a lagging cache's copy.
	why       reasonlog.Log
	refusal   string // see Controller.Refusal
	refusedAt time.Time
}

// New returns a running controller that is subscribed to opts.View.
func New(opts Options) *Controller {
	c := &Controller{opts: opts, state: store.Attach[state](opts.View.CronJobs)}
	c.queue = loop.NewWorkQueue(opts.Loop, opts.Settings.RetryAfter, c.sync)
	c.resyncs = loop.NewWorkQueue(opts.Loop, loop.Immediately, c.resync)
	c.startResync()
	opts.View.CronJobs.Subscribe(c.cronJobChanged)
	opts.View.Jobs.Subscribe(c.jobChanged)
	opts.Client.OnCrash(c.shutDown, c.startUp)
	return c
}

// Busy reports whether a sync is pending for a reason other than a CronJob's next scheduled time.
func (c *Controller) Busy() bool { return c.queue.Busy() }

// Endless returns the namespace/name of each CronJob that would keep a run going forever. It
// returns nil while the controller is down.
func (c *Controller) Endless() []string {
	if c.endless == 0 || c.down {
		return nil
	}
	var names []string
	for r := range c.opts.View.CronJobs.All("") {
		if c.state.Of(r).endless {
			names = append(names, r.Namespace()+"/"+r.Name())
		}
	}
	return names
}

// Why returns the reasons for the syncs of a stored CronJob, oldest first.
func (c *Controller) Why(stored *store.CronJob) []reasonlog.Explanation {
	if s := c.state.Get(stored); s != nil {
		return s.why.List()
	}
	return nil
}

// Refusal returns the latest error with which validation or admission refused a Job of a stored CronJob, and its
// time. The error is empty if no Job was refused.
func (c *Controller) Refusal(stored *store.CronJob) (string, time.Time) {
	if s := c.state.Get(stored); s != nil {
		return s.refusal, s.refusedAt
	}
	return "", time.Time{}
}

// Standing returns the outcome that the latest sync of the named CronJob decided for all later
// scheduled times. It returns "" if another sync will decide, or if the controller is down.
func (c *Controller) Standing(key store.Key) cronjob.SlotOutcome {
	r := c.opts.View.CronJobs.Find(key.Namespace, key.Name)
	if r == nil || c.down {
		return ""
	}
	return c.state.Of(r).standing
}

// observer holds the callbacks that were passed to Observe.
type observer struct {
	synced  func(*store.CronJob, cronjob.SlotDecision, cronjob.SlotOutcome)
	stopped func()
}

// Observe arranges for synced to be called in each sync, and for stopped to be called whenever the
// controller stops, until cancel is called. The arguments of synced are the row in the
// controller's view, the sync's decision, and the new result of [Controller.Standing].
func (c *Controller) Observe(synced func(*store.CronJob, cronjob.SlotDecision, cronjob.SlotOutcome), stopped func()) (cancel func()) {
	o := &observer{synced, stopped}
	c.observers = append(c.observers, o)
	return func() {
		c.observers = slices.DeleteFunc(c.observers, func(other *observer) bool { return other == o })
	}
}
