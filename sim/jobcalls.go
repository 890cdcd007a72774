package sim

import (
	"errors"
	"fmt"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// The API calls of the Job controller: what a plan and an outcome ask for, and what
// became of it.

// carryOut deletes and creates the pods of a plan. What became of that is in the
// results.
func (jc *jobController) carryOut(r *jobRow, plan job.Plan) (results job.Results) {
	for i, d := range plan.Delete {
		if err := jc.delete(r, d); err != nil {
			results.Delete = withError(results.Delete, len(plan.Delete), i, err)
		}
	}
	if len(plan.Create) > 0 {
		results.Create = job.SlowStart(plan.Create, func(creation job.Creation) error { return jc.create(r, creation) })
	}
	return results
}

// claim orphans and adopts pods. It tries them all, and returns those to be adopted
// that are gone, although the cache does not show it yet: they are not the Job's
// (upstream: ClaimPods). An error means that the rest of the plan is void.
func (jc *jobController) claim(r *jobRow, plan job.Plan) (gone []jobsim.UID, err error) {
	var errs errorList
	for _, p := range plan.Orphan {
		if row := jc.row(p); row != nil {
			m := metaChange{removeOwners: []jobsim.UID{r.get().UID}, removeFinalizer: job.TrackingFinalizer}
			errs.add(ignoreNotFound(jc.patch(row, m)))
		}
	}
	if len(plan.Adopt) > 0 {
		if err := jc.canAdopt(r); err != nil {
			errs.add(err)
			plan.Adopt = nil
		}
	}
	for _, p := range plan.Adopt {
		err := jc.adopt(r, p)
		if isNotFound(err) {
			gone = append(gone, p.UID)
			continue
		}
		errs.add(err)
	}
	return gone, errs.err()
}

// canAdopt asks for the stored Job, which may be gone or being deleted although
// the cache does not show it yet (upstream: CanAdoptFunc in
// getPodsForJob, RecheckDeletionTimestamp).
func (jc *jobController) canAdopt(r *jobRow) error {
	m := r.meta()
	fresh, err := jc.cluster.get(ComponentJobController, job.Kind, m.Namespace, m.Name)
	switch {
	case err != nil:
		return fmt.Errorf("can't recheck DeletionTimestamp: %w", err)
	case fresh.meta().UID != m.UID:
		return fmt.Errorf("original Job %s/%s is gone: got uid %s, wanted %s", m.Namespace, m.Name, fresh.meta().UID, m.UID)
	case fresh.meta().DeletionTimestamp != nil:
		return fmt.Errorf("%s/%s has just been deleted at %s", m.Namespace, m.Name, fresh.meta().DeletionTimestamp)
	}
	return nil
}

// adopt makes a pod the Job's.
func (jc *jobController) adopt(r *jobRow, p *pod.Pod) error {
	row := jc.row(p)
	if row == nil {
		return nil // a Reconciler of the caller's may name any pod, or none
	}
	ref := r.get().ControllerReference()
	return jc.patch(row, metaChange{addOwner: &ref, addFinalizer: job.TrackingFinalizer})
}

// patch changes the metadata of a pod. That is a write for the Job which it then has.
func (jc *jobController) patch(p *podRow, m metaChange) error {
	answer, revision, err := p.askPatch(jc.cluster, ComponentJobController, m)
	if err != nil {
		return err
	}
	if by := answer.ControllerOf(); by != nil {
		jc.wrote(jobKey{answer.Namespace, by.Name}, ownWrite{by.UID, revision})
	}
	return nil
}

var withoutFinalizer = metaChange{removeFinalizer: job.TrackingFinalizer}

func (jc *jobController) delete(r *jobRow, d job.Deletion) error {
	p := jc.row(d.Pod)
	if p == nil {
		return nil
	}
	// One that was observed without a controller has been adopted since.
	if d.Uncounted && (d.Pod.HasFinalizer(job.TrackingFinalizer) || d.Pod.ControllerOf() == nil) {
		switch err := jc.patch(p, withoutFinalizer); {
		case isNotFound(err):
			return job.ErrPodGone
		case err != nil:
			return fmt.Errorf("%w: %w", job.ErrFinalizer, err)
		}
	}
	name := p.get().Name
	switch err := p.askDelete(jc.cluster, ComponentJobController, jobsim.DeleteOptions{}); {
	case isNotFound(err):
		return nil
	case err != nil:
		jc.event(r, job.FailedDeleteEvent(err))
		return err
	}
	if d.Uncounted && !jc.view.isAt(p.origin().revision) {
		r.derived.sync.expected.deletions++
	}
	jc.event(r, job.DeletedEvent(name))
	return nil
}

// create makes one pod.
func (jc *jobController) create(r *jobRow, creation job.Creation) error {
	if t := &r.get().Spec.Template; creation.Index != nil {
		if err := jc.cluster.charge(labelWeight(t.Labels, t.Annotations)); err != nil {
			return err
		}
	}
	made := jc.newPod(r, creation)
	p, err := jc.cluster.createPod(r, &made)
	if err != nil {
		r.origin().derived.record.refused(err)
	}
	expected := &r.derived.sync.expected
	switch {
	case hasReason(err, reasonNamespaceTerminating): // upstream goes on expecting the pod
		expected.creations++
		return nil
	case err != nil:
		jc.event(r, job.RefusedEvent(err))
		return err
	}
	jc.wrote(keyOfJob(r), ownWrite{r.get().UID, p.revision})
	if !jc.view.isAt(p.revision) {
		expected.creations++
	}
	jc.event(r, job.CreatedEvent(p.get().Name))
	return nil
}

// newPod is the pod to create, with defaults set. But for their names, all pods of a Job
// without indexes are alike.
func (jc *jobController) newPod(r *jobRow, creation job.Creation) pod.Pod {
	j, sync := r.get(), &r.derived.sync
	if hasIndex := creation.Index != nil; sync.template == nil || hasIndex != (job.CompletionIndex(sync.template) >= 0) {
		sync.template = j.NewPod(job.Creation{Index: creation.Index})
		sync.template.SetDefaults()
	}
	p := *sync.template
	creation.SetIndex(j, &p)
	return p
}

// release takes the tracking finalizer off pods that are listed as uncounted.
// What it returns is Results.Release, and the refusals as one error.
func (jc *jobController) release(r *jobRow, pods []*pod.Pod) ([]error, error) {
	var errs []error
	next := 0
	for i, p := range pods {
		row := jc.rowAfter(&next, p)
		if row == nil {
			continue
		}
		switch err := jc.patch(row, withoutFinalizer); {
		case err == nil && !jc.view.isAt(row.origin().revision):
			r.derived.sync.expected.release(p.UID)
		case ignoreNotFound(err) != nil:
			errs = withError(errs, len(pods), i, err)
		}
	}
	return errs, errors.Join(errs...)
}

// store stores a status of the Job, if it is still the one that the sync looked
// at, or left behind.
func (jc *jobController) store(r *jobRow, s *job.Status) error {
	if s == nil {
		return nil
	}
	live, expected := r.origin(), &r.derived.sync.expected
	if err := askAt(jc.cluster, ComponentJobController, VerbUpdateStatus, live, jc.current.revision, jobStatus{s}); err != nil {
		return err
	}
	jc.current.revision = live.revision
	jc.wrote(keyOfJob(r), ownWrite{r.get().UID, live.revision})
	expected.finished = s.Finished()
	return nil
}

func (jc *jobController) record(r *jobRow, events []jobsim.EventNote) {
	for _, e := range events {
		jc.event(r, e)
	}
}

func (jc *jobController) event(r *jobRow, e jobsim.EventNote) {
	jc.cluster.record(r, ComponentJobController, e)
}
