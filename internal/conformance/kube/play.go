// Package kube runs a scenario in Kubernetes' unmodified controllers, with client-go's informers and an
// in-memory API server, in the virtual time of a testing/synctest bubble.
package kube

import (
	"reflect"
	"slices"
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

// Plan selects how a run behaves where Kubernetes leaves the behavior unspecified.
type Plan struct {
	// Like is jobsim's trace of the same scenario. If the controller may choose among pods, it chooses the pods
	// that changed in Like at that instant, or the older pods if Like is nil. If Like records the order of the
	// controllers' work, the real controllers follow that order.
	Like *scenario.Trace
	// ActionsSync assumes that a sync in Like at the instant of an action was caused by the action alone, and
	// not by the end of a requeue delay. The trace does not record the cause.
	ActionsSync bool
	// AsListed lists the pods for each sync in the order recorded in Like, instead of sorting them by outcome.
	AsListed bool
	// CollectorFirst assumes that the garbage collector checked a Job under foreground deletion before the Job
	// was synced at that instant. The trace does not show a check that found nothing to do.
	CollectorFirst bool
	// Adapter, if not nil, is jobsim's controller for API servers, which replaces Kubernetes' Job controller.
	Adapter *controller.Controller
	// Count, if not nil, receives the number of succeeded pods. It is for benchmarks: no trace is recorded and
	// the controller's choices are not forced.
	Count *int
}

// Play runs the scenario and returns its trace. The same scenario and Plan give the same trace.
func Play(t *testing.T, s *scenario.Scenario, p Plan) *scenario.Trace {
	defer useLimits(s.Limits)()
	var trace *scenario.Trace
	synctest.Test(t, func(*testing.T) { trace = play(s, p) })
	return trace
}

// cluster holds the state of one run of a scenario against the real controllers.
type cluster struct {
	scenario *scenario.Scenario
	start    time.Time
	server   *Server
	agenda   *agenda
	turns    *turns
	choices  *choices
	order    *podCalls
	nodes    *nodes
	garbage  *garbageCollector
	recorder *scenario.Recorder
	count    *int                      // Plan.Count
	actions  int                       // number of scenario actions performed so far
	keys     map[scenario.Identity]key // namespace and name of each pod
	uids     map[key]jobsim.UID        // UID of the newest pod with each name
	faults   *scenario.Faults
	// interrupts holds the tasks that run before all others: delayed watch events and controller crashes.
	interrupts *agenda
	// jobController runs in every scenario. cronJobController runs only if the scenario has a CronJob.
	jobController, cronJobController *process
}

// printsAsReference is true if this Kubernetes release prints a pod spec in validation errors as jobsim does.
// That is so since 1.37, whose internal PodSpec has the v1 type's fields, including DeprecatedServiceAccount.
var _, printsAsReference = reflect.TypeFor[core.PodSpec]().FieldByName("DeprecatedServiceAccount")

func play(s *scenario.Scenario, p Plan) *scenario.Trace {
	time.Sleep(s.Begin)
	c := &cluster{scenario: s, count: p.Count, faults: s.NewFaults(), interrupts: newAgenda(), start: time.Now()}
	c.keys, c.uids = map[scenario.Identity]key{}, map[key]jobsim.UID{}
	c.recorder = scenario.NewRecorder(c.start)
	c.recorder.Trace.OtherWords = !printsAsReference
	c.agenda = newAgenda()
	c.choices = &choices{now: c.now, identities: c.recorder.Identities, countsFew: s.Limits.MaxUncountedPods > 0, free: p.Count != nil}
	c.choices.alike(p.Like)
	c.order = &podCalls{agenda: c.agenda, now: c.now, pod: c.podAt}
	c.order.alike(p.Like)
	c.turns = &turns{
		agenda: c.agenda, start: c.start, first: c.choices.firstJob,
		missing: c.missing, pod: func(id scenario.Identity) key { return c.keys[id] },
	}
	if p.Like != nil && len(p.Like.Work) > 0 {
		c.turns.follow(p.Like.Work)
		c.turns.isActed = func(at time.Duration) bool {
			return p.ActionsSync && slices.ContainsFunc(s.Actions, func(a scenario.Action) bool { return a.At == at })
		}
	}
	if p.AsListed {
		c.choices.listed = func() []scenario.Identity { return c.turns.listed }
	}
	observe := c.observe
	if p.Count != nil {
		observe = c.onlyCount
	}
	c.server = NewServer(observe)
	c.nodes = &nodes{server: c.server, agenda: c.agenda, scenario: s, workers: map[types.UID]*worker{}, start: c.start}
	defer c.nodes.startAll()()
	c.garbage = &garbageCollector{
		server: c.server, agenda: c.agenda, isFirst: p.CollectorFirst,
		gone: map[types.UID]object{}, owners: map[types.UID]held{}, owned: map[types.UID][]metav1.OwnerReference{},
	}
	c.server.refused = func(err error) { c.recorder.StatusRefused(c.now(), refusal(err)) }
	c.jobController = c.startProcess(s.JobController, jobCalls, c.jobControllerOf(p))
	defer c.jobController.stop()
	ttlClient := c.server.newClient()
	ttlClient.PrependReactor("*", "*", c.faulty(ttlCalls))
	defer c.startTTLController(ttlClient)()

	synctest.Wait()
	if s.CronJob == nil {
		c.createJob(s.Job)
	} else {
		c.cronJobController = c.startProcess(s.CronJobController, cronJobCalls, c.startCronJobController)
		defer c.cronJobController.stop()
		c.perform(scenario.Action{Verb: scenario.CreateCronJob})
	}
	for _, a := range s.Actions {
		c.agenda.after(a.At, func() { c.perform(a) })
	}
	c.run(c.start.Add(s.Until + 1)) // +1ns so that tasks due exactly at Until still run
	if p.Count != nil {
		return nil
	}
	for _, e := range c.server.Events() {
		c.recorder.Event(wire.Over[corev1.Event, jobsim.Event](e))
	}
	return &c.recorder.Trace
}

// podAt returns the identity of the newest pod named k, and the number of pods created before it.
func (c *cluster) podAt(k key) (id scenario.Identity, age int) {
	id, age, _ = c.recorder.Identities.Known(c.uids[k])
	return id, age
}

// missing returns the trace entries that jobsim had recorded when it began w and that this run still lacks.
// isEarly is true if w should wait because an entry or a scenario action is still missing.
func (c *cluster) missing(w scenario.Work) (entries []scenario.Entry, isEarly bool) {
	entries = c.recorder.Trace.Lacks(w.At, w.Seen)
	return entries, len(entries) > 0 || c.actions < w.Actions
}

// run executes tasks until the clock reaches end. After each task it waits for all goroutines to block.
func (c *cluster) run(end time.Time) {
	for {
		synctest.Wait()
		if do, ok := c.interrupts.due(); ok {
			do()
			continue
		}
		if c.order.next() || c.turns.next() {
			continue
		}
		if do, ok := c.agenda.due(); ok {
			do()
			continue
		}
		if !c.agenda.wait(end) {
			return
		}
	}
}

// now returns the virtual time since the run started.
func (c *cluster) now() time.Duration { return time.Since(c.start) }

// observe records a watch event for a Job, CronJob or pod in the trace, and passes it to the garbage collector and,
// for a pod, to the nodes. The caller must hold the server's lock.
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

// onlyCount replaces observe in benchmarks. It counts succeeded pods and records no trace.
func (c *cluster) onlyCount(kind watch.EventType, o object) {
	switch o := o.(type) {
	case *batchv1.Job:
		*c.count = int(o.Status.Succeeded)
	case *corev1.Pod:
		p := podOf(o)
		c.nodes.observe(kind, o, p, c.recorder.Identities.Of(p))
	}
}
