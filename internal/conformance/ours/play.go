// Package ours runs a conformance scenario in jobsim and records its trace, for comparison with package kube.
package ours

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/backoff"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/conformance/scenario"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// maxSteps limits the calls of sim.Cluster.Step per scenario. It is so high that only an endless loop reaches it.
const maxSteps = 200_000

// Play runs the scenario in jobsim and returns its trace. If reconciler is not nil, it replaces jobsim's Job
// controller, and the trace also records the order of the controllers' syncs.
func Play(s *scenario.Scenario, reconciler job.Reconciler) (*scenario.Trace, error) {
	return PlayThrough(Lens{}, s, reconciler)
}

// PlayThrough is like Play, but lets l inject errors into the trace.
func PlayThrough(l Lens, s *scenario.Scenario, reconciler job.Reconciler) (*scenario.Trace, error) {
	return trace(l, s, reconcilers{job: reconciler})
}

// PlayCron is like Play, but reconciler replaces jobsim's CronJob controller instead of its Job controller.
func PlayCron(s *scenario.Scenario, reconciler cronjob.Reconciler) (*scenario.Trace, error) {
	return trace(Lens{}, s, reconcilers{cronJob: reconciler})
}

// PlayWatched runs the scenario with jobsim's own controllers. The returned trace also records the order of their
// syncs, so that package kube can make Kubernetes' controllers follow the same order.
func PlayWatched(s *scenario.Scenario) (*scenario.Trace, error) {
	return trace(Lens{}, s, reconcilers{job: Controller(s.Limits)})
}

// reconcilers holds replacements for jobsim's Job and CronJob controllers. A nil field selects jobsim's own
// controller. If either field is set, the trace records the syncs of both controllers.
type reconcilers struct {
	job     job.Reconciler
	cronJob cronjob.Reconciler
}

// start is the base time of every run. Scenario.Begin is added to it.
var start = time.Date(2000, time.January, 1, 0, 0, 0, 0, time.UTC)

// trace runs s in jobsim with the controllers in r and returns the recorded changes, as altered by l. If two pods get
// the same random name, trace reruns s once with other names, because the result could not tell those pods apart.
func trace(l Lens, s *scenario.Scenario, r reconcilers) (*scenario.Trace, error) {
	played, err := play(l, s, r, nil)
	if err != nil || !played.HasNamesakes {
		return played, err
	}
	other := *s
	other.Names++
	return play(l, &other, r, nil)
}

// play runs s once in jobsim with the controllers in r and returns the recorded changes, as altered by l. If observe is
// not nil, object changes are passed to observe instead of being recorded.
func play(l Lens, s *scenario.Scenario, r reconcilers, observe func(sim.WatchEvent)) (*scenario.Trace, error) {
	p := &runner{scenario: s, lens: l, names: map[scenario.Identity]string{}, identities: map[string]scenario.Identity{}}
	if r.job != nil || r.cronJob != nil {
		r = p.watch(r)
	}
	c, err := sim.New(sim.Config{
		Seed:       s.Seed + s.Names,
		Start:      start.Add(s.Begin),
		Workload:   p.workload(),
		Controller: Controller(s.Limits),
		PodLatency: p.latency,
		Nodes:      nodes(s),
		Reconciler: r.job,
		Intercept:  p.intercept(),
		MaxSteps:   maxSteps,
		Faults:     crashes(s.JobController, s.CronJobController),
		WatchLag: map[sim.Component]time.Duration{
			sim.ComponentJobController: s.JobController.Lag, sim.ComponentCronJobController: s.CronJobController.Lag,
		},

		CronJobReconciler: r.cronJob,
		ResyncPeriod:      scenario.ResyncPeriod,
	})
	if err != nil {
		return nil, err
	}
	p.cluster = c
	p.recorder = scenario.NewRecorder(c.Start())
	c.Watch(p.count)
	if observe == nil {
		observe = p.record
	}
	c.Watch(observe)
	if s.CronJob == nil {
		p.createJob(s.Job)
	} else if err := p.perform(scenario.Action{Verb: scenario.CreateCronJob}); err != nil {
		return nil, err
	}
	for _, a := range s.Actions {
		c.At(a.At, func(*sim.Cluster) error { return p.perform(a) })
	}
	if err := p.run(s.Until); err != nil {
		return nil, err
	}
	for _, namespace := range []string{scenario.Namespace, scenario.OtherNamespace} {
		for _, e := range c.Events(namespace) {
			if !slices.Contains(ofNodes, sim.Component(e.Source.Component)) && p.lens.event(&e) {
				p.recorder.Event(&e)
			}
		}
	}
	return &p.recorder.Trace, nil
}

// ofNodes lists the components whose events are not recorded. Their events cannot be compared, because the Kubernetes
// side of the conformance test does not run these components.
var ofNodes = []sim.Component{sim.ComponentScheduler, sim.ComponentNodeController, sim.ComponentTaintEviction}

// nodes returns the scenario's nodes.
func nodes(s *scenario.Scenario) []sim.Node {
	var all []sim.Node
	for i, room := range s.Rooms() {
		all = append(all, sim.Node{Name: scenario.NodeName(i), Pods: room})
	}
	return all
}

// runner holds the state of one run of a scenario in jobsim.
type runner struct {
	lens     Lens
	scenario *scenario.Scenario
	cluster  *sim.Cluster
	recorder *scenario.Recorder
	names    map[scenario.Identity]string // pod names
	// identities maps a pod's "namespace/name" to its ID across runs. If a name is reused, the newest pod wins.
	identities map[string]scenario.Identity
	created    []string // Job names, in creation order
	work       *work    // nil unless the trace records the order of the controllers' syncs
}

// latency returns the pod's scheduling and start delays.
func (p *runner) latency(o *pod.Pod) sim.Latency {
	l := p.scenario.LatencyOf(p.recorder.Identities.Of(o))
	return sim.Latency{Schedule: l.Schedule, Start: l.Start}
}

// workload returns a Workload that makes each container run and exit as the scenario specifies.
func (p *runner) workload() workload.Workload {
	return workload.Func(func(a workload.Attempt) workload.Outcome {
		behavior := p.scenario.Behavior(p.identities[a.Namespace+"/"+a.Pod], p.scenario.Container(a.Container))
		run := behavior.Run(a.Run)
		pull, config := run.Try(a.Try)
		return workload.Outcome{
			PullError: pull, ConfigError: config,
			After: run.After, ExitCode: run.ExitCode, Hang: run.Hang,
			Term: &workload.Termination{After: behavior.Stop, ExitCode: behavior.Stopped()},
		}
	})
}

// call identifies a kind of API call by its caller, its verb and the kind of object.
type call struct {
	component sim.Component
	verb      sim.Verb
	kind      string
}

// calls maps each jobsim API call that a test scenario can make fail to the scenario's name for that call.
var calls = map[call]scenario.Call{
	{sim.ComponentJobController, sim.VerbCreate, pod.Kind}:               scenario.CreatePod,
	{sim.ComponentJobController, sim.VerbPatch, pod.Kind}:                scenario.PatchPod,
	{sim.ComponentJobController, sim.VerbDelete, pod.Kind}:               scenario.RemovePod,
	{sim.ComponentJobController, sim.VerbUpdateStatus, job.Kind}:         scenario.UpdateStatus,
	{sim.ComponentCronJobController, sim.VerbCreate, job.Kind}:           scenario.CreateJob,
	{sim.ComponentCronJobController, sim.VerbDelete, job.Kind}:           scenario.RemoveJob,
	{sim.ComponentCronJobController, sim.VerbUpdateStatus, cronjob.Kind}: scenario.UpdateCronJobStatus,
	{sim.ComponentCronJobController, sim.VerbGet, job.Kind}:              scenario.ReadJob,
	{sim.ComponentCronJobController, sim.VerbGet, cronjob.Kind}:          scenario.ReadCronJob,
	{sim.ComponentTTLAfterFinished, sim.VerbGet, job.Kind}:               scenario.ReadExpired,
	{sim.ComponentTTLAfterFinished, sim.VerbDelete, job.Kind}:            scenario.RemoveExpired,
}

// crashes converts the scenario's controller crashes to sim faults.
func crashes(processes ...scenario.Process) (faults []sim.Fault) {
	for _, p := range processes {
		for c, which := range calls {
			if p.Crash == nil || p.Crash.Call != which {
				continue
			}
			f := sim.Fault{
				Component: c.component, Verb: c.verb, Kind: c.kind,
				First: p.Crash.Number, Last: p.Crash.Number, Down: p.Crash.Down, Failure: sim.Crash,
			}
			if p.Crash.After {
				f.Failure = sim.LateCrash
			}
			faults = append(faults, f)
		}
	}
	return faults
}

// intercept returns a sim.Config.Intercept hook that makes API calls fail as the scenario specifies. The hook also
// records the Job status updates that the API server rejects.
func (p *runner) intercept() func(sim.Call, func() error) error {
	faults := p.scenario.NewFaults()
	return func(c sim.Call, do func() error) error {
		which, injected := calls[call{component: c.Component, verb: c.Verb, kind: c.Kind}]
		if !injected {
			return nil // package kube injects no faults into this call either
		}
		p.synced(c)
		p.released(c)
		f := faults.Next(p.cluster.Elapsed(), which)
		p.called(which, c, f != nil)
		if f == nil || f.After {
			err := do()
			if which == scenario.UpdateStatus {
				p.statusRefused(err)
			}
			if f == nil || err != nil {
				return err
			}
		}
		return &sim.APIError{Reason: f.Reason, Message: f.Message()}
	}
}

// synced records in the trace which Job the Job controller was syncing when it made the API call c. A call about a pod
// is attributed to the first Job whose name is a prefix of the pod's name.
func (p *runner) synced(c sim.Call) {
	if c.Component != sim.ComponentJobController {
		return
	}
	for _, name := range p.created {
		if c.Name != name && !strings.HasPrefix(c.Name, name+"-") {
			continue
		}
		p.recorder.Trace.Synced = append(p.recorder.Trace.Synced, scenario.Synced{At: p.cluster.Elapsed(), Job: c.Namespace + "/" + name})
		return
	}
}

// called records the API call c if c patches or deletes a pod, so that the test can make Kubernetes issue its calls in
// the same order. The parameter which is the kind of call, and failed reports whether the test made the call fail.
func (p *runner) called(which scenario.Call, c sim.Call, failed bool) {
	if which == scenario.PatchPod || which == scenario.RemovePod {
		claims := failed && which == scenario.PatchPod && p.isToBeClaimed(c.Namespace, c.Name)
		t := &p.recorder.Trace
		t.PodCalls = append(t.PodCalls, scenario.PodCall{
			At: p.cluster.Elapsed(), Call: which, Pod: p.identities[c.Namespace+"/"+c.Name],
			Failed: failed, Claims: claims,
		})
	}
}

// isToBeClaimed reports whether the Job controller may want to adopt or disown the named pod: the pod exists, and
// either has no controller or no longer matches its Job's selector.
func (p *runner) isToBeClaimed(namespace, name string) bool {
	o := p.cluster.Pod(namespace, name)
	if o == nil {
		return false
	}
	if o.ControllerOf() == nil {
		return true
	}
	j := p.cluster.Job(namespace, o.ControllerOf().Name)
	return j != nil && !j.Spec.Selector.Matches(o.Labels)
}

// count records the name of each new Job, and the name and scenario.Identity of each new pod.
func (p *runner) count(e sim.WatchEvent) {
	if j, ok := e.Object.(*job.Job); ok && e.Type == sim.Added {
		p.created = append(p.created, j.Name)
	}
	if o, ok := e.Object.(*pod.Pod); ok && e.Type == sim.Added {
		id := p.recorder.Identities.Of(o)
		p.names[id] = o.Name
		p.identities[o.Namespace+"/"+o.Name] = id
	}
}

// record adds a revision of a Job, a CronJob or a pod to the trace.
func (p *runner) record(e sim.WatchEvent) {
	switch o := e.Object.(type) {
	case *job.Job:
		o = p.lens.job(o)
		if e.Type == sim.Deleted {
			p.recorder.JobRemoved(e.At, o)
		} else {
			p.recorder.Job(e.At, o)
		}
	case *cronjob.CronJob:
		if e.Type == sim.Deleted {
			p.recorder.CronJobRemoved(e.At, o)
		} else {
			p.recorder.CronJob(e.At, o)
		}
	case *pod.Pod:
		o = p.lens.pod(o)
		if e.Type == sim.Deleted {
			p.recorder.PodRemoved(e.At, o)
		} else {
			p.recorder.Pod(e.At, o)
		}
	}
}

var propagations = map[scenario.Verb]jobsim.DeletionPropagation{
	scenario.DeleteBackground: jobsim.PropagateBackground,
	scenario.DeleteForeground: jobsim.PropagateForeground,
	scenario.DeleteOrphan:     jobsim.PropagateOrphan,
}

// perform performs a scenario action. If the API server rejects the action, perform records the error.
func (p *runner) perform(a scenario.Action) error {
	defer p.work.acted()
	if a.Verb == scenario.Create {
		p.createJob(p.scenario.Manifest(int(a.N)))
		return nil
	}
	err := p.act(a)
	if err == nil || errors.Is(err, errUnknownVerb) {
		return err
	}
	p.refused(err, func(why []string) { p.recorder.ActionRefused(p.cluster.Elapsed(), a, why) })
	return nil
}

// createJob creates a Job as a user would. If the API server rejects the Job, createJob records the error.
func (p *runner) createJob(j *job.Job) {
	if err := p.cluster.Create(j); err != nil {
		p.refused(err, func(why []string) { p.recorder.JobRefused(p.cluster.Elapsed(), why) })
	}
}

// statusRefused records err if it is a validation error from a Job status update.
func (p *runner) statusRefused(err error) {
	if _, ok := errors.AsType[*jobsim.InvalidError](err); ok {
		p.refused(err, func(why []string) { p.recorder.StatusRefused(p.cluster.Elapsed(), why) })
	}
}

// refused calls record with the messages in err, an API server error. p.lens may first alter or drop the messages.
func (p *runner) refused(err error, record func(why []string)) {
	if why := p.lens.refusal(refusal(err)); why != nil {
		record(why)
	}
}

// refusal formats err as lines: a validation error as its object and field errors, any other error as its message.
func refusal(err error) []string {
	var invalid *jobsim.InvalidError
	if !errors.As(err, &invalid) {
		return []string{err.Error()}
	}
	list := []string{invalid.Kind + " " + invalid.Name}
	for _, e := range invalid.Errs {
		list = append(list, string(e.Type)+" "+e.Error())
	}
	return list
}

var errUnknownVerb = errors.New("unknown verb")

// act performs an action and returns the API server's error, if any.
func (p *runner) act(a scenario.Action) error {
	if done, err := p.actOnCronJob(a); done {
		return err
	}
	manifest := p.scenario.Manifest(a.Job)
	if patch := a.JobPatch(); patch != "" {
		edit := func(j *job.Job) { must(scenario.MergePatch(j, patch)) }
		return p.cluster.UpdateJob(manifest.Namespace, manifest.Name, edit)
	}
	if policy := propagations[a.Verb]; policy != "" {
		return p.cluster.DeleteJob(manifest.Namespace, manifest.Name, policy)
	}
	switch a.Verb {
	case scenario.Restart:
		return p.cluster.RestartJobController()
	case scenario.CreateStray:
		return p.cluster.Create(p.scenario.Stray(a))
	case scenario.LoseNode:
		return p.cluster.LoseNode(scenario.NodeName(a.Node))
	case scenario.RecoverNode:
		return p.cluster.RecoverNode(scenario.NodeName(a.Node))
	case scenario.RebootNode:
		return p.cluster.RebootNode(scenario.NodeName(a.Node))
	case scenario.SetRoom:
		return p.cluster.SetNodePods(scenario.NodeName(a.Node), int(a.N))
	case scenario.SetQuota:
		return p.cluster.SetPodQuota(manifest.Namespace, scenario.QuotaName, int(a.N))
	case scenario.LiftQuota:
		return p.cluster.SetPodQuota(manifest.Namespace, scenario.QuotaName, -1)
	}
	return p.actOnPod(a, manifest)
}

// actOnPod performs an action on one of the Job's pods. It does nothing if that pod was never created.
func (p *runner) actOnPod(a scenario.Action, manifest *job.Job) error {
	namespace := manifest.Namespace
	name := p.names[p.scenario.Pod(a)]
	if name == "" {
		return nil
	}
	switch a.Verb {
	case scenario.EditPod, scenario.ReleasePod, scenario.ReturnPod:
		patch := a.PodPatch(p.selector(manifest))
		edit := func(o jobsim.Object) { must(scenario.MergePatch(o.(*pod.Pod), patch)) }
		return p.cluster.Update(pod.Kind, namespace, name, edit)
	case scenario.DeletePod:
		return p.cluster.DeletePod(namespace, name, nil)
	case scenario.DeletePodNow:
		return p.cluster.DeletePod(namespace, name, new(int64))
	case scenario.EvictByAPI:
		return p.cluster.EvictByAPI(namespace, name)
	case scenario.SetCondition:
		t, status := a.Condition()
		condition := pod.Condition{Type: pod.ConditionType(t), Status: jobsim.ConditionStatus(status)}
		return p.cluster.SetPodCondition(namespace, name, condition)
	case scenario.Evict: // ignore the error: it comes from the node, not from the API server
		_ = p.cluster.EvictPod(namespace, name, "memory")
		return nil
	}
	return fmt.Errorf("%w %q", errUnknownVerb, a.Verb)
}

// selector returns the pod labels that the given Job selects, or nil if that Job is not in the cluster.
func (p *runner) selector(manifest *job.Job) map[string]string {
	j := p.cluster.Job(manifest.Namespace, manifest.Name)
	if j == nil {
		return nil
	}
	return scenario.SelectedLabels(j.Spec.Selector.MatchLabels)
}

// Controller returns jobsim's Job controller, configured with a scenario's limits and delays.
func Controller(l scenario.Limits) job.Controller {
	c := job.Controller{MaxPodCreateDeletePerSync: l.MaxPodCreateDeletePerSync, MaxUncountedPods: l.MaxUncountedPods}
	if l.DefaultPodFailureBackOff != 0 {
		c.PodFailureBackOff = &backoff.Exponential{Initial: l.DefaultPodFailureBackOff, Max: l.MaxPodFailureBackOff}
	}
	if l.SyncJobBatchPeriod != 0 {
		c.SyncJobBatchPeriod = &l.SyncJobBatchPeriod
	}
	return c
}

// must panics if err is not nil. It is for calls that cannot fail, such as applying a generated patch.
func must(err error) {
	if err != nil {
		panic(err)
	}
}
