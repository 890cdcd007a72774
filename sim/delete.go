package sim

import (
	"fmt"
	"slices"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// The finalizers by which garbage collection holds an object, and the policies
// that they stand for.
const (
	orphanFinalizer     = "orphan"
	foregroundFinalizer = "foregroundDeletion"
)

var finalizerOf = map[jobsim.DeletionPropagation]string{
	jobsim.PropagateOrphan:     orphanFinalizer,
	jobsim.PropagateForeground: foregroundFinalizer,
	jobsim.PropagateBackground: "",
}

// DeleteJob deletes a Job with the given propagation policy. An empty policy means the API's
// default for Jobs, Orphan, which leaves the pods in place and causes a warning.
func (c *Cluster) DeleteJob(namespace, name string, policy jobsim.DeletionPropagation) error {
	return c.Delete(job.Kind, namespace, name, jobsim.DeleteOptions{PropagationPolicy: policy})
}

// DeleteCronJob deletes a CronJob with the given propagation policy. An empty policy means the
// batch/v1 default, Background, which also deletes the CronJob's Jobs and their pods.
func (c *Cluster) DeleteCronJob(namespace, name string, policy jobsim.DeletionPropagation) error {
	return c.Delete(cronjob.Kind, namespace, name, jobsim.DeleteOptions{PropagationPolicy: policy})
}

// DeletePod deletes a pod gracefully. If gracePeriodSeconds is nil, it uses the pod's
// terminationGracePeriodSeconds, which defaults to 30.
//
// Deleting the pod again with a shorter grace period moves its deletionTimestamp earlier. As in
// Kubernetes, that does not affect a container that is already stopping.
func (c *Cluster) DeletePod(namespace, name string, gracePeriodSeconds *int64) error {
	return c.Delete(pod.Kind, namespace, name, jobsim.DeleteOptions{GracePeriodSeconds: gracePeriodSeconds})
}

// Delete deletes the named object of the given kind, such as "Job", as a DELETE request to the API
// server does.
func (c *Cluster) Delete(kind, namespace, name string, o jobsim.DeleteOptions) error {
	return c.deleteNamed(actorUser, kind, namespace, name, o)
}

// deleteNamed asks for the deletion of the object that has a name.
func (c *Cluster) deleteNamed(who Component, kind, namespace, name string, o jobsim.DeleteOptions) error {
	return c.deleteIf("", who, kind, namespace, name, o)
}

// deleteIf is deleteNamed, on condition that the object has that UID; empty: any
// (upstream: metav1.Preconditions).
func (c *Cluster) deleteIf(uid jobsim.UID, who Component, kind, namespace, name string, o jobsim.DeleteOptions) error {
	t, err := c.tableFor("Delete", kind)
	if err != nil {
		return err
	}
	return c.askDelete(who, t.of(), &named{table: t, namespace: namespace, name: name, uid: uid}, o)
}

func (n *named) delete(c *Cluster, o jobsim.DeleteOptions) { n.found.delete(c, o) }

func (r *row[T, D]) askDelete(c *Cluster, who Component, o jobsim.DeleteOptions) error {
	return c.askDelete(who, r.table.kind, r.origin(), o)
}

// deletable is what a request for a deletion may be about.
type deletable interface {
	target
	delete(*Cluster, jobsim.DeleteOptions)
}

func (c *Cluster) askDelete(who Component, k *kind, about deletable, o jobsim.DeleteOptions) error {
	q := request{actor: who, verb: VerbDelete, kind: k, about: about, invalid: invalidPolicy(o)}
	return doEffect(c, q, deletion{c, who, about, o})
}

// deletion is the effect of a request for one.
type deletion struct {
	cluster *Cluster
	actor   Component
	about   deletable
	options jobsim.DeleteOptions
}

func (d deletion) take() error {
	if r := d.cluster.records; r != nil {
		r.deleter = d.actor
		defer func() { r.deleter = "" }()
	}
	d.about.delete(d.cluster, d.options)
	return nil
}

// invalidPolicy refuses a propagation policy that there is not.
func invalidPolicy(o jobsim.DeleteOptions) error {
	if _, known := finalizerOf[o.PropagationPolicy]; known || o.PropagationPolicy == "" {
		return nil
	}
	return &APIError{"Invalid", fmt.Sprintf("propagationPolicy: Unsupported value: %q: "+
		`supported values: "Foreground", "Background", "Orphan"`, o.PropagationPolicy)}
}

// delete is what a deletion does to the object.
func (r *row[T, D]) delete(c *Cluster, o jobsim.DeleteOptions) {
	if r.table.strategy.Graceful != nil {
		r.deleteGracefully(c, o.GracePeriodSeconds)
	} else {
		r.deleteWith(c, o.PropagationPolicy)
	}
}

// deleteWith marks the object as being deleted and held by the finalizer of
// its policy, or removes it where nothing holds it.
func (r *row[T, D]) deleteWith(c *Cluster, policy jobsim.DeletionPropagation) {
	m := r.meta()
	if policy == "" {
		policy = r.defaultPolicy(c)
	}
	finalizers := withFinalizer(m.Finalizers, finalizerOf[policy])
	switch {
	case len(finalizers) == 0: // as it is stored, with the finalizers of before
		r.table.discard(r)
	case m.DeletionTimestamp == nil:
		mark(r, marked[T]{at: c.nowWhole(), finalizers: finalizers})
	case !slices.Equal(finalizers, m.Finalizers):
		mark(r, marked[T]{at: *m.DeletionTimestamp, finalizers: finalizers})
	}
}

// defaultPolicy is that of a request which names none: the one by which the
// object is being deleted already, or the default of its kind (upstream:
// shouldOrphanDependents, shouldDeleteDependents).
func (r *row[T, D]) defaultPolicy(c *Cluster) jobsim.DeletionPropagation {
	warning := r.table.strategy.OrphanWarning
	c.warning(warning)
	for _, f := range r.meta().Finalizers {
		switch f {
		case orphanFinalizer:
			return jobsim.PropagateOrphan
		case foregroundFinalizer:
			return jobsim.PropagateForeground
		}
	}
	if warning != "" {
		return jobsim.PropagateOrphan
	}
	return jobsim.PropagateBackground
}

// withFinalizer returns the list with the garbage collector's finalizer set to
// hold, or to none.
func withFinalizer(list []string, hold string) []string {
	kept := slices.DeleteFunc(slices.Clone(list), func(f string) bool {
		return f == orphanFinalizer || f == foregroundFinalizer
	})
	if hold != "" {
		kept = append(kept, hold)
	}
	return kept
}

// deleteGracefully marks the object as being deleted after its grace period,
// or shortens that of one which is marked. A longer grace period than it has
// changes nothing, and the end does not move into the past (upstream:
// rest.BeforeDelete).
func (r *row[T, D]) deleteGracefully(c *Cluster, asked *int64) {
	m, graceful := r.meta(), r.table.strategy.Graceful
	if m.DeletionTimestamp == nil {
		grace := graceful(r.get(), asked)
		mark(r, marked[T]{at: apitime.Whole(c.Now().Add(apitime.Seconds(grace))), grace: grace, finalizers: m.Finalizers})
		return
	}
	old := *m.DeletionGracePeriodSeconds
	if asked == nil || readGrace(*asked) >= old {
		return
	}
	grace := readGrace(*asked)
	at := m.DeletionTimestamp.Add(apitime.Seconds(grace) - apitime.Seconds(old))
	if now := c.Now(); at.Before(now) {
		at, grace = apitime.Whole(now), min(grace, 1)
	}
	mark(r, marked[T]{at: at, grace: grace, finalizers: m.Finalizers})
}

// readGrace reads a negative grace period as 1, as the API server does.
func readGrace(n int64) int64 {
	if n < 0 {
		return 1
	}
	return n
}
