package load_test

import (
	"testing"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/load"
)

// BenchmarkFlaky measures one simulation of flaky.yaml, the unit of work in a sweep. Each iteration uses a
// different seed, and either creates a cluster or resets the previous cluster.
func BenchmarkFlaky(b *testing.B) {
	in, err := load.Files("../../examples/manifests/flaky.yaml")
	if err != nil {
		b.Fatal(err)
	}
	used := new(sim.Cluster)
	for _, way := range []struct {
		name  string
		start func(sim.Config) (*sim.Cluster, error)
	}{
		{"new", sim.New},
		{"reset", func(cfg sim.Config) (*sim.Cluster, error) { return used, used.Reset(cfg) }},
	} {
		b.Run(way.name, func(b *testing.B) {
			b.ReportAllocs()
			seed := uint64(0)
			for b.Loop() {
				seed++
				c, err := way.start(in.Config(sim.Config{Seed: seed}))
				if err == nil {
					err = c.Create(in.Objects...)
				}
				if err == nil {
					err = c.Run()
				}
				if err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
