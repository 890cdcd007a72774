package sim

import (
	"fmt"
	"slices"

	"github.com/jobsim/jobsim/sim/internal/errlist"
	"github.com/jobsim/jobsim/sim/internal/missing"
)

// A Reference names a ServiceAccount, Secret, ConfigMap or PersistentVolumeClaim; see
// [Config.Missing].
type Reference struct {
	// Kind is "ServiceAccount", "Secret", "ConfigMap" or "PersistentVolumeClaim".
	Kind string
	// Namespace and Name identify the object. An empty field matches any value.
	Namespace, Name string
}

// SetMissing declares that an object that pods refer to does not exist or, if isMissing is false,
// that it has been created. If several references match an object, the most specific one decides.
func (c *Cluster) SetMissing(r Reference, isMissing bool) error {
	return c.change(func() error {
		c.missing.Put(missing.Ref(r), isMissing)
		return nil
	})
}

// startMissing applies Config.Missing.
func (c *Cluster) startMissing() {
	for _, r := range c.cfg.Missing {
		c.missing.Put(missing.Ref(r), true)
	}
}

// validateMissing returns the errors in Config.Missing.
func (cfg *Config) validateMissing() error {
	var errs errlist.List
	kinds := []string{missing.ServiceAccount, missing.Secret, missing.ConfigMap, missing.PersistentVolumeClaim}
	for i, r := range cfg.Missing {
		if !slices.Contains(kinds, r.Kind) {
			errs.Add(fmt.Errorf("sim.Config.Missing[%d].Kind: Unsupported value: %q: supported values: %q", i, r.Kind, kinds))
		}
	}
	return errs.Err()
}
