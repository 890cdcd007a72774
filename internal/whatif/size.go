package whatif

import (
	"errors"

	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/workloads/firstrun"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
)

const tooLargeDoubt = "It is too large to simulate. To check it, use --set to give it fewer completions or a lower parallelism."

// IsTooLarge reports whether the simulation had no room for the undisturbed run, so that no failure was tried.
func (r *Report) IsTooLarge() bool { return r.undisturbed().isTooLarge }

// neededPods returns how many pods the Job runs if none fails.
func (s *Subject) neededPods() int32 {
	return max(firstrun.Width(s.spec), field.ValueOr(s.spec.Completions, 1))
}

// needsTooManyPods reports whether the Job is too large to simulate unless it ends early, as at its deadline.
func (s *Subject) needsTooManyPods() bool {
	const mostPods = 100_000
	return s.neededPods() > mostPods
}

// maxUndisturbedBytes returns the limit on the estimated size of the cluster in an undisturbed run. The other cases
// have the usual limit, which leaves room for the retries of every pod.
func (s *Subject) maxUndisturbedBytes() int64 {
	if s.needsTooManyPods() {
		return 16 << 20 // enough to see whether it ends early
	}
	return sim.DefaultMaxBytes / 4
}

// outgrowsSimulation reports whether the cluster has reached its limit on size while the Job was at work. A Job that
// has filled the cluster with retries alone does not count, because it shows no sign of ever completing.
func outgrowsSimulation(c *sim.Cluster, o explore.Outcome) bool {
	const manyRetries = 10_000
	onlyRetries := o.Result.Succeeded == 0 && o.Result.Pods-o.Result.Active > manyRetries
	hasJob := o.Result.Name != "" // otherwise other CronJobs have filled the cluster
	if !hasJob || !o.Has(explore.Unknown) || onlyRetries {
		return false
	}
	bound, isBound := errors.AsType[*sim.BoundError](c.Step()) // a cluster at its limit returns that error again
	return isBound && bound.Kind == sim.ByteBound
}
