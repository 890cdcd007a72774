package sched_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/sched"
	"github.com/jobsim/jobsim/sim/workload"
)

// A scheduler that retries its queue only on the changed nodes leaves no pod waiting that fits.
func TestChangedListsEveryNodeThatMayHelp(t *testing.T) {
	for seed := range uint64(40) {
		var queue []*sched.Pod
		live := map[*sched.Pod]bool{}
		cfg := config(schedule(func(r *sched.Round) error {
			for _, p := range r.Left() {
				require.True(t, live[p], "seed %d: %s leaves once, after it has arrived", seed, p)
				delete(live, p)
			}
			place := func(p *sched.Pod, nodes []*sched.Node) bool {
				i := slices.IndexFunc(nodes, func(n *sched.Node) bool { return n.Fits(p) })
				return !p.Waiting() || i >= 0 && r.Bind(p, nodes[i]) == nil
			}
			queue = slices.DeleteFunc(queue, func(p *sched.Pod) bool { return place(p, r.Changed()) })
			for _, p := range r.Arrived() {
				if live[p] = true; !place(p, r.Nodes()) {
					queue = append(queue, p)
				}
			}
			return nil
		}))
		cfg.Seed, cfg.Workload = seed, workload.MustParseRun("20% fail after 1m..20m")
		c, random := start(t, cfg), rand.New(rand.NewPCG(seed, 0))
		for i := range 30 {
			j := newJob(fmt.Sprint("j", i), fmt.Sprint(1+random.IntN(2)), 1+random.Int32N(3)).WithActiveDeadlineSeconds(3600)
			terms := []pod.PodAffinityTerm{{TopologyKey: "zone", LabelSelector: &jobsim.LabelSelector{}}}
			switch spec := &j.Spec.Template.Spec; random.IntN(3 + 5*int(seed%2)) {
			case 0:
				spec.Extra = nil
			case 3:
				spec.Affinity = &pod.Affinity{PodAffinity: &pod.PodAffinity{RequiredDuringSchedulingIgnoredDuringExecution: terms}}
			case 4:
				spec.Affinity = &pod.Affinity{PodAntiAffinity: &pod.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: terms}}
			}
			require.NoError(t, c.Create(j))
			add := func(name string) error {
				return c.AddNode(sim.Node{Name: name, Allocatable: cpus("3"), Labels: map[string]string{"zone": "z"}})
			}
			shutDown := func(name string) error { return c.ShutdownNode(name, 0) }
			changes := []func(string) error{add, add, c.RemoveNode, c.Cordon, c.Uncordon, c.LoseNode, c.RecoverNode, c.RecoverNode, shutDown}
			_ = changes[random.IntN(len(changes))](string(rune('a' + random.IntN(4)))) // many changes do not apply to the node
			for range 5 {
				require.NoError(t, c.RunFor(time.Duration(random.IntN(200))*time.Second))
				_, fitting := c.Unbound()
				require.Zero(t, fitting, "seed %d at %s", seed, c.Elapsed())
			}
		}
		if c.Run() == nil {
			require.Empty(t, live, "seed %d", seed)
		}
	}
}
