package sim

import (
	"fmt"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/util/clone"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/internal/loop"
)

// reconciler is a job.Reconciler or a cronjob.Reconciler. O, P, R and D are its Observation, Plan,
// Results and Outcome types.
type reconciler[O, P, R, D any] interface {
	Plan(O) P
	Settle(O, P, R) D
}

// isolated wraps a user's Reconciler so that it shares no memory with the store. Arguments and
// results are deep copies. Settle receives the same Observation as Plan, even if API calls have
// changed the objects since. The Reconciler may read the cluster but not change it.
type isolated[O, P, R, D any] struct {
	guard    *loop.Guard
	name     string // the name of the Config field
	rules    reconciler[O, P, R, D]
	about    func(O) jobsim.Object
	observed *O // the argument of the latest Plan
}

func (i *isolated[O, P, R, D]) Plan(o O) (plan P) {
	o = copyOf(o)
	i.observed = &o
	i.call(func() { plan = i.rules.Plan(copyOf(o)) })
	return copyOf(plan)
}

func (i *isolated[O, P, R, D]) Settle(_ O, p P, r R) (out D) {
	i.call(func() { out = i.rules.Settle(copyOf(*i.observed), copyOf(p), copyOf(r)) })
	return copyOf(out)
}

func (i *isolated[O, P, R, D]) call(f func()) {
	o := i.about(*i.observed)
	i.guard.Object = fmt.Sprintf("%s %s/%s", strings.ToLower(o.GetTypeMeta().Kind), o.GetObjectMeta().Namespace, o.GetObjectMeta().Name)
	i.guard.Call("the "+i.name, f)
	i.guard.Object = ""
}

// copyOf returns a deep copy of v.
func copyOf[T any](v T) T {
	clone.Detach(&v)
	return v
}

// jobReconciler returns the configured Job reconciler, isolated unless it is the built-in one. The
// built-in reconcilers neither modify nor retain their arguments, so they need no copies.
func (c *clusterState) jobReconciler() job.Reconciler {
	if _, builtIn := c.cfg.Reconciler.(job.Controller); builtIn {
		return c.cfg.Reconciler
	}
	return &isolated[job.Observation, job.Plan, job.Results, job.Outcome]{
		guard: &c.guard, name: "Reconciler", rules: c.cfg.Reconciler,
		about: func(o job.Observation) jobsim.Object { return o.Job },
	}
}

// cronJobReconciler is like jobReconciler, for CronJobs.
func (c *clusterState) cronJobReconciler() cronjob.Reconciler {
	if _, builtIn := c.cfg.CronJobReconciler.(cronjob.Controller); builtIn {
		return c.cfg.CronJobReconciler
	}
	return &isolated[cronjob.Observation, cronjob.Plan, cronjob.Results, cronjob.Outcome]{
		guard: &c.guard, name: "CronJobReconciler", rules: c.cfg.CronJobReconciler,
		about: func(o cronjob.Observation) jobsim.Object { return o.CronJob },
	}
}
