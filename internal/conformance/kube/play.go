// Package kube plays a scenario in Kubernetes: the Job controller of
// k8s.io/kubernetes, unmodified, with client-go's informers, against an API
// server in memory, in the virtual time of a testing/synctest bubble.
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

// Plan says which of the ways a run takes where Kubernetes leaves it open.
type Plan struct {
	// Like is a trace of the same scenario. Where the controller is free to
	// choose among pods it chooses those that changed there at that moment; nil:
	// the older ones. Where the trace says what the controllers did in which order,
	// the real ones do it in that order.
	Like *scenario.Trace
	// ActionsSync says that what was synced there at the moment of an action was synced because of that
	// alone. Otherwise it was because a delay had ended: the trace does not say which.
	ActionsSync bool
	// AsListed lists the pods for a sync as they were listed for it there, and not by what became of them.
	AsListed bool
	// CollectorFirst says that the garbage collector looked at a Job that is deleted in the foreground before it was
	// synced at that moment. Where it found nothing to do, the trace does not show that.
	CollectorFirst bool
	// Adapter is jobsim's controller for API servers, which runs in the place of
	// Kubernetes' own Job controller; nil: that runs.
	Adapter *controller.Controller
	// Count, for a benchmark, is where the pods are counted that succeed. Nothing is recorded then, and
	// no choice is made for the controller.
	Count *int
}

// Play plays the scenario and returns what could be seen. The same scenario with
// the same Plan goes the same way.
func Play(t *testing.T, s *scenario.Scenario, p Plan) *scenario.Trace {
	defer useLimits(s.Limits)()
	var trace *scenario.Trace
	synctest.Test(t, func(*testing.T) { trace = play(s, p) })
	return trace
}

// cluster is one run of a scenario.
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
	count    *int                      // that of the Plan
	actions  int                       // how many have been done
	keys     map[scenario.Identity]key // of pods
	uids     map[key]jobsim.UID        // of the newest pod of each key
	faults   *scenario.Faults
	// interrupts are the tasks that come before all others: a late revision arrives, a process ends.
	interrupts *agenda
	// jobController runs in each scenario, cronJobController in those with a CronJob.
	jobController, cronJobController *process
}

// printsAsReference reports whether this release of Kubernetes prints the spec of
// a pod, where it refuses one, as jobsim does: its own type of specs, in JSON,
// has had the fields of the API's since 1.37.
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
	c.run(c.start.Add(s.Until + 1)) // the last moment included
	if p.Count != nil {
		return nil
	}
	for _, e := range c.server.Events() {
		c.recorder.Event(wire.Over[corev1.Event, jobsim.Event](e))
	}
	return &c.recorder.Trace
}

// podAt is the newest pod of a key, and how many were created before it.
func (c *cluster) podAt(k key) (id scenario.Identity, age int) {
	id, age, _ = c.recorder.Identities.Known(c.uids[k])
	return id, age
}

// missing returns the entries that the other side had when a piece of work began, and that this one lacks.
// It is early for the work as long as an entry or an action is missing.
func (c *cluster) missing(w scenario.Work) (entries []scenario.Entry, isEarly bool) {
	entries = c.recorder.Trace.Lacks(w.At, w.Seen)
	return entries, len(entries) > 0 || c.actions < w.Actions
}

// run lets time pass. All comes to rest after each task.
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

// now is the time since the start.
func (c *cluster) now() time.Duration { return time.Since(c.start) }

// observe is called for each revision, with the server's lock held.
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

// onlyCount stands for observe in a benchmark.
func (c *cluster) onlyCount(kind watch.EventType, o object) {
	switch o := o.(type) {
	case *batchv1.Job:
		*c.count = int(o.Status.Succeeded)
	case *corev1.Pod:
		p := podOf(o)
		c.nodes.observe(kind, o, p, c.recorder.Identities.Of(p))
	}
}
