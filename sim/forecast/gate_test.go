package forecast_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// stateBehindGate runs a CronJob whose pods have a scheduling gate, and returns the first line about the run that
// starts after an hour. Each pod loses its gate after the given wait, or never if that is 0.
func stateBehindGate(t *testing.T, cronJob *cronjob.CronJob, wait time.Duration) (state string) {
	cronJob.Spec.JobTemplate.Spec.Template.Spec.SchedulingGates = []pod.SchedulingGate{{Name: "example.com/gate"}}
	c, err := sim.New(sim.Config{Workload: workload.MustParseRun("succeed after 1h")})
	require.NoError(t, err)
	c.Watch(func(e sim.WatchEvent) {
		if p, ok := e.Object.(*pod.Pod); ok && e.Type == sim.Added && wait > 0 {
			c.At(c.Elapsed()+wait, func(c *sim.Cluster) error {
				return c.Update(pod.Kind, p.Namespace, p.Name, func(o jobsim.Object) { o.(*pod.Pod).Spec.SchedulingGates = nil })
			})
		}
	})
	require.NoError(t, c.Create(cronJob))
	require.NoError(t, c.RunFor(time.Hour+10*time.Second))
	jobs := forecastOfCluster(t, c).Jobs
	return jobs[len(jobs)-1].Explanation[0]
}

func TestRunsBehindAGateCountTowardAWait(t *testing.T) {
	for name, test := range map[string]struct {
		schedule string
		policy   cronjob.ConcurrencyPolicy
		deadline int64
	}{
		"replaced every two minutes": {schedule: "*/2 * * * *", policy: cronjob.ReplaceConcurrent},
		"replaced every half hour":   {schedule: "*/30 * * * *", policy: cronjob.ReplaceConcurrent},
		"a short deadline":           {schedule: "*/10 * * * *", policy: cronjob.ForbidConcurrent, deadline: 120},
		"runs that pile up":          {schedule: "*/20 * * * *", policy: cronjob.AllowConcurrent},
	} {
		t.Run(name, func(t *testing.T) {
			j := job.New("j", "app:1")
			if test.deadline > 0 {
				j = j.WithActiveDeadlineSeconds(test.deadline)
			}
			cronJob := cronjob.New("c", test.schedule, j).WithConcurrencyPolicy(test.policy)
			assert.Contains(t, stateBehindGate(t, cronJob, 0), "is stuck.")
			assert.Contains(t, stateBehindGate(t, cronJob, 30*time.Second), "is held up.", "each earlier run got past the gate")
		})
	}
}

func TestFirstRunBehindAGateIsHeldUp(t *testing.T) {
	assert.Contains(t, stateBehindGate(t, cronjob.New("c", "0 1 * * *", job.New("j", "app:1")), 0), "is held up.")
}
