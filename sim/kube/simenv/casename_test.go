package simenv

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/sim/explore"
)

// A case name must replay the same run wherever it is used.
func TestCaseNameDecidesTheOrderOfPods(t *testing.T) {
	for want, names := range map[bool]string{
		true: "fail pull delete hang dependency slow-sidecar no-room-ever hang-all read-fails watch-ends late-watch retries-fail my-fault",
		false: "oom no-room drain evict preempt lose-node suspend restart cron-down fail-always bad-image node-gone " +
			"no-exit bad-image-all ttl write-fails write-timeout my-outage",
	} {
		for name := range strings.FieldsSeq(names) {
			assert.Equal(t, want, parseCase(name+"@2.5s+oom@3s").newestPodSortsFirst(), name)
			assert.Equal(t, want, parseCase(name+"@delete/pods/generated-1").newestPodSortsFirst(), name)
			assert.Equal(t, !want, parseCase(name+"@1m1s:pod=2+ignore-sigterm").newestPodSortsFirst(), name)
		}
	}
	assert.True(t, parseCase("none").newestPodSortsFirst())
}

func TestWhichCasesLast(t *testing.T) {
	for names, want := range map[string]struct{ lasts, blocks bool }{
		"pull no-room ttl": {false, false},
		"node-gone fail-always retries-fail jobs-fail":               {true, false},
		"bad-image hang no-room-ever no-exit hang-all bad-image-all": {true, true},
	} {
		for name := range strings.FieldsSeq(names) {
			spec := parseCase("oom@1s+" + name + "@2s")
			assert.Equal(t, want.lasts, spec.isLasting(), name)
			assert.Equal(t, want.blocks, spec.blocksJob(), name)
		}
	}
}

func TestPackageExploreKnowsTheNamesOfFailures(t *testing.T) {
	for _, d := range explore.Named(suspendName, failAlwaysName, hangName, badImageName, nodeGoneName,
		noRoomEverName, noExitName, hangAllName, badImageAllName, badMainImage) {
		assert.NotNil(t, d.Do, d.Name)
	}
}
