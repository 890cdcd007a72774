package verdicts_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/manifest"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/workload"
)

// These tests check that no case reports a result although its failure did nothing.

var avoidsNode1 = trait{name: "avoids-node-1", pod: "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: " +
	"{nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: NotIn, values: [node-1]}]}]}}},"}

// placements returns a trait for each way in which a pod can choose its node.
func placements() []trait {
	list := []trait{plain, avoidsNode1}
	for _, name := range []string{"label", "host-name", "two-hosts", "node-name", "tolerates-all", "beside", "one-node"} {
		list = append(list, traitNamed(name))
	}
	return list
}

func traitNamed(name string) trait {
	return traits[slices.IndexFunc(traits, func(tr trait) bool { return tr.name == name })]
}

// harmless is the one failure that must change nothing: a restarted Job controller carries on from the stored objects.
const harmless = "restart"

func TestEachFailureOfWhatifTakesEffect(t *testing.T) {
	for _, tr := range placements() {
		for _, kind := range []string{"Job", "CronJob"} {
			t.Run(kind+"/"+tr.name, func(t *testing.T) {
				if tr.name != plain.name {
					slow.Test(t)
				}
				clitest.InRepository(t, tr.files(kind))
				var unaffected []string
				for _, v := range askWhatif(t) {
					if v.answer == job.ReasonCompletionsReached { // without a delay or a consequence
						unaffected = append(unaffected, strings.TrimPrefix(v.command, failurePrefix))
					}
				}
				assert.Equal(t, []string{harmless}, unaffected)
			})
		}
	}
}

// longestRuns returns how long the Job takes undisturbed, and at most under the failure. It reports whether the Job
// completes in every case.
func longestRuns(t *testing.T, tr trait, d explore.Disruption) (undisturbed, longest time.Duration, completes bool) {
	read, err := manifest.Read("j.yaml", []byte(tr.manifest("Job")))
	require.NoError(t, err)
	var durations []time.Duration
	completes = true
	simtest.Explore(t, manifest.Of[*job.Job](read)[0], workload.MustParseRun("succeed after 4m"), func(_ testing.TB, r sim.Result) {
		durations = append(durations, r.Duration)
		completes = completes && r.Status == job.Complete
	}, d)
	return durations[0], slices.Max(durations), completes
}

func TestEachFailureOfExploreTakesEffect(t *testing.T) {
	for _, tr := range placements() {
		for _, d := range append(explore.All(), explore.Named("no-room-ever")...) {
			if d.Name == harmless || d.Name == "cron-down" {
				continue
			}
			t.Run(tr.name+"/"+d.Name, func(t *testing.T) {
				undisturbed, longest, completes := longestRuns(t, tr, d)
				assert.True(t, longest > undisturbed || !completes, "every case completes within %v", undisturbed)
			})
		}
	}
}

func TestAPodOnAnAssumedNodeMovesToASpare(t *testing.T) {
	drain := explore.Named("drain")[0]
	_, want, _ := longestRuns(t, plain, drain)
	_, got, _ := longestRuns(t, avoidsNode1, drain)
	assert.Equal(t, want, got)
}

func TestTheGateFailsAPinnedCronJobWithoutADeadline(t *testing.T) {
	for _, name := range []string{"host-name", "two-hosts"} {
		tr := traitNamed(name)
		clitest.InRepository(t, tr.files("CronJob"))
		assert.Equal(t, "status 1; j blocksLaterRuns", askGate(t).answer, name)

		tr.job = "activeDeadlineSeconds: 1800,"
		clitest.InRepository(t, tr.files("CronJob"))
		assert.Equal(t, "status 0", askGate(t).answer, name)
	}
}
