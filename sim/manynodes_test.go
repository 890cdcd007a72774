package sim_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// While nodes and pods come and go, each pod gets the first of the open nodes with the fewest pods.
func TestEmptiestOfManyNodes(t *testing.T) {
	type node struct {
		name     string
		pods     int
		cordoned bool
	}
	nodes, placed := []*node{{name: sim.DefaultNode}}, map[int]*node{}
	c, r := newCluster(t, sim.Config{Workload: workload.Hang()}), rand.New(rand.NewPCG(1, 2))
	for i := range 2000 {
		switch other := r.IntN(len(nodes)); r.IntN(20) {
		case 0, 1:
			n := &node{name: fmt.Sprint("n", i), cordoned: r.IntN(4) == 0}
			nodes = append(nodes, n)
			require.NoError(t, c.AddNode(sim.Node{Name: n.name, Unschedulable: n.cordoned}))
			require.ErrorContains(t, c.AddNode(sim.Node{Name: n.name}), "Duplicate value")
		case 2:
			if other > 0 {
				require.NoError(t, c.RemoveNode(nodes[other].name))
				require.Error(t, c.Cordon(nodes[other].name))
				nodes = slices.Delete(nodes, other, other+1)
			}
		case 3, 4, 5, 6, 7, 8:
			if k := r.IntN(i + 1); slices.Contains(nodes, placed[k]) {
				require.NoError(t, c.DeletePod("default", labelledPod(k).Name, new(int64(0))))
				placed[k].pods--
				delete(placed, k)
			}
		default:
			want := nodes[0]
			for _, n := range nodes {
				if !n.cordoned && n.pods < want.pods {
					want = n
				}
			}
			p := labelledPod(i)
			require.NoError(t, c.Create(p))
			require.NoError(t, c.RunFor(time.Second))
			require.Equal(t, want.name, c.Pod("default", p.Name).Spec.NodeName)
			want.pods++
			placed[i] = want
		}
	}
}
