package apiserver

import (
	"fmt"
	"slices"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// These finalizers hold an object until the garbage collector has handled its dependents.
const (
	OrphanFinalizer     = "orphan"
	ForegroundFinalizer = "foregroundDeletion"
)

var finalizerOf = map[jobsim.DeletionPropagation]string{
	jobsim.PropagateOrphan:     OrphanFinalizer,
	jobsim.PropagateForeground: ForegroundFinalizer,
	jobsim.PropagateBackground: "",
}

// Delete deletes the object of a row. The options must be valid.
func (c *Client) Delete(r store.AnyRow, o jobsim.DeleteOptions) error {
	return submit(c, VerbDelete, r.Kind(), deletion{c, r.AnyOrigin(), o})
}

// DeleteByName deletes whichever object has the name. If uid is not empty, the object must have
// that UID (upstream: metav1.Preconditions).
func (c *Client) DeleteByName(kind string, key store.Key, uid jobsim.UID, o jobsim.DeleteOptions) error {
	res, err := c.server.resourceNamed("Delete", kind)
	if err != nil {
		return err
	}
	if _, known := finalizerOf[o.PropagationPolicy]; !known && o.PropagationPolicy != "" {
		return NewError("Invalid", fmt.Sprintf("propagationPolicy: Unsupported value: %q: "+
			`supported values: "Foreground", "Background", "Orphan"`, o.PropagationPolicy))
	}
	return c.submitByName(VerbDelete, byName{res.table(), key, uid, func(r store.AnyRow) error { return deletion{c, r, o}.Execute() }})
}

// deletion is the API request that Delete submits.
type deletion struct {
	client  *Client
	row     store.AnyRow
	options jobsim.DeleteOptions
}

func (op deletion) Target() store.Key { return op.row.Key() }

func (op deletion) Execute() error {
	if err := checkRow(op.row, 0); err != nil {
		return err
	}
	s := op.client.server
	s.deleter = op.client.name
	defer func() { s.deleter = "" }()
	s.resourceOf(op.row.Kind().Name).delete(op.row, op.options)
	return nil
}

func (res *resource[T]) delete(r store.AnyRow, o jobsim.DeleteOptions) {
	if res.strategy.gracePeriod != nil {
		res.deleteGracefully(r.(*store.Row[T]), o.GracePeriodSeconds)
	} else {
		res.deleteWithPolicy(r.(*store.Row[T]), o.PropagationPolicy)
	}
}

// deleteWithPolicy marks the object for deletion and adds the propagation policy's finalizer. It
// removes the object immediately if the object then has no finalizers.
func (res *resource[T]) deleteWithPolicy(r *store.Row[T], policy jobsim.DeletionPropagation) {
	m := r.Meta()
	if policy == "" {
		res.server.warn(res.strategy.orphanWarning)
		policy = defaultPolicy(m, res.strategy.orphanWarning != "")
	}
	finalizers := slices.DeleteFunc(slices.Clone(m.Finalizers), func(f string) bool { return f == OrphanFinalizer || f == ForegroundFinalizer })
	if f := finalizerOf[policy]; f != "" {
		finalizers = append(finalizers, f)
	}
	switch {
	case len(finalizers) == 0:
		res.writer.Remove(r)
	case m.DeletionTimestamp == nil:
		res.writer.MarkForDeletion(r, res.server.opts.Loop.Timestamp(), 0, finalizers)
	case !slices.Equal(finalizers, m.Finalizers):
		res.writer.MarkForDeletion(r, *m.DeletionTimestamp, 0, finalizers)
	}
}

// defaultPolicy returns the policy that the object's finalizers imply, or else the default of its
// kind (upstream: shouldOrphanDependents, shouldDeleteDependents).
func defaultPolicy(m *jobsim.ObjectMeta, kindOrphans bool) jobsim.DeletionPropagation {
	for _, f := range m.Finalizers {
		switch f {
		case OrphanFinalizer:
			return jobsim.PropagateOrphan
		case ForegroundFinalizer:
			return jobsim.PropagateForeground
		}
	}
	if kindOrphans {
		return jobsim.PropagateOrphan
	}
	return jobsim.PropagateBackground
}

// deleteGracefully marks the object for deletion after its grace period, or shortens the grace
// period of an object that is already marked. The deadline never moves into the past (upstream:
// rest.BeforeDelete).
func (res *resource[T]) deleteGracefully(r *store.Row[T], requested *int64) {
	m, now := r.Meta(), res.server.opts.Loop.Now()
	if m.DeletionTimestamp == nil {
		grace := res.strategy.gracePeriod(r.Get(), requested)
		res.writer.MarkForDeletion(r, apitime.Whole(now.Add(apitime.Seconds(grace))), grace, m.Finalizers)
		return
	}
	old := *m.DeletionGracePeriodSeconds
	if requested == nil || normalizeGrace(*requested) >= old {
		return
	}
	grace := normalizeGrace(*requested)
	at := m.DeletionTimestamp.Add(apitime.Seconds(grace) - apitime.Seconds(old))
	if at.Before(now) {
		at, grace = apitime.Whole(now), min(grace, 1)
	}
	res.writer.MarkForDeletion(r, at, grace, m.Finalizers)
}
