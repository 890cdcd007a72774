package sim

import (
	"fmt"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/job"
)

// UpdateJob changes a Job's spec, labels or annotations. It calls the edit function with a copy of
// the stored Job, then validates and stores the result as the API server does. Changes to the
// status are ignored. See [Cluster.Update] for the errors.
func (c *Cluster) UpdateJob(namespace, name string, edit func(*job.Job)) error {
	if edit == nil {
		return errNilEdit
	}
	return c.Update(job.Kind, namespace, name, func(o jobsim.Object) { edit(o.(*job.Job)) })
}

// UpdateCronJob is like [Cluster.Update] for a CronJob. Changing the schedule or the time zone does
// not cancel a sync that the controller has already queued.
func (c *Cluster) UpdateCronJob(namespace, name string, edit func(*cronjob.CronJob)) error {
	if edit == nil {
		return errNilEdit
	}
	return c.Update(cronjob.Kind, namespace, name, func(o jobsim.Object) { edit(o.(*cronjob.CronJob)) })
}

// Update changes the named object of the given kind, such as "Job". It calls the edit function with
// a copy of the stored object, then validates and stores the result as the API server does. The
// function must not change the cluster.
//
// Update returns an *[APIError] if the object does not exist, or if the function sets a
// resourceVersion that differs from the stored one. It returns a *jobsim.InvalidError if the change
// is invalid.
func (c *Cluster) Update(kind, namespace, name string, edit func(jobsim.Object)) error {
	if edit == nil {
		return errNilEdit
	}
	t, err := c.tableFor("Update", kind)
	if err != nil {
		return err
	}
	return t.update(c, actorUser, namespace, name, edit)
}

// DryRunUpdate returns the object as [Cluster.Update] would store it, without changing the cluster.
func (c *Cluster) DryRunUpdate(kind, namespace, name string, edit func(jobsim.Object)) (jobsim.Object, error) {
	if edit == nil {
		return nil, errNilEdit
	}
	t, err := c.tableFor("DryRunUpdate", kind)
	if err != nil {
		return nil, err
	}
	return t.dryUpdate(c, namespace, name, edit)
}

// updateStatus stores the status of an object, and nothing else of it.
func (c *Cluster) updateStatus(who Component, o jobsim.Object) error {
	t, err := c.tableOf(o)
	if err != nil {
		return err
	}
	return t.updateStatus(c, who, o)
}

var errNilEdit = fmt.Errorf("sim: Update: the function is nil")

// tableFor returns the table of a kind that a caller names.
func (c *Cluster) tableFor(method, kind string) (anyTable, error) {
	if c.isZero() {
		return nil, errZeroCluster
	}
	if t := c.tables.of(kind); t != nil {
		return t, nil
	}
	return nil, fmt.Errorf("sim: %s: kind: Unsupported value: %q: supported values: %s", method, kind, strings.Join(c.kindNames(), ", "))
}

// kindNames are the kinds that the cluster stores.
func (c *Cluster) kindNames() []string {
	return legible.Each(c.tables, func(t anyTable) string { return t.of().name })
}
