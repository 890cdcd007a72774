package simtest

import (
	"slices"
	"time"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
)

// A stall holds up the steps of a pod on a lost node, so that its replacement overtakes it. Without
// it, a program that is quick, or whose steps take no time, would never run twice at once. It ends
// shortly before the node is back and sends SIGTERM.
const (
	stallName = "stall"
	stallTime = 9 * time.Minute
)

// withStall returns the disruptions to try: the chosen ones, or by default the transient ones and the
// stall. Package explore does not know the stall, so [explore.Named] returns only a placeholder for it,
// which withStall replaces.
func (x *programSearch) withStall(chosen []explore.Disruption) []explore.Disruption {
	stall := explore.Disruption{
		Name: stallName,
		Text: "a node is lost for 10m, and the program stalls for 9m",
		On:   explore.EachPod,
		Do:   x.stall,
	}
	if len(chosen) == 0 {
		return append(explore.Transient(), stall)
	}
	list := slices.Clone(chosen)
	for i, d := range list {
		if d.Name == stallName && isPlaceholder(d) {
			list[i] = stall
		}
	}
	return list
}

// isPlaceholder reports whether d has nothing to do, as when [explore.Named] does not know its name.
func isPlaceholder(d explore.Disruption) bool { return d.Do == nil }

// stall loses the node of the target pod, and makes the pod's steps wait for stallTime.
func (x *programSearch) stall(c *sim.Cluster, target explore.Target) error {
	if x.blockedStall != "" { // an earlier stall has stopped the clock, and so might this one
		return new(sim.APIError) // the search takes this for a refusal, and leaves the case out
	}
	loseNode := explore.Named("lose-node")[0]
	if err := loseNode.Do(c, target); err != nil {
		return err
	}
	x.world.podState(target.Pod).stalledUntil = c.Now().Add(stallTime)
	return nil
}
