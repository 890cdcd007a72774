package promises

import (
	"time"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
)

// These setups add trouble that is not part of a shape.
var (
	slowCluster = setup{Config: sim.Config{Latency: sim.Latency{Schedule: 2 * sec, Pull: 3 * sec, Start: 4 * sec}}}
	// unreliable fails about a third of the API calls in the first five minutes, some after they took effect.
	unreliable = setup{Config: sim.Config{Faults: []sim.Fault{
		{Component: sim.ComponentJobController, Kind: job.Kind, First: 3, Last: 3, Failure: sim.LateCrash},
		{Until: 5 * time.Minute, Chance: 0.2},
		{Until: 5 * time.Minute, Chance: 0.2, Failure: sim.LateTimeout},
	}}}
	rebooted         = setup{act: func(w *world) error { return w.RebootNode(sim.DefaultNode) }}
	kubeletRestarted = setup{act: func(w *world) error { return w.RestartKubelet(sim.DefaultNode) }}
	// troubled has all of these troubles.
	troubled = setup{
		Config: sim.Config{Latency: slowCluster.Latency, Faults: unreliable.Faults},
		act: func(w *world) error {
			w.At(w.Elapsed()+15*sec, func(*sim.Cluster) error { return kubeletRestarted.act(w) })
			return rebooted.act(w)
		},
	}
)

type trouble struct {
	name string
	setup
}

// troubles returns the setups to try with a shape. A plain go test tries only the one that has every trouble.
func troubles() []trouble {
	all := []trouble{
		{"all troubles", troubled},
		{"no trouble", setup{}},
		{"latencies", slowCluster},
		{"API faults", unreliable},
		{"a reboot", rebooted},
		{"a kubelet restart", kubeletRestarted},
	}
	if *allShapes || *only != "" {
		return all
	}
	return all[:1]
}

// steady is a workload without failures. Its first pods are running at actAt and at eventAt.
var steady = forMain(line("succeed after 1m"))
