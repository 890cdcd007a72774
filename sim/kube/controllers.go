package kube

import (
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube/internal/storage"
)

// notifyControllers schedules the reaction of Kubernetes' controllers to a write of o, which is not a Job, CronJob or
// Pod. For example, a new namespace gets a ServiceAccount. The reaction waits until the simulation runs, so that a test
// can set up any state first.
func (t *tracker) notifyControllers(at address, o object, deleted bool) {
	isDefaultAccount := at.gvr == accountsResource && at.Name == defaultAccount
	isRootCA := at.gvr == configMapsResource && at.Name == rootCA
	switch {
	case at.gvr == namespacesResource && !deleted:
		t.populateLater(at.Name)
	case deleted && (isDefaultAccount || isRootCA):
		t.populateLater(at.Namespace)
	}
	if deleted {
		return
	}
	if t.cluster.assumesReady.Load() && hasReadiness(o) {
		t.after(readinessDelay, func(t *tracker) error { return t.reportReady(at) })
	}
	// If an owner is a Job, CronJob or Pod, check that it still exists. The garbage collector does not remember deleted
	// objects of those kinds, because there can be millions.
	for _, ref := range o.GetOwnerReferences() {
		k := kindNamed(ref.Kind)
		isSimulated := k != nil && k.gvk.GroupVersion().String() == ref.APIVersion
		if !isSimulated || at.Namespace == "" {
			continue
		}
		t.after(0, func(t *tracker) error {
			owner := t.cluster.table(k.gvr).Get(storage.Key{Namespace: at.Namespace, Name: ref.Name})
			if owner != nil && owner.GetUID() == ref.UID {
				return nil
			}
			return t.disown(at, ref.UID, metav1.DeletePropagationBackground)
		})
	}
}

// after schedules a controller's work to run after d of virtual time.
func (t *tracker) after(d time.Duration, work func(*tracker) error) {
	k := t.cluster
	t.locked.At(t.locked.Elapsed()+d, func(c *sim.Cluster) error {
		t := &tracker{cluster: k, locked: c, fromAPIServer: true}
		if err := t.collectAfter(func() error { return work(t) }); !apierrors.IsNotFound(err) {
			return err
		}
		return nil
	})
}
