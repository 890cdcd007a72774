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

// work finds out what the controllers of Jobs and CronJobs do in which order. A run does
// one thing a step: a step in which a controller makes a plan is a sync.
type work struct {
	steps, noted int // how many steps there were, and the last one that is noted
	actions      int // how many were done
}

// acted notes an action.
func (w *work) acted() {
	if w != nil {
		w.actions++
	}
}

// watchedJobs is a Job controller whose syncs are noted.
type watchedJobs struct {
	job.Reconciler
	player *player
}

// Plan implements job.Reconciler.
func (w watchedJobs) Plan(o job.Observation) job.Plan {
	sync := scenario.Work{Sort: scenario.SyncJob, Key: o.Job.Namespace + "/" + o.Job.Name}
	for _, p := range o.Pods {
		id, _, _ := w.player.recorder.Identities.Known(p.UID)
		sync.Listed = append(sync.Listed, id)
	}
	w.player.note(sync)
	return w.Reconciler.Plan(o)
}

// watchedCronJobs is a CronJob controller whose syncs are noted.
type watchedCronJobs struct {
	cronjob.Reconciler
	player *player
}

// Plan implements cronjob.Reconciler.
func (w watchedCronJobs) Plan(o cronjob.Observation) cronjob.Plan {
	w.player.note(scenario.Work{Sort: scenario.SyncCronJob, Key: o.CronJob.Namespace + "/" + o.CronJob.Name})
	return w.Reconciler.Plan(o)
}

// watch makes the reconcilers note their syncs.
func (p *player) watch(r reconcilers) reconcilers {
	p.work = &work{}
	if r.job == nil {
		r.job = Controller(p.scenario.Limits)
	}
	if r.cronJob == nil {
		r.cronJob = cronjob.Controller{}
	}
	return reconcilers{job: watchedJobs{r.job, p}, cronJob: watchedCronJobs{r.cronJob, p}}
}

// released notes that the Job controller releases a pod outside of a sync: one that was
// queued by its name, or those that it finds with the selector of a Job that is gone.
func (p *player) released(c sim.Call) {
	if p.work == nil || c.Component != sim.ComponentJobController || c.Kind != pod.Kind || c.Verb != sim.VerbPatch {
		return
	}
	w := scenario.Work{Sort: scenario.ReleaseOrphan, Pod: p.identities[c.Namespace+"/"+c.Name]}
	if p.work.noted != p.work.steps {
		p.note(w)
		return
	}
	if noted := &p.recorder.Trace.Work[len(p.recorder.Trace.Work)-1]; noted.Sort == w.Sort && noted.Pod != w.Pod {
		noted.Several = true
	}
}

// note notes what a controller does in this step, once.
func (p *player) note(w scenario.Work) {
	if p.work == nil || p.work.noted == p.work.steps {
		return
	}
	p.work.noted = p.work.steps
	w.At, w.Actions = p.cluster.Elapsed(), p.work.actions
	for _, e := range slices.Backward(p.recorder.Trace.Entries) {
		if e.At < w.At {
			break
		}
		w.Seen = append(w.Seen, e)
	}
	p.recorder.Trace.Work = append(p.recorder.Trace.Work, w)
}

// run lets time pass, step by step if the controllers are watched.
func (p *player) run(d time.Duration) error {
	if p.work == nil {
		return p.cluster.RunFor(d - p.cluster.Elapsed())
	}
	p.cluster.At(d, func(*sim.Cluster) error { return nil }) // with something due at the end, each resync is a step too
	for at, ok := p.cluster.Next(); ok && at <= d; at, ok = p.cluster.Next() {
		p.work.steps++
		if err := p.cluster.Step(); err != nil {
			return err
		}
	}
	return nil
}
