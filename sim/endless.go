package sim

import (
	"slices"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/internal/loop"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// This file implements Config.DetectEndlessRetries. In case of doubt a Job is not endless.

// onlyEndlessJobs reports whether some Jobs retry forever and nothing else can change. Its
// amortized cost is constant per step, because it checks less often in a larger cluster.
func (c *Cluster) onlyEndlessJobs() bool {
	if !c.cfg.DetectEndlessRetries || c.planned > 0 || c.loop.Steps() < c.nextProof || c.loop.NextDue() != nil {
		return false
	}
	c.nextProof = c.loop.Steps() + int64(c.store.Jobs.Len()+c.totals.ActivePods())
	endless := c.endlessJobs()
	if len(endless) == 0 {
		return false
	}
	// Another pod or Job may be waiting for the capacity or quota that an endless Job's pods use.
	// It has had its turn only when those pods have ended.
	alone := true
	for r := range c.store.Jobs.All("") {
		alone = alone && (r.Get().Status.Finished() || slices.Contains(endless, r))
	}
	for r := range c.store.Pods.All("") {
		alone = alone && (r.Outline().IsTerminal() || slices.Contains(endless, r.Owner()))
	}
	if len(c.classes) > 0 && (!alone || len(endless) > 1) {
		return false // the scheduler may preempt a pod
	}
	for e := range c.loop.Pending {
		retries := func(j *store.Job) bool {
			return c.jobController.Advances(j, e) || alone && (c.scheduler.Advances(j, e) || c.kubelets.Advances(j, e))
		}
		if e.Prospect() == loop.Unknown && !slices.ContainsFunc(endless, retries) {
			return false
		}
	}
	return true
}

func (c *Cluster) endlessJobs() (list []*store.Job) {
	for r := range c.store.Jobs.All("") {
		if c.retriesForever(r) {
			list = append(list, r)
		}
	}
	return list
}

// retriesForever reports whether the Job has begun to retry, and only an outside change can end it.
func (c *Cluster) retriesForever(r *store.Job) bool {
	j := r.Get()
	rules, builtIn := c.cfg.Reconciler.(job.Controller)
	unlimited := rules.IgnoreBackoffLimit && j.Spec.BackoffLimitPerIndex == nil
	predictable := builtIn && c.cfg.PodLatency == nil && c.external == nil && !c.store.Lagging()
	if !c.cfg.DetectEndlessRetries || !predictable || j.Spec.PodFailurePolicy == nil && !unlimited || c.mayEnd(j) {
		return false
	}
	return c.totals.HasRetried(r) && c.kubelets.FailsForever(r, unlimited)
}

// mayEnd reports whether the Job has ended, or may end even if no further pod counts.
func (c *Cluster) mayEnd(j *job.Job) bool {
	if owner := j.ControllerOf(); owner != nil {
		r := c.store.CronJobs.Find(j.Namespace, owner.Name)
		if r != nil && r.Get().Spec.ConcurrencyPolicy == cronjob.ReplaceConcurrent && !field.ValueOr(r.Get().Spec.Suspend, false) {
			return true
		}
	}
	s := &j.Status
	uncounted := field.ValueOr(s.UncountedTerminatedPods, job.UncountedTerminatedPods{})
	return s.Finished() || s.IsTrue(job.FailureTarget) || s.IsTrue(job.SuccessCriteriaMet) || len(uncounted.Succeeded)+len(uncounted.Failed) > 0 ||
		j.DeletionTimestamp != nil || j.Spec.ActiveDeadlineSeconds != nil || j.Spec.Completions == nil && s.Succeeded > 0
}
