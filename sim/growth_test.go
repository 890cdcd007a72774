package sim_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestTheExplanationShowsHowABackOffGrows(t *testing.T) {
	const ofRestarts, ofPods = "0s, 10s, 20s, 40s, 1m20s and 2m40s", "10s, 20s, 40s, 1m20s, 2m40s and 5m20s"
	never := job.New("a", "app")
	onFailure := never.WithRestartPolicy(pod.RestartOnFailure)
	for want, j := range map[string]*job.Job{
		"The kubelet waited " + ofRestarts + " before the restarts":                           onFailure.WithBackoffLimit(6),
		"2m40s, 5m and 5m before the restarts":                                                onFailure.WithBackoffLimit(8),
		"The kubelet waited " + ofRestarts + ", then 5m before each of the other 3 restarts":  onFailure.WithBackoffLimit(9),
		"The kubelet waited " + ofRestarts + ", then 5m before each of the other 294 restart": onFailure.WithBackoffLimit(300),
		"is cut, the kubelet waited " + ofRestarts + ", then 5m before each of the other":     onFailure.WithBackoffLimit(2000),
		"The Job controller waited " + ofPods + ", then 10m before each of the other 4 repl":  never.WithBackoffLimit(10),
		"is cut, the Job controller waited " + ofPods + ", then 10m before each of the other": never.WithBackoffLimit(2000),
		// Three pods share each wait, so the sentence must not count waits.
		"waited 40s to 10m before each of the 18 replacement pods": never.WithBackoffLimit(20).WithCompletions(3).WithParallelism(3),
	} {
		r, err := sim.RunJob(j, workload.MustParseRun("fail after 5s"))
		require.NoError(t, err)
		assert.Contains(t, r.String(), want)
	}
}
