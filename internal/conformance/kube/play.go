// Package kube runs a scenario in Kubernetes' unmodified controllers, with client-go's informers and an
// in-memory API server, in the virtual time of a testing/synctest bubble. A scenario is a generated test case:
// a Job or CronJob, the behavior of its containers, and timed user actions. The result is a trace, a log of the
// changes to all objects, which the tests compare with jobsim's trace of the same scenario (package ours).
package kube

import (
	"reflect"
	"testing"
	"testing/synctest"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/kubernetes/pkg/apis/core"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/conformance/scenario"
	"github.com/jobsim/jobsim/internal/conformance/wire"
	"github.com/jobsim/jobsim/sim/kube/controller"
)

// Plan holds the options of Play. Most of them steer Kubernetes' controllers toward the choices that jobsim made, in
// cases where Kubernetes allows several outcomes.
type Plan struct {
	// Like is jobsim's trace of the same scenario. If the Job controller may choose among pods, it is made to choose
	// the pods that changed in Like at that instant, or the older pods if Like is nil. If Like records the order of
	// the controllers' syncs, Kubernetes' controllers sync in that order.
	Like *scenario.Trace
	// ActionsSync settles a question that jobsim's trace leaves open: why jobsim synced an object at the instant of a
	// user action. If it is true, the action alone is taken as the cause. Otherwise a requeue delay is assumed to have
	// expired at that instant too.
	ActionsSync bool
	// AsListed gives the Job controller its pods in exactly the order in which jobsim's controller saw them in the
	// same sync. By default, the order is inferred from which pods jobsim changed.
	AsListed bool
	// CollectorFirst assumes that the garbage collector checked a Job under foreground deletion before the Job
	// was synced at that instant. The trace does not show a check that found nothing to do.
	CollectorFirst bool
	// Adapter, if not nil, runs in place of Kubernetes' Job controller. It is jobsim's own Job controller, packaged to
	// work against an API server through client-go.
	Adapter *controller.Controller
	// Count, if not nil, receives the number of succeeded pods. It is for benchmarks: no trace is recorded and
	// the controller's choices are not forced.
	Count *int
}

// Play runs the scenario and returns its trace. The same scenario and Plan give the same trace. If two pods get the
// same random name, Play runs the scenario once more, because the trace could not tell those pods apart.
func Play(t *testing.T, s *scenario.Scenario, p Plan) *scenario.Trace {
	defer useLimits(s.Limits)()
	var trace *scenario.Trace
	run := func(*testing.T) { trace = play(s, p) }
	synctest.Test(t, run)
	if trace != nil && trace.HasNamesakes {
		synctest.Test(t, run)
	}
	return trace
}

// cluster holds the state of one test run of Kubernetes' real controllers against an in-memory API server.
type cluster struct {
	scenario   *scenario.Scenario
	start      time.Time
	server     *Server
	taskQueue  *taskQueue
	dispatcher *dispatcher
	choices    *choices
	order      *podCalls
	nodes      *nodes
	garbage    *garbageCollector
	recorder   *scenario.Recorder
	count      *int                      // receives the number of succeeded pods in benchmarks; nil otherwise
	actions    int                       // number of scenario actions performed so far
	keys       map[scenario.Identity]key // namespace and name of each pod
	uids       map[key]jobsim.UID        // UID of the newest pod with each name
	faults     *scenario.Faults
	// interrupts holds delayed watch events and controller crashes. They run before anything else due at the same time.
	interrupts *taskQueue
	// jobController runs in every scenario. cronJobController runs only if the scenario has a CronJob.
	jobController, cronJobController *process
}

// printsAsReference is true if the linked Kubernetes release prints a pod spec in validation errors as jobsim does.
// That holds since 1.37, whose internal PodSpec has all v1 fields. One of those fields is used to detect the release.
var _, printsAsReference = reflect.TypeFor[core.PodSpec]().FieldByName("DeprecatedServiceAccount")

func play(s *scenario.Scenario, p Plan) *scenario.Trace {
	time.Sleep(s.Begin)
	c := &cluster{scenario: s, count: p.Count, faults: s.NewFaults(), interrupts: newTaskQueue(), start: time.Now()}
	c.keys = map[scenario.Identity]key{}
	c.uids = map[key]jobsim.UID{}
	c.recorder = scenario.NewRecorder(c.start)
	c.recorder.Trace.OtherWords = !printsAsReference
	c.taskQueue = newTaskQueue()
	c.choices = &choices{now: c.now, identities: c.recorder.Identities, countsFew: s.Limits.MaxUncountedPods > 0, free: p.Count != nil}
	c.choices.indexTrace(p.Like)
	c.order = &podCalls{taskQueue: c.taskQueue, now: c.now, pod: c.podAt}
	c.order.indexTrace(p.Like)
	c.dispatcher = &dispatcher{cluster: c, actionsSync: p.ActionsSync}
	if p.Like != nil && len(p.Like.Work) > 0 {
		c.dispatcher.follow(p.Like.Work)
	}
	if p.AsListed {
		c.choices.listed = func() []scenario.Identity { return c.dispatcher.listed }
	}
	observe := c.observe
	if p.Count != nil {
		observe = c.onlyCount
	}
	c.server = NewServer(observe)
	c.nodes = &nodes{server: c.server, taskQueue: c.taskQueue, scenario: s, workers: map[types.UID]*worker{}, start: c.start}
	stopNodes := c.nodes.startAll()
	defer stopNodes()
	c.garbage = &garbageCollector{
		server: c.server, taskQueue: c.taskQueue, isFirst: p.CollectorFirst,
		gone: map[types.UID]object{}, owners: map[types.UID]deletingJob{}, owned: map[types.UID][]metav1.OwnerReference{},
	}
	c.server.refused = func(err error) { c.recorder.StatusRefused(c.now(), refusal(err)) }
	c.jobController = c.startProcess(s.JobController, jobCalls, c.jobControllerOf(p))
	defer c.jobController.stop()
	ttlClient := c.server.newClient()
	ttlClient.PrependReactor("*", "*", c.faulty(ttlCalls))
	stopTTLController := c.startTTLController(ttlClient)
	defer stopTTLController()

	synctest.Wait()
	if s.CronJob == nil {
		c.createJob(s.Job)
	} else {
		c.cronJobController = c.startProcess(s.CronJobController, cronJobCalls, c.startCronJobController)
		defer c.cronJobController.stop()
		c.perform(scenario.Action{Verb: scenario.CreateCronJob})
	}
	for _, a := range s.Actions {
		c.taskQueue.after(a.At, func() { c.perform(a) })
	}
	c.run(c.start.Add(s.Until + 1)) // +1ns so that tasks due exactly at Until still run
	if p.Count != nil {
		return nil
	}
	for _, e := range c.server.Events() {
		c.recorder.Event(wire.Over[corev1.Event, jobsim.Event](&e))
	}
	return &c.recorder.Trace
}

// podAt returns the test's ID for the newest pod named k, and the number of pods created before that pod.
func (c *cluster) podAt(k key) (id scenario.Identity, age int) {
	id, age, _ = c.recorder.Identities.Known(c.uids[k])
	return id, age
}

// missing returns the object changes that preceded w in jobsim's run but have not yet happened in this Kubernetes run.
// w is one of jobsim's syncs or orphaned pod cleanups. isEarly reports whether Kubernetes must wait before it repeats
// w, either for those changes or for a user action.
func (c *cluster) missing(w scenario.Work) (entries []scenario.Entry, isEarly bool) {
	entries = c.recorder.Trace.Lacks(w.At, w.Seen)
	return entries, len(entries) > 0 || c.actions < w.Actions
}

// run is the test's main loop. Until the fake clock reaches end, it waits for all goroutines to block and then lets
// one thing happen: a scheduled task, a blocked API call, or a controller's sync.
func (c *cluster) run(end time.Time) {
	for {
		synctest.Wait()
		if do, ok := c.interrupts.due(); ok {
			do()
			continue
		}
		if c.order.next() || c.dispatcher.next() {
			continue
		}
		if do, ok := c.taskQueue.due(); ok {
			do()
			continue
		}
		if !c.taskQueue.wait(end) {
			return
		}
	}
}

// now returns the virtual time since the run started.
func (c *cluster) now() time.Duration { return time.Since(c.start) }

// observe logs a watch event for a Job, CronJob or pod, for comparison with jobsim. It passes the event on to the
// garbage collector and, for a pod, to the simulated nodes. The caller must hold the server's lock.
func (c *cluster) observe(kind watch.EventType, o object) {
	switch o := o.(type) {
	case *batchv1.Job:
		if o.Spec.CompletionMode != nil && *o.Spec.CompletionMode == batchv1.IndexedCompletion {
			c.choices.indexed.Store(o.UID, true)
		}
		if kind == watch.Deleted {
			c.recorder.JobRemoved(c.now(), jobOf(o))
		} else {
			c.recorder.Job(c.now(), jobOf(o))
		}
	case *batchv1.CronJob:
		if kind == watch.Deleted {
			c.recorder.CronJobRemoved(c.now(), cronJobOf(o))
		} else {
			c.recorder.CronJob(c.now(), cronJobOf(o))
		}
	case *corev1.Pod:
		p := podOf(o)
		id := c.recorder.Identities.Of(p)
		c.keys[id], c.uids[keyOf(o)] = keyOf(o), p.UID
		c.nodes.observe(kind, o, p, id)
		if kind == watch.Deleted {
			c.recorder.PodRemoved(c.now(), p)
		} else {
			c.recorder.Pod(c.now(), p)
		}
	default:
		return
	}
	c.garbage.observe(kind, o)
}

// onlyCount handles watch events in benchmarks. Unlike observe, it logs no changes and only counts succeeded pods.
func (c *cluster) onlyCount(kind watch.EventType, o object) {
	switch o := o.(type) {
	case *batchv1.Job:
		*c.count = int(o.Status.Succeeded)
	case *corev1.Pod:
		p := podOf(o)
		c.nodes.observe(kind, o, p, c.recorder.Identities.Of(p))
	}
}
