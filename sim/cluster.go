package sim

import (
	"slices"
	"time"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/gate"
	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/podrecord"
	"github.com/jobsim/jobsim/sim/workload"
)

// Cluster is a simulated Kubernetes cluster. It has an API server, the Job, CronJob and TTL
// controllers, garbage collection, a scheduler and kubelets. It runs in virtual time, which
// advances only while the cluster runs, for example in [Cluster.Run], [Cluster.RunFor] or
// [Cluster.RunUntil]. A run jumps from one scheduled task to the next and never sleeps.
//
// Create a cluster with [New], add objects with [Cluster.Create] and run it. Then inspect it with
// [Cluster.Result], [Cluster.Job], [Cluster.Pods] and [Cluster.Events]. Use [Cluster.At] to
// schedule a change for later. To drive a cluster with a real or mock clock, see [Live].
//
// In a method that takes a namespace and a name, an empty namespace means "default". In a method
// that lists objects, an empty namespace means all namespaces.
//
// The cluster calls some of your functions in the middle of an operation: the Workload, Reconciler
// and PodLatency of its [Config], and the functions passed to [Cluster.Watch] and [Cluster.Update].
// These callbacks may read the cluster and call At. If they try to change or run the cluster, they
// get an error.
//
// Methods return copies of objects, which the caller may modify. The objects passed to a Watch
// callback are read-only.
//
// A zero or nil Cluster is empty, and any attempt to change it returns an error. A Cluster is not
// safe for concurrent use, but separate Clusters may run concurrently.
type Cluster struct {
	cfg      Config
	now      time.Duration // since cfg.Start
	queue    queue
	steps    int64   // tasks served so far
	revision int64   // resourceVersion of the latest write
	failure  error   // that ends the run
	stalled  *jobRow // the Job that keeps time from advancing, found during this step; or nil
	running  bool
	loops    int               // over revisions or slots, which go on with the run
	serving  bool              // a task is served, and a panic in it is caught
	calling  string            // the function of the user's that is being called
	called   string            // the latest one that has not returned: it may have panicked
	asked    *workload.Attempt // what a Workload was asked latest
	decided  string            // what a Reconciler of the user's decides about
	broken   error             // the panic after which the cluster is of no use
	live     *Live             // that drives the cluster; nil: none
	followed gate.Mutex        // is held while a Live drives the cluster
	planned  int               // functions given to At that have not been called yet
	// looksAgain is the step from which on it is looked whether only retries are pending.
	looksAgain int64

	store      store
	memory     *memory
	tables     tables
	jobs       *table[job.Job, jobDerived]
	pods       *table[pod.Pod, podDerived]
	cronJobs   *table[cronjob.CronJob, cronJobDerived]
	admissions []admission
	meddled    bool // calls of components may fail, by faults or the function of Intercept
	faults     []fault
	crashed    []Component // controllers whose process has ended
	watches    []*watch    // those that lag
	informed   []Component // those that have an informer, where a watch lags

	numbering         numbering
	recorder          recorder
	quotas            quotas
	jobController     jobController
	cronJobController cronJobController
	scheduler         scheduler
	kubelets          kubelets
	nodeLifecycle     nodeLifecycle
	ttlController     ttlController
	garbageCollector  garbageCollector
	podGC             podGC
	ended             endedPods
	controllers       []controller // these, and those of other packages
	imports           imports
	totals            Totals
	records           *records // nil without Config.RecordRuns
	weight            weight
	watchers          []*watcher
	eventWatchers     []*watcher
	warn              func(string)
	workload          *workload.Instance
}

type (
	jobRow     = row[job.Job, jobDerived]
	podRow     = row[pod.Pod, podDerived]
	cronJobRow = row[cronjob.CronJob, cronJobDerived]
)

// jobDerived is what is derived of a Job, by whom.
type jobDerived struct {
	numbers  jobNumbers   // the numbering
	sync     jobSync      // the Job controller
	why      explanations // the Job controller; a restart leaves them
	cleanup  explanations // the TTL controller, once the Job is finished
	burst    podBurst     // the run loop
	restarts int          // the totals
	record   *jobRecord   // the records; nil without Config.RecordRuns
}

// explained are the reasons of both controllers: those of the second come when the
// first has no more.
func (d *jobDerived) explained() []Explanation {
	return append(slices.Clip(d.why.list), d.cleanup.list...)
}

func (d *jobDerived) explanations() *explanations { return &d.why }

// cronJobDerived is what is derived of a CronJob, all by its controller.
type cronJobDerived struct {
	sync cronJobSync
	why  explanations // a restart leaves them
}

// podDerived is what is derived of a pod, by whom.
type podDerived struct {
	// owner, of the numbering, is the Job that controls the pod, which may be
	// gone; nil: none. ordinal counts the pods that owner has got, or the last
	// owner that the pod had, from 1; 0 for a pod that never had one. replica counts
	// those of its completion index alone.
	owner            *jobRow
	ordinal, replica int32
	// stray and left, of the Job controller, are the numbers of the pod in
	// strays.pods and in orphans.left; 0: it is not there.
	stray, left uint32
	// relabelled, of the Job controller, marks a pod whose labels have changed
	// since the owner looked at them: it may be the owner's no longer, also if it
	// is history.
	relabelled bool
	alive      bool              // the quotas: the pod is there and has not ended
	charged    bool              // the quotas: it counts for those of its namespace
	imported   bool              // the imports: its containers have yet to get the runs that its status shows
	place      placeOfPod        // the Job controller: among the pods of job
	job        *jobRow           // the Job controller: the Job that has the pod in its live ones
	node       *node             // the scheduler: where the pod is, until it has ended
	worker     *podWorker        // the kubelet: nil until the pod is bound, and once it has ended
	notes      *podNotes         // the kubelet; nil: there are none
	record     *podrecord.Record // the archive: has the pod, once it has ended; nil: the row has it
}

// keyOf identifies an object of one kind. A name has no slash in it, and most
// objects are in the default namespace: their name is key enough. The empty
// namespace means the default one.
func keyOf(namespace, name string) string {
	if namespace == DefaultNamespace || namespace == "" {
		return name
	}
	return namespace + "/" + name
}

// controller is a part of the cluster that acts on what is stored: it
// subscribes to tables, has work queues, and makes requests.
type controller interface {
	// busy reports whether something is on its way that will end by itself,
	// and that a run should wait for.
	busy() bool
	// endless are the objects that keep it going for ever, as namespace/name, in
	// the order of creation.
	endless() []string
}

// finite is part of a controller whose work ends.
type finite struct{}

func (finite) endless() []string { return nil }

// controllers are the controllers of every cluster. A new one is a new row.
// They are notified in this order: the kubelets find the node of a pod, which
// the scheduler derives.
var controllers = []func(*Cluster) controller{
	startRecorder,
	startQuotas,
	startJobController,
	startCronJobController,
	startScheduler,
	startKubelets,
	startNodeLifecycle,
	startTTLController,
	startGarbageCollector,
	startPodGC,
}

// orZero returns the cluster, or a zero one in the place of nil.
func (c *Cluster) orZero() *Cluster {
	if c == nil {
		return new(Cluster)
	}
	return c
}

// isZero reports whether the cluster was not made by New.
func (c *Cluster) isZero() bool { return c == nil || c.tables == nil }

// Now returns the current virtual time.
func (c *Cluster) Now() time.Time {
	c = c.orZero()
	return c.cfg.Start.Add(c.now)
}

// Elapsed returns how much virtual time has passed since the cluster started.
func (c *Cluster) Elapsed() time.Duration { return c.orZero().now }

// Start returns the virtual time at which the cluster began.
func (c *Cluster) Start() time.Time { return c.orZero().cfg.Start }

// Seed returns the cluster's random seed. Set it as [Config.Seed] to reproduce the run.
func (c *Cluster) Seed() uint64 { return c.orZero().cfg.Seed }

// nowWhole is the time as the API server stores it.
func (c *Cluster) nowWhole() time.Time { return apitime.Whole(c.Now()) }

// after schedules a task d from now.
func (c *Cluster) after(d time.Duration, t task, token uint32) {
	at := c.now + d
	if at < c.now { // beyond the end of time
		at = 1<<63 - 1
	}
	c.queue.push(c.now, at, t, token)
}

// OnWarning sets the function that receives the API server's warnings, which are the warnings that
// kubectl would print. If f is nil, warnings are discarded.
func (c *Cluster) OnWarning(f func(string)) { c.orZero().warn = f }

// warning reports a warning that a real API server would send. Stories record and compare
// these, so a warning of jobsim's own must not be reported here.
func (c *Cluster) warning(text string) {
	if c.warn != nil && text != "" {
		c.call("the function of OnWarning", func() { c.warn(text) })
	}
}

// warnings passes on what the API server warns of in the answer to a request: a
// component drops it, so that it is not even looked for.
func (c *Cluster) warnings(who Component, texts func() []string) {
	if who != actorUser || c.warn == nil {
		return
	}
	for _, text := range texts() {
		c.warning(text)
	}
}

// Unused describes the parts of [Config.Workload], such as rules or sequence entries, that no
// container has used so far. A test can use it to detect a rule that never matched. See
// [workload.Instance.Unused].
func (c *Cluster) Unused() []string {
	if c == nil || c.workload == nil {
		return nil
	}
	return c.workload.Unused()
}
