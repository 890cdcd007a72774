package sim

import (
	"errors"
	"fmt"
	"time"

	"github.com/jobsim/jobsim/internal/util/random"
	"github.com/jobsim/jobsim/sim/internal/apiserver"
	"github.com/jobsim/jobsim/sim/workload"
)

// Step is a change to make to a cluster at a given time; see [Config.Steps].
type Step struct {
	// At is when to make the change, measured from the start of the cluster.
	At time.Duration
	// Do makes the change, like a function passed to [Cluster.At]. It must not keep state, because
	// all clusters created from the same Config share it.
	Do func(*Cluster) error
	// Chance is the probability that this [Step]'s change is made. The outcome depends on the
	// cluster's seed and the Step's position in [Config.Steps]. Zero means that Chance is not set,
	// so the change is always made.
	Chance workload.Probability
}

// At schedules f to be called at virtual time t, measured from the start of the cluster. If t has
// already passed, f is scheduled for the current time. f may change the cluster but must not run
// it. If f returns an error, the run stops and returns that error, wrapped.
func (c *Cluster) At(t time.Duration, f func(*Cluster) error) {
	st := stateOf(c)
	st.planned++
	st.loop.AfterFunc(max(t, st.loop.Elapsed())-st.loop.Elapsed(), func() {
		st.planned--
		err := errors.New("the function is nil")
		if f != nil {
			err = f(c)
		}
		if err != nil {
			st.loop.Fail(fmt.Errorf("at %s: %w", st.loop.Elapsed(), err))
		}
	})
}

// Planned returns the number of functions scheduled with [Cluster.At] or [Config.Steps] that have
// not been called yet.
//
//go:noinline
func (c *Cluster) Planned() int { return stateOf(c).planned }

// scheduleSteps schedules Config.Steps. The seed decides whether a step with a Chance happens.
func (c *clusterState) scheduleSteps() {
	for i, s := range c.cfg.Steps {
		r := workload.Rand(random.New(c.cfg.Seed).Name("step").Number(int64(i)).Source())
		if s.Chance == 0 || r.Chance(s.Chance) {
			c.public.At(s.At, s.Do)
		}
	}
}

// validatePlans returns the errors in Config.Quotas and Config.Steps.
func (cfg Config) validatePlans() error {
	var errs apiserver.Errors
	for i, q := range cfg.Quotas {
		if q.Pods < 0 {
			errs.Add(fmt.Errorf("sim.Config.Quotas[%d].Pods: Invalid value: %d: must be greater than or equal to 0", i, q.Pods))
		}
	}
	for i, s := range cfg.Steps {
		if s.At < 0 {
			errs.Add(fmt.Errorf("sim.Config.Steps[%d].At: Invalid value: %s: must be greater than or equal to 0", i, s.At))
		}
		if s.Do == nil {
			errs.Add(fmt.Errorf("sim.Config.Steps[%d].Do: Required value", i))
		}
		if !(s.Chance >= 0 && s.Chance <= 1) {
			errs.Add(fmt.Errorf("sim.Config.Steps[%d].Chance: Invalid value: %v: must be from 0 to 1", i, float64(s.Chance)))
		}
	}
	return errs.Err()
}
