package outage

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestZones(t *testing.T) {
	const s = time.Second
	// A step is one call of Look. step.nodes and step.after show the nodes before and after the call, and step.again
	// is the time that Look should return. Each character is a node: "." is healthy, "s" is unresponsive, and "T" is
	// unresponsive and tainted. "/" separates zones.
	type step struct {
		at    time.Duration
		nodes string
		after string
		again time.Duration
	}
	for _, test := range []struct {
		why   string
		steps []step
	}{
		{"one of two, and back", []step{{0, "s.", "T.", Never}, {5 * s, "..", "..", Never}}},
		{"two of three: the second waits ten seconds", []step{{0, "ss.", "Ts.", 10 * s}, {9 * s, "Ts.", "Ts.", 10 * s}, {10 * s, "Ts.", "TT.", Never}}},
		{"the only one: nothing is evicted", []step{{0, "s", "s", Never}}},
		{"the last one too: the others lose their taint", []step{{0, "s.", "T.", Never}, {60 * s, "Ts", "ss", Never}}},
		{"one of all is back: the others wait ten seconds", []step{{0, "ss", "ss", Never}, {60 * s, "s.", "s.", 70 * s}, {70 * s, "s.", "T.", Never}}},
		{"three of five: those that have the taint keep it", []step{{0, "s....", "T....", Never}, {1 * s, "Tss..", "Tss..", Never}, {60 * s, "Ts...", "Ts...", 70 * s}}},
		{"all of one zone: at the usual pace", []step{{0, "sss/..", "Tss/..", 10 * s}, {10 * s, "Tss/..", "TTs/..", 20 * s}, {20 * s, "TTs/..", "TTT/..", Never}}},
		{"most of one zone: none there, and at the usual pace in the other", []step{{0, "sss../ss.", "sss../Ts.", 10 * s}}},
		{"all zones: none, until a node is back", []step{{0, "s/.", "T/.", Never}, {60 * s, "T/s", "s/s", Never}, {90 * s, "s/.", "s/.", 100 * s}}},
		{"the other zone is gone: it goes on", []step{{0, "ss/.", "Ts/.", 10 * s}, {5 * s, "Ts", "Ts", 10 * s}}},
	} {
		t.Run(test.why, func(t *testing.T) {
			var z Zones
			for _, step := range test.steps {
				var nodes []Node
				for i, zone := range strings.Split(step.nodes, "/") {
					for _, c := range zone {
						nodes = append(nodes, Node{Zone: strconv.Itoa(i), Silent: c != '.', Tainted: c == 'T'})
					}
				}
				again := z.Look(step.at, nodes)
				after := ""
				for i, n := range nodes {
					if i > 0 && n.Zone != nodes[i-1].Zone {
						after += "/"
					}
					after += map[[2]bool]string{{}: ".", {true, false}: "s", {true, true}: "T"}[[2]bool{n.Silent, n.Tainted}]
				}
				assert.Equal(t, step.after, after, "at %s", step.at)
				assert.Equal(t, step.again, again, "at %s", step.at)
			}
		})
	}
}

// If two thirds of the nodes in a large cluster (over 50 nodes) are unresponsive, one node is tainted every 100
// seconds.
func TestALargeCluster(t *testing.T) {
	var z Zones
	nodes := make([]Node, 60)
	for i := range 40 {
		nodes[i].Silent = true
	}
	assert.Equal(t, 100*time.Second, z.Look(0, nodes))
	assert.True(t, nodes[0].Tainted)
	assert.False(t, nodes[1].Tainted)
}
