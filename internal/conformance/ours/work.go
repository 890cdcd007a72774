package ours

import (
	"slices"
	"time"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/conformance/scenario"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
)

// work holds the counters used to record the order of the Job and CronJob controllers' syncs. It treats all calls of a
// controller's Plan method during one sim.Cluster.Step as one sync, because a step does only one thing.
type work struct {
	steps, noted int // number of steps so far, and the last step recorded in the trace
	actions      int // number of scenario actions performed so far
}

// acted increments the number of scenario actions performed. It does nothing if w is nil.
func (w *work) acted() {
	if w != nil {
		w.actions++
	}
}

// watchedJobs wraps a Job controller and records its syncs in the trace.
type watchedJobs struct {
	job.Reconciler
	runner *runner
}

// Plan implements job.Reconciler.
func (w watchedJobs) Plan(o job.Observation) job.Plan {
	sync := scenario.Work{Sort: scenario.SyncJob, Key: o.Job.Namespace + "/" + o.Job.Name}
	for _, p := range o.Pods {
		id, _, _ := w.runner.recorder.Identities.Known(p.UID)
		sync.Listed = append(sync.Listed, id)
	}
	w.runner.note(sync)
	return w.Reconciler.Plan(o)
}

// watchedCronJobs wraps a CronJob controller and records its syncs in the trace.
type watchedCronJobs struct {
	cronjob.Reconciler
	runner *runner
}

// Plan implements cronjob.Reconciler.
func (w watchedCronJobs) Plan(o cronjob.Observation) cronjob.Plan {
	w.runner.note(scenario.Work{Sort: scenario.SyncCronJob, Key: o.CronJob.Namespace + "/" + o.CronJob.Name})
	return w.Reconciler.Plan(o)
}

// watch wraps the Job and CronJob controllers in r so that their syncs are recorded in the trace.
func (p *runner) watch(r reconcilers) reconcilers {
	p.work = &work{}
	if r.job == nil {
		r.job = Controller(p.scenario.Limits)
	}
	if r.cronJob == nil {
		r.cronJob = cronjob.Controller{}
	}
	return reconcilers{job: watchedJobs{Reconciler: r.job, runner: p}, cronJob: watchedCronJobs{Reconciler: r.cronJob, runner: p}}
}

// released records the API call c in the trace if c removes the finalizer of an orphaned pod. The Job controller makes
// these calls outside a Job sync, either for one queued pod or for all pods that match a deleted Job's selector.
func (p *runner) released(c sim.Call) {
	patchesPod := c.Component == sim.ComponentJobController && c.Kind == pod.Kind && c.Verb == sim.VerbPatch
	if p.work == nil || !patchesPod {
		return
	}
	w := scenario.Work{Sort: scenario.ReleaseOrphan, Pod: p.identities[c.Namespace+"/"+c.Name]}
	if p.work.noted != p.work.steps {
		p.note(w)
		return
	}
	// This step already has an item. If that is the release of another pod, the step covers a selector.
	noted := &p.recorder.Trace.Work[len(p.recorder.Trace.Work)-1]
	if noted.Sort == w.Sort && noted.Pod != w.Pod {
		noted.Several = true
	}
}

// note appends w, a controller sync or the cleanup of an orphaned pod, to the trace. It sets w.Seen to the object
// changes already recorded at the current simulated time. At most one item is appended per sim.Cluster.Step, and none
// if sync recording is off.
func (p *runner) note(w scenario.Work) {
	if p.work == nil || p.work.noted == p.work.steps {
		return
	}
	p.work.noted = p.work.steps
	w.At = p.cluster.Elapsed()
	w.Actions = p.work.actions
	for _, e := range slices.Backward(p.recorder.Trace.Entries) {
		if e.At < w.At {
			break
		}
		w.Seen = append(w.Seen, e)
	}
	p.recorder.Trace.Work = append(p.recorder.Trace.Work, w)
}

// run advances the simulation to elapsed time d. If controller syncs are being recorded, it also counts the steps.
func (p *runner) run(d time.Duration) error {
	if p.work == nil {
		return p.cluster.RunFor(d - p.cluster.Elapsed())
	}
	p.cluster.At(d, func(*sim.Cluster) error { return nil }) // a pending task at d makes each resync a step of its own
	for at, ok := p.cluster.Next(); ok && at <= d; at, ok = p.cluster.Next() {
		p.work.steps++
		if err := p.cluster.Step(); err != nil {
			return err
		}
	}
	return nil
}
