package cmdinput

import (
	"slices"
	"strings"

	"github.com/jobsim/jobsim/internal/workloads/firstrun"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/load"
	"github.com/jobsim/jobsim/sim/manifest"
	"github.com/jobsim/jobsim/sim/policy"
)

// assumeClasses returns a copy of the input with a PriorityClass of value 0 for each name that its pods use and its
// manifests lack, along with those names. The real cluster may have such a class, but a simulated cluster that
// has any class refuses all others. It adds none if a Cluster document lists the classes.
func assumeClasses(original *load.Input) (_ *load.Input, assumed []string) {
	var declared []string
	for _, p := range original.Policies {
		if class, ok := p.(*policy.PriorityClass); ok {
			declared = append(declared, class.Name)
		}
	}
	if len(declared) == 0 || len(original.Setup.Config(sim.Config{}).PriorityClasses) > 0 {
		return original, nil
	}
	in := *original
	for _, o := range in.Objects {
		class := &policy.PriorityClass{}
		class.Name = firstrun.PodSpec(o).PriorityClassName
		isReserved := strings.HasPrefix(class.Name, "system-")
		if class.Name != "" && !isReserved && !slices.Contains(declared, class.Name) && !slices.Contains(assumed, class.Name) {
			assumed = append(assumed, class.Name)
			in.Policies = append(slices.Clip(in.Policies), class)
			in.PolicyPlaces = append(slices.Clip(in.PolicyPlaces), manifest.Place{})
		}
	}
	return &in, assumed
}
