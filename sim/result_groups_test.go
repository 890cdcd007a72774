package sim_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// A CronJob's summary explains only the first Job of each group. A later Job with a doubtful success must
// therefore not join the group of the clean ones.
func TestSummaryTellsApartADoubtfulSuccess(t *testing.T) {
	for name, c := range map[string]struct {
		third  workload.Workload
		evicts bool
		want   string
	}{
		"a killed child": {
			third: workload.OOMKilledChild(),
			want:  "The kernel killed one of its processes",
		},
		"exit code 0 on SIGTERM": {
			third: workload.OnTerm(workload.Termination{}, workload.Hang()), evicts: true,
			want: "exited 0 after SIGTERM",
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := workload.Func(func(a workload.Attempt) workload.Outcome {
				if a.Created.Hour() == 3 {
					return c.third.Run(a)
				}
				return workload.Default().Run(a)
			})
			cluster := newCluster(t, sim.Config{Workload: w}, cronjob.New("report", "@hourly", job.New("report", "app")))
			if c.evicts {
				cluster.At(190*time.Minute, func(c *sim.Cluster) error { return c.DrainNode(sim.DefaultNode) })
			}
			require.NoError(t, cluster.RunFor(200*time.Minute))
			summary := cluster.ExplainCronJob("", "report")
			assert.Contains(t, summary, "created 3 Jobs: 3 completed.\n2 Jobs completed after")
			assert.Contains(t, summary, c.want)
		})
	}
}

func TestFailuresAreGroupedWithoutTheDetailsOfEachPod(t *testing.T) {
	explain := func(message func(workload.Attempt) string) string {
		w := workload.Func(func(a workload.Attempt) workload.Outcome {
			return workload.Outcome{Reason: "UnexpectedAdmissionError", AdmissionError: message(a)}
		})
		return resultOf(t, job.New("a", "app").WithBackoffLimit(1), w).String()
	}
	sameCause := explain(func(a workload.Attempt) string { return "no device for " + a.Pod })
	assert.Contains(t, sameCause, "2 pods failed")
	assert.Contains(t, sameCause, "for example: ")

	twoCauses := explain(func(a workload.Attempt) string { return []string{"no device", "no socket"}[a.Replica-1] })
	assert.Equal(t, 2, strings.Count(twoCauses, "\nPod a-"), twoCauses)
}
