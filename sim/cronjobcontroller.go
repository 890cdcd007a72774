package sim

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/random"
	"github.com/jobsim/jobsim/job"
)

// cronJobController carries out what cronjob.Controller decides: its work queue
// has the controller's timing, and each plan becomes requests (upstream:
// pkg/controller/cronjob). Which CronJobs and Jobs it looks at is in
// cronjobview.go.
//
// It is not a control.Controller, as a controller in a package of its own is,
// because it needs of the cluster what that seam leaves out, for good: it can be
// stopped for an outage and started again, it says which CronJobs keep a run from
// ending, it finds the Jobs of a CronJob by an index and reads them without a copy
// (a year of slots is one run), and its decisions may be a caller's own Reconciler.
// With these in the seam every other controller would have them to implement.
type cronJobController struct {
	cluster  *Cluster
	view     informer
	rules    cronjob.Reconciler
	settings cronjob.Controller
	// cronJobs are queued by name, as upstream: a wake-up outlives a CronJob that
	// is deleted, and syncs the next one of that name.
	cronJobs workQueue[cronJobKey]
	// byController are the Jobs of each UID that controls some, in the order in
	// which they came to be so (upstream: jobControllerUIDIndex).
	byController map[jobsim.UID][]*jobRow
	// down: the controller does not run. stopped: nor is it to, until the user starts it.
	down, stopped bool
	// resyncs has one key, for the moments at which the informers resync: every
	// resyncPeriod since the controller was started.
	resyncs               workQueue[resync]
	started, resyncPeriod time.Duration
	// unending counts the CronJobs whose schedule has always another slot, those that
	// are suspended or being deleted left out.
	unending int
	// followers are called after each sync, and when the controller stops.
	followers []*slotFollower
	// created is the Job that a sync has created, as stored, and observed are the Jobs
	// that it has looked at: the next one reuses both.
	created  job.Job
	observed []*job.Job
}

func startCronJobController(c *Cluster) controller {
	c.cronJobController = cronJobController{
		cluster: c, view: c.informer(ComponentCronJobController), rules: c.cronJobReconciler(), settings: c.cfg.CronJobController,
		cronJobs: newWorkQueue(c,
			func(c *Cluster, failures int) time.Duration { return c.cfg.CronJobController.RetryAfter(failures) },
			func(c *Cluster, k cronJobKey) error { return c.cronJobController.sync(k) }),
		resyncs: newWorkQueue(c, atOnce, func(c *Cluster, _ resync) error { return c.cronJobController.resync() }),
	}
	cc := &c.cronJobController
	cc.startResync()
	cc.view.cronJobs.subscribe(func(c *Cluster, n notice[cronjob.CronJob, cronJobDerived]) { c.cronJobController.cronJobChanged(n) })
	cc.view.jobs.subscribe(func(c *Cluster, n notice[job.Job, jobDerived]) { c.cronJobController.jobChanged(n) })
	return cc
}

// busy reports whether a CronJob is to be synced for another reason than its
// next slot: a schedule has always another one.
func (cc *cronJobController) busy() bool { return cc.cronJobs.busy() }

// sync is a turn of the CronJob of that name.
func (cc *cronJobController) sync(k cronJobKey) error {
	r := cc.view.cronJobs.find(k.namespace, k.name)
	if r == nil {
		return nil
	}
	return cc.reconcile(k, r)
}

// reconcile is one sync, in the order that cronjob.Plan and cronjob.Outcome ask
// for. An error means that it has failed and is to be tried again.
func (cc *cronJobController) reconcile(k cronJobKey, r *cronJobRow) error {
	observed, alive := r.revision, !cc.crashed()
	o := cc.observe(r)
	plan := cc.rules.Plan(o)
	out := cc.rules.Settle(o, plan, cc.carryOut(r, o, plan))
	why := &r.origin().derived.why
	why.add(cc.cluster.now, out.Why, out.Failed)
	r.derived.sync.standing = standingOutcome(out)
	for _, f := range cc.followers {
		f.looked(r, out.SlotDecision)
	}
	if alive && cc.crashed() {
		cc.recordUntilCrash(r, out.Events)
	} else {
		for _, e := range out.Events {
			cc.event(r, e)
		}
	}
	if err := cc.store(r, observed, out.Status); err != nil {
		return err
	}
	if out.Failed {
		return errSyncFailed
	}
	if out.RequeueAfter > 0 {
		cc.cronJobs.addWake(k, out.RequeueAfter, true)
	}
	return nil
}

// standingOutcome is what a sync has decided about later slots, too: it does not ask
// for another one. Empty: nothing.
func standingOutcome(out cronjob.Outcome) cronjob.SlotOutcome {
	if out.Failed || out.RequeueAfter > 0 {
		return ""
	}
	return out.SlotDecision.Outcome
}

// carryOut makes the requests of a plan. The Jobs that make room are put into it
// as they were read.
func (cc *cronJobController) carryOut(r *cronJobRow, o cronjob.Observation, plan cronjob.Plan) (results cronjob.Results) {
	for i, j := range plan.Delete {
		if err := cc.delete(j); err != nil {
			results.Delete = withError(results.Delete, len(plan.Delete), i, err)
		}
	}
	for i, j := range plan.Replace {
		read, err := cc.replace(j)
		if read != nil {
			plan.Replace[i] = read
		}
		if err != nil {
			results.Replace = withError(nil, len(plan.Replace), i, err)
			return results
		}
	}
	if plan.Create != nil {
		template := cc.templateOf(o)
		results.Created, results.CreateErr = cc.create(plan.Create, template != 0 && template == r.derived.sync.template)
		if results.CreateErr == nil {
			r.derived.sync.template = template
		}
	}
	return results
}

// delete deletes the Job of that name, whichever it is by now.
func (cc *cronJobController) delete(j *job.Job) error {
	background := jobsim.DeleteOptions{PropagationPolicy: jobsim.PropagateBackground}
	return cc.cluster.deleteNamed(ComponentCronJobController, job.Kind, j.Namespace, j.Name, background)
}

// replace reads a Job that makes room, and deletes it. The one that has its name
// need not be the one that was listed.
func (cc *cronJobController) replace(j *job.Job) (*job.Job, error) {
	read, err := cc.getJob(j.Namespace, j.Name)
	if err != nil {
		return nil, &cronjob.GetError{Err: err}
	}
	return read, cc.delete(read)
}

// templateOf is the generation of the CronJob from whose template the Job of a slot is
// made; 0: it is not known, as with a Reconciler of the caller's.
func (cc *cronJobController) templateOf(o cronjob.Observation) int64 {
	if _, builtIn := cc.rules.(cronjob.Controller); !builtIn || o.Reads.CronJob != nil {
		return 0
	}
	return o.CronJob.Generation
}

// create creates the Job of a slot, which may be known to be valid. It returns the
// stored one: the new one or, with ErrAlreadyExists, the one that has its name.
func (cc *cronJobController) create(j *job.Job, valid bool) (*job.Job, error) {
	created, err := cc.cluster.createNew(ComponentCronJobController, j, valid)
	if err == nil {
		created.(*jobRow).readInto(&cc.created)
		return &cc.created, nil
	}
	var refused *APIError
	if !errors.As(err, &refused) {
		return nil, err
	}
	switch refused.Reason {
	case reasonAlreadyExists:
		there, _ := cc.getJob(j.Namespace, j.Name) // none: it could not be read
		return there, fmt.Errorf("%w: %w", cronjob.ErrAlreadyExists, err)
	case reasonNamespaceTerminating:
		err = fmt.Errorf("%w: %w", cronjob.ErrNamespaceTerminating, err)
	}
	return nil, err
}

// store stores a status of the CronJob, if it is still the one that the sync
// looked at.
func (cc *cronJobController) store(r *cronJobRow, observed int64, s *cronjob.Status) error {
	if s == nil {
		return nil
	}
	return askAt(cc.cluster, ComponentCronJobController, VerbUpdateStatus, r, observed, cronJobStatus{s})
}

// StopCronJobController simulates an outage of the CronJob controller. No CronJob is synced until
// [Cluster.StartCronJobController] is called. Existing Jobs keep running.
func (c *Cluster) StopCronJobController() error {
	return c.set(func() error {
		c.cronJobController.stopped = true
		c.cronJobController.stop()
		return nil
	})
}

// StartCronJobController ends an outage of the CronJob controller. The controller immediately syncs
// every CronJob. If a CronJob missed scheduled times, the controller creates a Job for the most
// recent one, unless startingDeadlineSeconds has passed.
//
// The call has no effect if the controller is already running. If a [Crash] fault took the
// controller down, it does not start until [Fault.Down] has passed.
func (c *Cluster) StartCronJobController() error {
	return c.set(func() error {
		c.cronJobController.stopped = false
		c.cronJobController.start()
		return nil
	})
}

// RestartCronJobController restarts the CronJob controller. The controller loses its retry
// back-offs and queued syncs, and immediately syncs every CronJob.
func (c *Cluster) RestartCronJobController() error {
	return c.set(func() error {
		c.cronJobController.stopped = false
		c.cronJobController.stop()
		c.cronJobController.start()
		return nil
	})
}

// stop forgets what the controller has only in its memory.
func (cc *cronJobController) stop() {
	cc.down = true
	for _, f := range cc.followers {
		f.reasons.stop(cc.cluster.Now())
	}
	cc.cluster.recorder.restart(ComponentCronJobController)
	cc.cronJobs.dropAll()
	cc.resyncs.dropAll()
}

// start is a new process, which lists what there is. After a crash it has to wait for the lease.
func (cc *cronJobController) start() {
	if !cc.down || cc.stopped || cc.crashed() {
		return
	}
	cc.view.relist()
	cc.down = false
	cc.startResync()
	for r := range cc.view.cronJobs.all("") {
		r.eventsOf().forget() // its recorder does not know what the one before combined
		cc.cronJobs.add(keyOfCronJob(r))
	}
}

// minResyncPeriod is kube-controller-manager's --min-resync-period.
const minResyncPeriod = 12 * time.Hour

// startResync sets the period of a controller that starts (upstream: ResyncPeriod in
// cmd/kube-controller-manager).
func (cc *cronJobController) startResync() {
	cc.started, cc.resyncPeriod = cc.cluster.now, cc.cluster.cfg.ResyncPeriod
	if cc.resyncPeriod == 0 {
		draw := random.New(cc.cluster.cfg.Seed).Name("resync period").Number(int64(cc.cluster.now)).Source()
		cc.resyncPeriod = minResyncPeriod + time.Duration(draw.Uint64()%uint64(minResyncPeriod))
	}
	cc.planResync()
}

// resync is the key of the moments at which the informers resync.
type resync struct{}

// resync looks at every CronJob (upstream: updateCronJob, where nothing has changed).
func (cc *cronJobController) resync() error {
	for r := range cc.view.cronJobs.all("") {
		cc.cronJobs.add(keyOfCronJob(r))
	}
	cc.planResync()
	return nil
}

// planResync arranges for the next resync, if there is a CronJob.
func (cc *cronJobController) planResync() {
	if len(cc.view.cronJobs.rows) > 0 && !cc.down {
		cc.resyncs.addWake(resync{}, cc.resyncPeriod-(cc.cluster.now-cc.started)%cc.resyncPeriod, true)
	}
}

// onlyResyncs reports whether nothing else is pending: another look at CronJobs for which
// nothing has changed can only repeat their events.
func (c *Cluster) onlyResyncs() bool {
	return c.queue.next == len(c.queue.due) && !slices.ContainsFunc(c.queue.heap, func(e entry) bool {
		_, is := e.task.(*workItem[resync])
		return !is
	})
}
