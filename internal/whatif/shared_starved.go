package whatif

import (
	"slices"
	"time"

	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
)

// A run is starved if other Jobs have kept it waiting for days when the search gives it up. It may still start later.

// occupantsOf returns the sorted names, such as "CronJob ingest", of the Jobs and CronJobs whose pods are on a node. It
// leaves out the Job or CronJob that waits.
func occupantsOf(c *sim.Cluster, waiting explore.ID) (names []string) {
	for _, p := range c.Pods("") {
		owner := p.ControllerOf()
		if owner == nil || p.IsTerminal() || p.Spec.NodeName == "" {
			continue
		}
		id := explore.ID{Kind: job.Kind, Namespace: p.Namespace, Name: owner.Name}
		if j := c.Job(id.Namespace, id.Name); j != nil && j.ControllerOf() != nil {
			id.Kind, id.Name = j.ControllerOf().Kind, j.ControllerOf().Name
		}
		if id != waiting {
			names = append(names, id.Kind+" "+id.Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// listOccupants returns a phrase with the first few results of occupantsOf.
func listOccupants(names []string) string {
	const maxNames = 3
	return legible.List(legible.Items(names, maxNames))
}

// isStarved reports whether the case is an undisturbed run that still waited behind other Jobs when it was given up.
func (c *Case) isStarved() bool { return len(c.waitsBehind) > 0 }

// describeStarvation returns the summary of a starved run.
func (c *Case) describeStarvation() string {
	return "still waits after " + legible.Count(int(c.took/(24*time.Hour)), "day") + ", behind " + listOccupants(c.waitsBehind)
}

// explainStarvation returns sentences that say what is known about a starved run.
func (c *Case) explainStarvation() string {
	return "The run " + c.describeStarvation() + ". It was not followed further, so it may still start later."
}
