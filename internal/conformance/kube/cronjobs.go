package kube

import (
	"cmp"
	"context"
	"slices"
	"testing/synctest"

	"github.com/go-logr/logr"
	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/klog/v2"
	"k8s.io/kubernetes/pkg/apis/batch"
	cronjobcontroller "k8s.io/kubernetes/pkg/controller/cronjob"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/conformance/registry"
	"github.com/jobsim/jobsim/internal/conformance/scenario"
	"github.com/jobsim/jobsim/internal/conformance/wire"
	"github.com/jobsim/jobsim/job"
)

func cronJobOf(c *batchv1.CronJob) *cronjob.CronJob {
	return wire.Over[batchv1.CronJob, cronjob.CronJob](c)
}

// startCronJobController runs Kubernetes' CronJob controller until stop is called.
func (c *cluster) startCronJobController(client *fake.Clientset) (stop func()) {
	ctx, cancel := context.WithCancel(klog.NewContext(context.Background(), logr.Discard()))
	factory := informers.NewSharedInformerFactory(client, scenario.ResyncPeriod)
	controller, err := cronjobcontroller.NewControllerV2(ctx, ownedJobInformer{factory.Batch().V1().Jobs(), c.server.oldestFirst},
		factory.Batch().V1().CronJobs(), client)
	must(err)
	c.turns.cronJobs = gated(controller, "queue", workqueue.DefaultTypedControllerRateLimiter[string](), c.agenda)
	c.turns.cronJobs.delays.isBefore = c.turns.isBefore(scenario.SyncCronJob)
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

func (s *Server) createCronJob(namespace string, c *batchv1.CronJob) (object, error) {
	return s.answer(s.cronJobs)(s.registries.cronJobs.Create(registry.CronJobs.Request(namespace, ""), given(c),
		rest.ValidateAllObjectFunc, &metav1.CreateOptions{}))
}

// updateCronJob replaces the CronJob's status if subresource is "status", and everything else otherwise.
func (s *Server) updateCronJob(c *batchv1.CronJob, subresource string) (object, error) {
	if subresource == "status" {
		return s.updated(s.cronJobs)(s.registries.cronJobStatus.Update(registry.CronJobs.Request(c.Namespace, "status"), c.Name,
			rest.DefaultUpdatedObjectInfo(given(c)), rest.ValidateAllObjectFunc, rest.ValidateAllObjectUpdateFunc, false, &metav1.UpdateOptions{}))
	}
	return s.updated(s.cronJobs)(s.registries.cronJobs.Update(registry.CronJobs.Request(c.Namespace, ""), c.Name, rest.DefaultUpdatedObjectInfo(given(c)),
		rest.ValidateAllObjectFunc, rest.ValidateAllObjectUpdateFunc, false, &metav1.UpdateOptions{}))
}

func (s *Server) deleteCronJob(k key, options *metav1.DeleteOptions) error {
	_, _, err := s.registries.cronJobs.Delete(registry.CronJobs.Request(k.Namespace, ""), k.Name, rest.ValidateAllObjectFunc, options.DeepCopy())
	return err
}

// releaseCronJob removes a finalizer from a CronJob, as the garbage collector does.
func (s *Server) releaseCronJob(k key, finalizer string) error {
	release := func(_ context.Context, _, stored runtime.Object) (runtime.Object, error) {
		c := stored.DeepCopyObject().(*batch.CronJob)
		c.Finalizers = slices.DeleteFunc(c.Finalizers, func(f string) bool { return f == finalizer })
		return c, nil
	}
	_, _, err := s.registries.cronJobs.Update(registry.CronJobs.Request(k.Namespace, ""), k.Name, rest.DefaultUpdatedObjectInfo(nil, release),
		rest.ValidateAllObjectFunc, rest.ValidateAllObjectUpdateFunc, false, &metav1.UpdateOptions{})
	return err
}

// cronPropagations maps each verb that deletes the CronJob to its propagation policy.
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
	ctx, name := context.Background(), c.scenario.CronJob.Name
	cronJobs, jobs := c.server.Client.BatchV1().CronJobs(scenario.Namespace), c.server.Client.BatchV1().Jobs(scenario.Namespace)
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
		g.agenda.after(0, func() { g.deleteJobs(c, metav1.DeletePropagationBackground) })
	case slices.Contains(c.Finalizers, metav1.FinalizerOrphanDependents):
		g.agenda.after(0, func() { g.orphanJobs(c) })
	case slices.Contains(c.Finalizers, metav1.FinalizerDeleteDependents):
		g.agenda.after(0, func() { g.foregroundJobs(c) })
	}
}

// jobsOf returns the Jobs that have an owner reference to c.
func (g *garbageCollector) jobsOf(c *batchv1.CronJob) []*batchv1.Job {
	var found []*batchv1.Job
	for o := range g.server.jobs.all() {
		j := o.(*batchv1.Job)
		if slices.ContainsFunc(j.OwnerReferences, func(r metav1.OwnerReference) bool { return r.UID == c.UID }) {
			found = append(found, j)
		}
	}
	return found
}

// blockingJobs returns the Jobs that block the foreground deletion of c.
func (g *garbageCollector) blockingJobs(c *batchv1.CronJob) []*batchv1.Job {
	return slices.DeleteFunc(g.jobsOf(c), func(j *batchv1.Job) bool {
		return !slices.ContainsFunc(j.OwnerReferences, func(r metav1.OwnerReference) bool {
			return r.UID == c.UID && r.BlockOwnerDeletion != nil && *r.BlockOwnerDeletion
		})
	})
}

// deleteJobs deletes the Jobs of c that are not already being deleted.
func (g *garbageCollector) deleteJobs(c *batchv1.CronJob, policy metav1.DeletionPropagation) {
	g.server.mu.Lock()
	defer g.server.mu.Unlock()
	for _, j := range g.jobsOf(c) {
		if j.DeletionTimestamp == nil {
			must(g.server.deleteJob(keyOf(j), &metav1.DeleteOptions{PropagationPolicy: &policy, Preconditions: &metav1.Preconditions{UID: &j.UID}}))
		}
	}
}

// foregroundJobs deletes the Jobs of a CronJob that is under foreground deletion. A Job that has pods is
// itself deleted in the foreground (upstream: attemptToDeleteItem).
func (g *garbageCollector) foregroundJobs(c *batchv1.CronJob) {
	g.server.mu.Lock()
	for _, j := range g.jobsOf(c) {
		policy := metav1.DeletePropagationBackground
		if len(g.dependents(j.UID)) > 0 {
			policy = metav1.DeletePropagationForeground
		}
		if j.DeletionTimestamp == nil {
			must(g.server.deleteJob(keyOf(j), &metav1.DeleteOptions{PropagationPolicy: &policy}))
		}
	}
	left := len(g.blockingJobs(c))
	g.server.mu.Unlock()
	if left == 0 {
		g.releaseCronJob(c, metav1.FinalizerDeleteDependents)
		return
	}
	g.waiting = c
}

// orphanJobs removes the owner reference to c from its Jobs, and then removes c's orphan finalizer.
func (g *garbageCollector) orphanJobs(c *batchv1.CronJob) {
	g.server.mu.Lock()
	for _, j := range g.jobsOf(c) {
		orphan := j.DeepCopy()
		orphan.OwnerReferences = slices.DeleteFunc(orphan.OwnerReferences, func(r metav1.OwnerReference) bool { return r.UID == c.UID })
		_, err := g.server.updateJob(orphan)
		must(err)
	}
	g.server.mu.Unlock()
	g.releaseCronJob(c, metav1.FinalizerOrphanDependents)
}

func (g *garbageCollector) releaseCronJob(c *batchv1.CronJob, finalizer string) {
	g.server.mu.Lock()
	defer g.server.mu.Unlock()
	stored, err := g.server.cronJobs.get(keyOf(c))
	if err != nil || stored.GetUID() != c.UID || !slices.Contains(stored.GetFinalizers(), finalizer) {
		return
	}
	must(g.server.releaseCronJob(keyOf(c), finalizer))
}

// jobGone is called when a Job is removed. It resumes a CronJob's foreground deletion if no blocking Job is
// left, or if a blocking Job still has to be deleted.
func (g *garbageCollector) jobGone() {
	if c := g.waiting; c != nil {
		if jobs := g.blockingJobs(c); len(jobs) > 0 && !slices.ContainsFunc(jobs, func(j *batchv1.Job) bool { return j.DeletionTimestamp == nil }) {
			return
		}
		g.waiting = nil
		g.agenda.after(0, func() { g.foregroundJobs(c) })
	}
}
