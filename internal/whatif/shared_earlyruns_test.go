package whatif

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/util/hidden"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
)

func TestOthersGoOnIfAStuckJobNeedsANeighbor(t *testing.T) {
	neighbor := hourly(labelled(pay, "wiki"))
	for _, needsNeighbor := range []bool{false, true} {
		j := pay
		if needsNeighbor {
			j = beside(pay, selectorOf("wiki"))
		}
		in := undescribed(j, neighbor)
		in.Config.Nodes = []sim.Node{{Name: "a"}}
		var search explore.Search
		in.Subject().tune(&search, &baseline{Case: new(Case)})
		assert.Equal(t, !needsNeighbor, hidden.Of(&search).PausesBesideStuckJob)
	}
}
