package kube

import (
	"errors"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube/internal/objects"
)

// A dry run returns the same response as the real request, but stores nothing. It does not validate a status.

// withDryRun returns a dry-run copy of t if the request's dryRun option is set, and otherwise t.
func (t *tracker) withDryRun(dryRun []string) *tracker {
	if !isDry(dryRun) {
		return t
	}
	dry := *t
	dry.dry = true
	return &dry
}

// checkCreate returns the object that creating o would store, but stores nothing. s is o converted to jobsim's type.
func (t *tracker) checkCreate(k *kind, s jobsim.Object, o object) (created object, err error) {
	err = t.do(func(c *sim.Cluster) error {
		would, err := c.DryRunCreate(s)
		if err == nil {
			created = k.toClient(would[0], o)
			t.cluster.warnOfDryRun(would[0], nil)
		}
		return err
	})
	return created, k.apiError(o.GetName(), err)
}

// checkUpdate returns the object that an update to o would store, but stores nothing.
func (t *tracker) checkUpdate(k *kind, o object) (updated object, err error) {
	err = t.do(func(c *sim.Cluster) error {
		if err := t.cluster.checkImmutable(c, k, o); err != nil {
			return err
		}
		would, err := c.DryRunUpdate(k.gvk.Kind, o.GetNamespace(), o.GetName(), k.replace(o))
		if err == nil {
			updated = k.toClient(would, o)
			t.cluster.warnOfDryRun(would, c.Object(k.gvk.Kind, o.GetNamespace(), o.GetName()))
		}
		return err
	})
	return updated, k.apiError(o.GetName(), err)
}

// warnOfDryRun adds API warnings to the response to a dry-run request: the warnings for creating o, or for updating old
// to o if old is not nil. It is needed because the simulation reports warnings only for real writes.
func (k *Cluster) warnOfDryRun(o, old jobsim.Object) {
	var warnings []string
	switch o := o.(type) {
	case *job.Job:
		warnings = job.Warnings(o)
		if old != nil {
			warnings = job.UpdateWarnings(o, old.(*job.Job))
		}
	case *cronjob.CronJob:
		warnings = cronjob.Warnings(o)
		if old != nil {
			warnings = cronjob.UpdateWarnings(o, old.(*cronjob.CronJob))
		}
	case *pod.Pod:
		if old == nil {
			warnings = pod.Warnings(o)
		}
	}
	k.server.Warn(warnings...)
}

// checkStatus returns the object that a status update to o would store, but neither validates nor stores it.
func (t *tracker) checkStatus(k *kind, o object) (updated object, err error) {
	err = t.do(func(c *sim.Cluster) error {
		stored, err := t.cluster.get(c, k, o.GetNamespace(), o.GetName())
		if err != nil {
			return err
		}
		if v := simVersion(o.GetResourceVersion()); v != "" && v != simVersion(stored.GetResourceVersion()) {
			return apierrors.NewConflict(k.gvr.GroupResource(), o.GetName(), errors.New("the object has been modified; please apply your changes to the latest version and try again"))
		}
		objects.CopyStatus(stored, o)
		updated = stored
		return nil
	})
	return updated, err
}

func isDry(dryRun []string) bool { return slices.Contains(dryRun, metav1.DryRunAll) }
