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

// withStall returns the disruptions to try, given the user's choice. It adds support for "stall", a
// disruption that package explore does not know. If the user chose nothing, the result is
// [explore.Transient] plus the stall.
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
	// explore.Named("stall") returns a placeholder that has only a name. Replace it with the real stall.
	list := slices.Clone(chosen)
	for i, d := range list {
		if d.Name == stallName && isUnknownDisruption(d) {
			list[i] = stall
		}
	}
	return list
}

// isUnknownDisruption reports whether d has no action. [explore.Named] returns such a Disruption for a
// name that it does not know.
func isUnknownDisruption(d explore.Disruption) bool { return d.Do == nil }

// stall is the action of the stall disruption. It cuts off the target pod's node, and blocks the pod's
// program at its next step until stallTime has passed. A replacement pod can then overtake the program.
func (x *programSearch) stall(c *sim.Cluster, target explore.Target) error {
	if x.stuckStallCase != "" {
		// An earlier case got stuck at a mutex during its stall, so try no more stalls. The search takes
		// any APIError, even an empty one, to mean that the disruption could not happen.
		return new(sim.APIError)
	}
	loseNode := explore.Named("lose-node")[0]
	if err := loseNode.Do(c, target); err != nil {
		return err
	}
	x.current.podState(target.Pod).stalledUntil = c.Now().Add(stallTime)
	return nil
}
