package jobcontroller

import (
	"errors"
	"fmt"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/apiserver"
	"github.com/jobsim/jobsim/sim/internal/memsize"
	"github.com/jobsim/jobsim/sim/internal/store"
)

var removeFinalizer = apiserver.MetaPatch{RemoveFinalizer: job.TrackingFinalizer}

// execute deletes and creates the pods that a sync has planned.
func (c *Controller) execute(j *jobState, plan job.Plan) (results job.Results) {
	for i, d := range plan.Delete {
		if err := c.delete(j, d); err != nil {
			results.Delete = apiserver.SetError(results.Delete, len(plan.Delete), i, err)
		}
	}
	if len(plan.Create) > 0 {
		results.Create = job.SlowStart(plan.Create, func(creation job.Creation) error { return c.create(j, creation) })
	}
	return results
}

// claim tries to orphan and adopt all pods that the plan names (upstream: ClaimPods). It returns
// the pods that could not be adopted because they are gone. An error cancels the rest of the plan.
func (c *Controller) claim(j *jobState, plan job.Plan) (gone []jobsim.UID, err error) {
	var errs apiserver.Errors
	for _, p := range plan.Orphan {
		if r := c.findPod(p); r != nil {
			patch := apiserver.MetaPatch{RemoveOwners: []jobsim.UID{j.get().UID}, RemoveFinalizer: job.TrackingFinalizer}
			errs.Add(apiserver.IgnoreNotFound(c.patch(r, patch)))
		}
	}
	if len(plan.Adopt) > 0 {
		if err := c.canAdopt(j); err != nil {
			errs.Add(err)
			plan.Adopt = nil
		}
	}
	for _, p := range plan.Adopt {
		err := c.adopt(j, p)
		if apiserver.IsNotFound(err) {
			gone = append(gone, p.UID)
			continue
		}
		errs.Add(err)
	}
	return gone, errs.Err()
}

// canAdopt reads the Job from the API server and returns an error if it is gone or being deleted
// (upstream: CanAdoptFunc in getPodsForJob, RecheckDeletionTimestamp).
func (c *Controller) canAdopt(j *jobState) error {
	m := j.row.Meta()
	fresh, err := c.opts.Client.Get(job.Kind, j.key())
	switch {
	case err != nil:
		return fmt.Errorf("can't recheck DeletionTimestamp: %w", err)
	case fresh.Meta().UID != m.UID:
		return fmt.Errorf("original Job %s/%s is gone: got uid %s, wanted %s", m.Namespace, m.Name, fresh.Meta().UID, m.UID)
	case fresh.Meta().DeletionTimestamp != nil:
		return fmt.Errorf("%s/%s has just been deleted at %s", m.Namespace, m.Name, fresh.Meta().DeletionTimestamp)
	}
	return nil
}

func (c *Controller) adopt(j *jobState, p *pod.Pod) error {
	r := c.findPod(p)
	if r == nil {
		return nil // a custom Reconciler may return an unknown pod or nil
	}
	ref := j.get().ControllerReference()
	return c.patch(r, apiserver.MetaPatch{AddOwner: &ref, AddFinalizer: job.TrackingFinalizer})
}

// patch changes a pod's metadata, and records the write for the Job's next sync to wait for.
func (c *Controller) patch(r *store.Pod, patch apiserver.MetaPatch) error {
	meta, revision, err := c.opts.Client.PatchPod(r, patch)
	if err != nil {
		if patch.RemoveFinalizer != "" && !apiserver.IsNotFound(err) {
			c.opts.OnReleaseFailed(r.Origin(), err)
		}
		return err
	}
	if ref := meta.ControllerOf(); ref != nil {
		c.wrote(store.Key{Namespace: meta.Namespace, Name: ref.Name}, ownWrite{ref.UID, revision})
	}
	return nil
}

func (c *Controller) delete(j *jobState, d job.Deletion) error {
	r := c.findPod(d.Pod)
	if r == nil {
		return nil
	}
	// A pod that was observed without a controller got the finalizer when this sync adopted it.
	if d.Uncounted && (d.Pod.HasFinalizer(job.TrackingFinalizer) || d.Pod.ControllerOf() == nil) {
		switch err := c.patch(r, removeFinalizer); {
		case apiserver.IsNotFound(err):
			return job.ErrPodGone
		case err != nil:
			return fmt.Errorf("%w: %w", job.ErrFinalizer, err)
		}
	}
	name := r.Get().Name
	switch err := c.opts.Client.Delete(r, jobsim.DeleteOptions{}); {
	case apiserver.IsNotFound(err):
		return nil
	case err != nil:
		c.record(j, job.FailedDeleteEvent(err))
		return err
	}
	if d.Uncounted && !c.opts.View.HasSeen(r.Origin().Revision()) {
		j.expected.deletions++
	}
	c.record(j, job.DeletedEvent(name))
	return nil
}

func (c *Controller) create(j *jobState, creation job.Creation) error {
	if t := &j.get().Spec.Template; creation.Index != nil {
		if err := c.opts.Budget.Charge(memsize.Labels(t.Labels, t.Annotations)); err != nil {
			return err
		}
	}
	p := j.newPod(creation)
	r, err := c.opts.Client.CreatePod(j.row, &p)
	if err != nil {
		c.opts.OnRejected(j.row.Origin(), err)
	}
	switch {
	case apiserver.HasReason(err, apiserver.ReasonNamespaceTerminating): // upstream still expects the creation
		j.expected.creations++
		return nil
	case err != nil:
		c.record(j, job.RefusedEvent(err))
		return err
	}
	c.wrote(j.key(), ownWrite{j.get().UID, r.Revision()})
	if !c.opts.View.HasSeen(r.Revision()) {
		j.expected.creations++
	}
	c.record(j, job.CreatedEvent(r.Get().Name))
	return nil
}

// newPod returns the pod to create, with its defaults set.
func (j *jobState) newPod(creation job.Creation) pod.Pod {
	if hasIndex := creation.Index != nil; j.template == nil || hasIndex != (job.CompletionIndex(j.template) >= 0) {
		j.template = j.get().NewPod(job.Creation{Index: creation.Index})
		j.template.SetDefaults()
	}
	p := *j.template
	creation.SetIndex(j.get(), &p)
	return p
}

// release removes the tracking finalizer from pods. It returns the errors both by pod, for
// job.Results.Release, and joined into one.
func (c *Controller) release(j *jobState, pods []*pod.Pod) ([]error, error) {
	var errs []error
	next := 0
	for i, p := range pods {
		r := c.findListed(&next, p)
		if r == nil {
			continue
		}
		switch err := c.patch(r, removeFinalizer); {
		case err == nil && !c.opts.View.HasSeen(r.Origin().Revision()):
			j.expected.release(p.UID)
		case apiserver.IgnoreNotFound(err) != nil:
			errs = apiserver.SetError(errs, len(pods), i, err)
		}
	}
	return errs, errors.Join(errs...)
}

// updateStatus stores s unless it is nil. It fails if the Job has changed since the sync read or
// last wrote it.
func (c *Controller) updateStatus(j *jobState, s *job.Status) error {
	if s == nil {
		return nil
	}
	if err := c.opts.Client.UpdateJobStatus(j.row, c.revision, s); err != nil {
		return err
	}
	c.revision = j.row.Origin().Revision()
	c.wrote(j.key(), ownWrite{j.get().UID, c.revision})
	j.expected.finished = s.Finished()
	return nil
}

func (c *Controller) record(j *jobState, notes ...jobsim.EventNote) {
	for _, note := range notes {
		c.opts.Events.Record(j.row, note)
	}
}
