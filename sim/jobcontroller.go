package sim

import (
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/backoff"
	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// jobController carries out what job.Controller decides: its work queue has the
// controller's timing, and each plan becomes requests (upstream:
// pkg/controller/job). Which pods it looks at is in jobpods.go.
type jobController struct {
	finite
	cluster  *Cluster
	view     informer
	rules    job.Reconciler
	settings job.Controller
	jobs     workQueue[jobKey]
	orphans  orphans
	written  map[jobKey]ownWrite

	down       bool // the controller does not run
	unfinished int  // Jobs that are not finished
	strays     strays
	places     uint32 // that pods have got in the lists of their Jobs
	// rows, observed and current are reused from sync to sync. Rows are those of observed.
	rows     []*podRow
	observed []*pod.Pod
	current  jobView
}

// jobKey names a Job in the work queue, as upstream's keys do: what is queued for
// a Job that is gone is there for the next one of its name.
type jobKey struct{ namespace, name string }

func keyOfJob(r *jobRow) jobKey { return jobKey{r.get().Namespace, r.get().Name} }

// jobSync is what the controller keeps of one Job between syncs.
type jobSync struct {
	record   backoff.Record
	number   uint32 // in strays.jobs
	pods     jobPods
	expected expectations
	// template is a pod that Job.NewPod makes; nil after a change of the spec. The
	// others have its spec too, but for what depends on their index.
	template *pod.Pod
}

func startJobController(c *Cluster) controller {
	jc := &c.jobController
	*jc = jobController{
		cluster: c, view: c.informer(ComponentJobController), rules: c.jobReconciler(), settings: c.cfg.Controller, strays: newStrays(),
		rows: taken(&c.memory.rows), observed: taken(&c.memory.observed),
		jobs: newWorkQueue(c, retryOfJobs, func(c *Cluster, k jobKey) error { return c.jobController.sync(k) }),
	}
	jc.jobs.repeats = func(c *Cluster, k jobKey) bool { return c.jobController.repeats(k) }
	jc.orphans = newOrphans(c, &jc.view)
	jc.view.jobs.subscribe(func(c *Cluster, n notice[job.Job, jobDerived]) { c.jobController.jobChanged(n) })
	jc.view.pods.subscribe(func(c *Cluster, n notice[pod.Pod, podDerived]) { c.jobController.podChanged(n) })
	return jc
}

// retryOfJobs is the wait before a sync, or the release of an orphan, that has failed is
// tried again.
func retryOfJobs(c *Cluster, failures int) time.Duration {
	return c.cfg.Controller.RetryAfter(failures)
}

func (jc *jobController) busy() bool {
	return jc.unfinished > 0 || jc.orphans.queue.busy()
}

// jobChanged derives what the controller keeps of a Job, and queues the Job
// (upstream: addJob, updateJob, deleteJob).
func (jc *jobController) jobChanged(n notice[job.Job, jobDerived]) {
	jc.strays.jobChanged(n)
	r, sync := n.row, &n.row.derived.sync
	finished := r.get().Status.Finished()
	jc.unfinished += count(n.kind != Deleted && !finished) - count(n.old != nil && !n.old.Status.Finished())
	switch {
	case n.kind == Added:
		jc.jobs.add(keyOfJob(r))
		for _, p := range jc.cluster.imports.podsBefore(r, jc.view.jobs, jc.view.pods) {
			jc.assign(p, r)
			sync.pods.follow(p, r.get().Spec.Selector)
		}
		jc.cluster.imports.forgetEarly(r.get().UID) // the numbering has had them before
	case n.kind == Deleted:
		sync.record, sync.template = backoff.Record{}, nil
		jc.forgetWrites(r)
		jc.jobs.add(keyOfJob(r))
		jc.orphans.addSelector(r)
	case finished:
		sync.record = backoff.Record{}
		jc.orphans.addSelector(r)
	case n.old.Generation != r.get().Generation:
		sync.template = nil
		jc.jobs.add(keyOfJob(r))
		jc.syncAtDeadline(r, n.old)
	default:
		jc.syncLater(r)
	}
}

// syncAtDeadline queues a Job for its deadline if that was changed (upstream:
// updateJob).
func (jc *jobController) syncAtDeadline(r *jobRow, old *job.Job) {
	j := r.get()
	start, before, deadline := j.Status.StartTime, old.Spec.ActiveDeadlineSeconds, j.Spec.ActiveDeadlineSeconds
	if start == nil || deadline == nil || before != nil && *before == *deadline {
		return
	}
	jc.jobs.addAfter(keyOfJob(r), apitime.Seconds(*deadline)-jc.cluster.Now().Sub(*start))
}

// syncLater queues the Job after a change that does not call for a sync at once
// (upstream: enqueueSyncJobBatched).
func (jc *jobController) syncLater(r *jobRow) {
	jc.jobs.addAfter(keyOfJob(r), jc.settings.SyncDelay())
}

func count(b bool) int {
	if b {
		return 1
	}
	return 0
}

// sync reconciles one Job: the plan becomes requests, and what becomes of these
// decides what is stored.
func (jc *jobController) sync(key jobKey) error {
	if jc.down {
		return nil
	}
	if err := jc.ensureReady(key); err != nil {
		return err
	}
	r := jc.view.jobs.find(key.namespace, key.name)
	if r == nil || r.derived.sync.expected.finished && !r.get().Status.Finished() {
		return nil
	}
	return jc.reconcile(r)
}

// reconcile is one sync, in the order that job.Plan and job.Outcome ask for. An
// error means that it has failed and is to be tried again.
func (jc *jobController) reconcile(r *jobRow) error {
	o, plan, err := jc.plan(r)
	if err != nil {
		return err
	}
	results := jc.carryOut(r, plan)
	out := jc.rules.Settle(o, plan, results)
	why := &r.origin().derived.why
	before := *why
	explain := func(reasons []jobsim.Reason, failed bool) { // those of the sync so far
		*why = before
		why.add(jc.cluster.now, reasons, failed)
	}
	explain(out.Why, out.Failed)
	jc.record(r, out.Events)
	if out.RequeueAfter > 0 {
		jc.jobs.addAfter(keyOfJob(r), out.RequeueAfter)
	}
	store := func(s *job.Status) error {
		err := jc.store(r, s)
		if err != nil {
			explain(withRefusal(out.Why, err), true)
		}
		return err
	}
	if err := store(out.Status); err != nil {
		return err
	}
	r.derived.sync.record = out.Backoff
	var refused error
	if results.Release, refused = jc.release(r, out.Release); refused != nil {
		out = jc.rules.Settle(o, plan, results)
		explain(out.Why, true) // the second Outcome has the reasons of both
	}
	if err := store(out.Final); err != nil {
		return err
	}
	jc.record(r, out.FinalEvents)
	if out.Failed {
		return errSyncFailed
	}
	return refused
}

// plan decides which calls to make, and makes those by which the Job gains and loses
// pods: the rest of the plan is about the pods that it has then.
func (jc *jobController) plan(r *jobRow) (job.Observation, job.Plan, error) {
	sync := &r.derived.sync
	o := job.Observation{
		Now: jc.cluster.Now(), Job: jc.current.of(r), Backoff: sync.record,
		PodsExpected: sync.expected.pods(jc.cluster.now), Releasing: maps.Clone(sync.expected.releasing),
	}
	if o.PodsExpected == 0 {
		sync.expected.begin(jc.cluster.now)
	}
	plan := jc.decide(r, &o)
	gone, err := jc.claim(r, plan)
	if err != nil || len(gone) == 0 {
		return o, plan, err
	}
	o.Pods = slices.DeleteFunc(o.Pods, func(p *pod.Pod) bool { return slices.Contains(gone, p.UID) })
	return o, jc.rules.Plan(o), nil
}

// withRefusal are the reasons of a sync with that of a status that is refused for
// what it says.
func withRefusal(why []jobsim.Reason, err error) []jobsim.Reason {
	if invalid := (*jobsim.InvalidError)(nil); errors.As(err, &invalid) {
		return append(slices.Clip(why), job.StatusRefused(err))
	}
	return why
}

var errSyncFailed = errors.New("a call of the sync failed")

// RestartJobController restarts the Job controller. The controller loses its in-memory back-offs
// and queued syncs, and immediately syncs every Job.
func (c *Cluster) RestartJobController() error {
	return c.set(func() error {
		c.jobController.restart()
		return nil
	})
}

// stop ends the process; what is queued from now on comes to nothing.
func (jc *jobController) stop() {
	jc.down = true
	jc.jobs.dropAll()
	jc.orphans.drop()
}

// start is a new process.
func (jc *jobController) start() {
	jc.down = false
	jc.restart()
}

// restart forgets what the controller has only in its memory, as a new process
// would, and lists what there is anew.
func (jc *jobController) restart() {
	jc.cluster.recorder.restart(ComponentJobController)
	jc.view.relist()
	clear(jc.written)
	jc.jobs.dropAll()
	jc.orphans.drop()
	for r := range jc.view.jobs.all("") {
		r.derived.sync.record, r.derived.sync.expected = backoff.Record{}, expectations{}
		r.eventsOf().forget() // its recorder forgets what it combined
		if r.get().Status.Finished() {
			continue
		}
		jc.jobs.add(keyOfJob(r))
	}
	for p := range jc.view.pods.all("") {
		jc.podListed(p)
	}
}
