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

// asked returns a dry-run copy of t if the request's dryRun option is set, and otherwise t.
func (t *tracker) asked(dryRun []string) *tracker {
	if !isDry(dryRun) {
		return t
	}
	dry := *t
	dry.dry = true
	return &dry
}

// checkCreate is the dry-run version of create.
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

// checkUpdate is the dry-run version of update.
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

// warnOfDryRun sends the warnings for replacing old with o, which the simulator reports only for real
// requests. old is nil if o is new.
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

// checkStatus is the dry-run version of updateStatus.
func (t *tracker) checkStatus(k *kind, o object) (updated object, err error) {
	err = t.do(func(c *sim.Cluster) error {
		stored, err := t.cluster.get(c, k, o.GetNamespace(), o.GetName())
		if err != nil {
			return err
		}
		if v := inner(o.GetResourceVersion()); v != "" && v != inner(stored.GetResourceVersion()) {
			return apierrors.NewConflict(k.gvr.GroupResource(), o.GetName(), errors.New("the object has been modified; please apply your changes to the latest version and try again"))
		}
		objects.CopyStatus(stored, o)
		updated = stored
		return nil
	})
	return updated, err
}

func isDry(dryRun []string) bool { return slices.Contains(dryRun, metav1.DryRunAll) }
