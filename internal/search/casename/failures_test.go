package casename_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/search/casename"
	"github.com/jobsim/jobsim/sim/explore"
)

func TestWhichFailuresHaveEachTrait(t *testing.T) {
	var transient []string
	for _, d := range explore.Transient() {
		transient = append(transient, d.Name)
	}
	for trait, want := range map[casename.Trait][]string{
		casename.Transient:      append(transient, "dependency", "slow-sidecar"),
		casename.RestartsPod:    {"fail", "oom", "drain", "evict", "preempt", "delete", "lose-node", "suspend"},
		casename.SendsSIGTERM:   {"drain", "evict", "preempt", "delete", "lose-node", "suspend"},
		casename.DeletesPod:     {"drain", "delete"},
		casename.KeepsPodsApart: {"fail", "oom", "pull", "no-room", "dependency"},
		casename.HitsEveryJob:   {"no-room-ever", "hang-all", "bad-image-all"},
		casename.NeedsSchedule:  {"cron-down", "hang-all", "bad-image-all"},
	} {
		for _, d := range append(explore.All(), explore.Extra()...) {
			assert.Equal(t, slices.Contains(want, d.Name), casename.Is(d.Name, trait), "%s among %v", d.Name, want)
		}
	}
}
