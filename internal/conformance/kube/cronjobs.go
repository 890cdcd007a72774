package kube

import (
	"cmp"
	"context"
	"slices"
	"testing/synctest"

	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/util/workqueue"
	cronjobcontroller "k8s.io/kubernetes/pkg/controller/cronjob"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/conformance/scenario"
	"github.com/jobsim/jobsim/internal/conformance/wire"
	"github.com/jobsim/jobsim/job"
)

func cronJobOf(c *batchv1.CronJob) *cronjob.CronJob {
	return wire.Over[batchv1.CronJob, cronjob.CronJob](c)
}

// startCronJobController runs Kubernetes' CronJob controller until stop is called.
func (c *cluster) startCronJobController(client *fake.Clientset) (stop func()) {
	ctx, cancel := silentContext()
	factory := informers.NewSharedInformerFactory(client, scenario.ResyncPeriod)
	controller, err := cronjobcontroller.NewControllerV2(ctx, ownedJobInformer{JobInformer: factory.Batch().V1().Jobs(), order: c.server.oldestFirst},
		factory.Batch().V1().CronJobs(), client)
	must(err)
	c.dispatcher.cronJobs = replaceQueue(controller, "queue", workqueue.DefaultTypedControllerRateLimiter[string](), c.taskQueue)
	c.dispatcher.cronJobs.delays.isBefore = c.dispatcher.isBefore(scenario.SyncCronJob)
	factory.Start(ctx.Done())
	synctest.Wait() // fill the caches first, so that the controller starts without delay
	return running(ctx, cancel, controller.Run, factory)
}

// oldestFirst sorts jobs by creation order. Jobs that no longer exist come first.
func (s *Server) oldestFirst(jobs []*batchv1.Job) {
	s.mu.Lock()
	defer s.mu.Unlock()
	place := func(j *batchv1.Job) int { return slices.Index(s.jobs.keys, keyOf(j)) }
	slices.SortFunc(jobs, func(a, b *batchv1.Job) int {
		return cmp.Or(cmp.Compare(place(a), place(b)), a.CreationTimestamp.Compare(b.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name))
	})
}

// cronPropagations maps each kind of user action that deletes a CronJob to its propagation policy.
var cronPropagations = map[scenario.Verb]metav1.DeletionPropagation{
	scenario.DeleteCronBackground: metav1.DeletePropagationBackground,
	scenario.DeleteCronForeground: metav1.DeletePropagationForeground,
	scenario.DeleteCronOrphan:     metav1.DeletePropagationOrphan,
}

// actOnCronJob performs the action if it concerns the CronJob, and reports whether it did.
func (c *cluster) actOnCronJob(a scenario.Action) (bool, error) {
	if c.scenario.CronJob == nil {
		return false, nil
	}
	ctx := context.Background()
	name := c.scenario.CronJob.Name
	cronJobs := c.server.Client.BatchV1().CronJobs(scenario.Namespace)
	jobs := c.server.Client.BatchV1().Jobs(scenario.Namespace)
	if policy := cronPropagations[a.Verb]; policy != "" {
		return true, cronJobs.Delete(ctx, name, metav1.DeleteOptions{PropagationPolicy: &policy})
	}
	switch a.Verb {
	case scenario.CreateCronJob:
		_, err := cronJobs.Create(ctx, wire.Over[cronjob.CronJob, batchv1.CronJob](c.scenario.CronJob), metav1.CreateOptions{})
		return true, err
	case scenario.EditCronJob:
		stored, err := cronJobs.Get(ctx, name, metav1.GetOptions{})
		if err != nil {
			return true, err
		}
		must(scenario.MergePatch(stored, a.Patch))
		_, err = cronJobs.Update(ctx, stored, metav1.UpdateOptions{})
		return true, err
	case scenario.StopCronJobs:
		c.cronJobController.stop()
	case scenario.StartCronJobs:
		c.cronJobController.restart()
	case scenario.CreateFromCronJob:
		stored, err := cronJobs.Get(ctx, name, metav1.GetOptions{})
		if err != nil {
			return true, err
		}
		_, err = jobs.Create(ctx, wire.Over[job.Job, batchv1.Job](a.FromCronJob(cronJobOf(stored))), metav1.CreateOptions{})
		return true, err
	case scenario.DeleteLatestJob:
		if latest := c.latestJob(); latest != "" {
			background := metav1.DeletePropagationBackground
			return true, jobs.Delete(ctx, latest, metav1.DeleteOptions{PropagationPolicy: &background})
		}
	default:
		return false, nil
	}
	return true, nil
}

// latestJob returns the name of the newest existing Job, or "" if there is none.
func (c *cluster) latestJob() (latest string) {
	c.server.mu.Lock()
	defer c.server.mu.Unlock()
	for o := range c.server.jobs.all() {
		latest = o.GetName()
	}
	return latest
}

// observeCronJob schedules garbage collection for the Jobs of a CronJob that is deleted or being deleted.
func (g *garbageCollector) observeCronJob(deleted bool, c *batchv1.CronJob) {
	switch {
	case deleted:
		g.taskQueue.after(0, func() { g.deleteJobs(c) })
	case slices.Contains(c.Finalizers, metav1.FinalizerOrphanDependents):
		g.taskQueue.after(0, func() { g.orphanJobs(c) })
	case slices.Contains(c.Finalizers, metav1.FinalizerDeleteDependents):
		g.taskQueue.after(0, func() { g.foregroundJobs(c) })
	}
}

// blockingJobs returns the Jobs that block the foreground deletion of c.
func (g *garbageCollector) blockingJobs(c *batchv1.CronJob) []*batchv1.Job {
	blocks := func(r metav1.OwnerReference) bool {
		return r.UID == c.UID && r.BlockOwnerDeletion != nil && *r.BlockOwnerDeletion
	}
	owned := ownedBy[*batchv1.Job](g.server.jobs, c.UID)
	return slices.DeleteFunc(owned, func(j *batchv1.Job) bool { return !slices.ContainsFunc(j.OwnerReferences, blocks) })
}

// deleteJobs deletes the Jobs of c that are not already being deleted.
func (g *garbageCollector) deleteJobs(c *batchv1.CronJob) {
	policy := metav1.DeletePropagationBackground
	g.server.mu.Lock()
	defer g.server.mu.Unlock()
	for _, j := range ownedBy[*batchv1.Job](g.server.jobs, c.UID) {
		if j.DeletionTimestamp == nil {
			must(g.server.jobs.delete(keyOf(j), &metav1.DeleteOptions{PropagationPolicy: &policy, Preconditions: &metav1.Preconditions{UID: &j.UID}}))
		}
	}
}

// foregroundJobs deletes the Jobs of a CronJob that is under foreground deletion. A Job that has pods is
// itself deleted in the foreground (upstream: attemptToDeleteItem).
func (g *garbageCollector) foregroundJobs(c *batchv1.CronJob) {
	g.server.mu.Lock()
	for _, j := range ownedBy[*batchv1.Job](g.server.jobs, c.UID) {
		policy := metav1.DeletePropagationBackground
		if len(g.dependents(j.UID)) > 0 {
			policy = metav1.DeletePropagationForeground
		}
		if j.DeletionTimestamp == nil {
			must(g.server.jobs.delete(keyOf(j), &metav1.DeleteOptions{PropagationPolicy: &policy}))
		}
	}
	left := len(g.blockingJobs(c))
	g.server.mu.Unlock()
	if left == 0 {
		g.release(g.server.cronJobs, c, metav1.FinalizerDeleteDependents)
		return
	}
	g.waiting = c
}

// orphanJobs removes the owner reference to c from its Jobs, and then removes c's orphan finalizer.
func (g *garbageCollector) orphanJobs(c *batchv1.CronJob) {
	g.server.mu.Lock()
	for _, j := range ownedBy[*batchv1.Job](g.server.jobs, c.UID) {
		orphan := j.DeepCopy()
		orphan.OwnerReferences = slices.DeleteFunc(orphan.OwnerReferences, func(r metav1.OwnerReference) bool { return r.UID == c.UID })
		_, err := g.server.jobs.replace(orphan, "")
		must(err)
	}
	g.server.mu.Unlock()
	g.release(g.server.cronJobs, c, metav1.FinalizerOrphanDependents)
}

// jobGone is called after a Job is removed. It resumes the pending foreground deletion of a CronJob, if there is one.
// The deletion keeps waiting if some Jobs still block it and all of those Jobs are already being deleted.
func (g *garbageCollector) jobGone() {
	c := g.waiting
	if c == nil {
		return
	}
	blocking := g.blockingJobs(c)
	someUndeleted := slices.ContainsFunc(blocking, func(j *batchv1.Job) bool { return j.DeletionTimestamp == nil })
	if len(blocking) > 0 && !someUndeleted {
		return
	}
	g.waiting = nil
	g.taskQueue.after(0, func() { g.foregroundJobs(c) })
}
