package sim_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

func init() {
	shapes = append(shapes, shape{"many-nodes", 1, podPerNode}, shape{"added-nodes", 1, addedNodes})
}

func smallNode(i int) sim.Node {
	return sim.Node{Name: fmt.Sprint("small-", i), Allocatable: pod.ResourceList{"cpu": "1"}}
}

// podPerNode runs n pods on n nodes.
func podPerNode(b *testing.B, n int) (*sim.Cluster, func()) {
	cfg := sim.Config{Workload: anHour}
	for i := range n {
		cfg.Nodes = append(cfg.Nodes, smallNode(i))
	}
	return oneJob(cfg, 1, requesting(pod.ResourceList{"cpu": "1"}))(b, n)
}

// addedNodes adds n nodes, one each second, to a cluster that runs n pods.
func addedNodes(b *testing.B, n int) (*sim.Cluster, func()) {
	c := newCluster(b, sim.Config{Workload: workload.Hang()}, task("bench", parallel(int32(n), int32(n))))
	require.NoError(b, c.RunFor(time.Hour))
	return c, func() {
		for i := range n {
			require.NoError(b, c.AddNode(smallNode(i)))
			require.NoError(b, c.RunFor(time.Second))
		}
	}
}
