package forecast_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// checkBothReports runs the Job for five minutes. Its own explanation and the diagnosis of its export must both say want.
func checkBothReports(t *testing.T, j *job.Job, w workload.Workload, want string) {
	c, err := sim.New(sim.Config{Workload: w})
	require.NoError(t, err)
	require.NoError(t, c.Create(j))
	require.NoError(t, c.RunFor(5*time.Minute))
	assert.Contains(t, c.Result("", j.Name).String(), want)
	assert.Contains(t, forecastOfCluster(t, c).String(), want)
}

func TestRunAndExportNameTheProbeThatStoppedOneOfTwoContainers(t *testing.T) {
	j := job.New("j", "app:1").WithRestartPolicy(pod.RestartNever)
	hangs := []string{"sleep", "infinity"}
	j.Spec.Template.Spec.Containers = []pod.Container{
		{Name: "main", Image: "app:1", Command: hangs, LivenessProbe: &pod.Probe{Exec: &pod.ExecAction{Command: []string{"false"}}}},
		{Name: "helper", Image: "app:1", Command: hangs},
	}
	checkBothReports(t, j, workload.FromCommand(), "although container main failed its liveness probe")
}

func TestRunAndExportQuoteTheCauseOfAPullError(t *testing.T) {
	const message = `failed to pull and unpack image "app:1": failed to resolve reference "app:1": no match for platform in manifest: not found`
	w := workload.Func(func(workload.Attempt) workload.Outcome { return workload.Outcome{PullError: message} })
	checkBothReports(t, job.New("j", "app:1"), w, "no match for platform in manifest: not found")
}
