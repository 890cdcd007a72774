package sim

import (
	"fmt"
	"time"

	"github.com/jobsim/jobsim/internal/random"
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

// PodQuota is a ResourceQuota that limits the number of pods in a namespace; see
// [Cluster.SetPodQuota].
type PodQuota struct {
	// Namespace and Name identify the quota. An empty Namespace means "default".
	Namespace, Name string
	// Pods is the maximum number of non-terminated pods in the namespace.
	Pods int
}

// begin sets the quotas of a new cluster and arranges for its steps.
func (c *Cluster) begin() {
	for _, q := range c.cfg.Quotas {
		c.quotas.set(c, namespaceOr(q.Namespace), q.Name, q.Pods)
	}
	for i, s := range c.cfg.Steps {
		if c.happens(i, s.Chance) {
			c.At(s.At, s.Do)
		}
	}
}

// happens reports whether the Step of that place does.
func (c *Cluster) happens(i int, chance workload.Probability) bool {
	draw := workload.Rand(random.New(c.cfg.Seed).Name("step").Number(int64(i)).Source())
	return chance == 0 || draw.Chance(chance)
}

// Planned returns the number of functions scheduled with [Cluster.At] or [Config.Steps] that have
// not been called yet.
func (c *Cluster) Planned() int { return c.orZero().planned }

// validatePlans returns what is wrong with the Quotas and the Steps.
func (cfg Config) validatePlans() error {
	var errs errorList
	for i, q := range cfg.Quotas {
		if q.Pods < 0 {
			errs.add(fmt.Errorf("sim.Config.Quotas[%d].Pods: Invalid value: %d: must be greater than or equal to 0", i, q.Pods))
		}
	}
	for i, s := range cfg.Steps {
		if s.At < 0 {
			errs.add(fmt.Errorf("sim.Config.Steps[%d].At: Invalid value: %s: must be greater than or equal to 0", i, s.At))
		}
		if s.Do == nil {
			errs.add(fmt.Errorf("sim.Config.Steps[%d].Do: Required value", i))
		}
		if !(s.Chance >= 0 && s.Chance <= 1) {
			errs.add(fmt.Errorf("sim.Config.Steps[%d].Chance: Invalid value: %v: must be from 0 to 1", i, float64(s.Chance)))
		}
	}
	return errs.err()
}
