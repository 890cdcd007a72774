package forecast_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/forecast"
)

// obstaclesWithEvents leaves out the scheduling gate, which cannot be restored once it is removed. See gate_test.go.
var obstaclesWithEvents = slices.DeleteFunc(slices.Clone(obstacles), func(o obstacle) bool { return o.name == "gate" })

// A blockedCronJob is a random CronJob, and the obstacle that its runs meet.
type blockedCronJob struct {
	*cronjob.CronJob
	obstacle obstacle
	seed     uint64
	period   time.Duration
	deadline time.Duration // or 0 if there is none
}

func newBlockedCronJob(r *rand.Rand, seed uint64) blockedCronJob {
	b := blockedCronJob{seed: seed, obstacle: obstaclesWithEvents[seed%uint64(len(obstaclesWithEvents))]}
	pods := 1 + r.Int32N(2)
	j := job.New("j", "busybox:1").WithParallelism(pods).WithCompletions(pods)
	j = j.WithRestartPolicy([]pod.RestartPolicy{pod.RestartNever, pod.RestartOnFailure}[r.IntN(2)])
	j.Spec.Template.Spec.Containers[0].Command = []string{"sleep", "5"}
	if r.IntN(2) == 0 {
		seconds := 40 + r.Int64N(400)
		j = j.WithActiveDeadlineSeconds(seconds)
		b.deadline = time.Duration(seconds) * time.Second
	}
	minutes := 1 + r.IntN(10)
	b.period = time.Duration(minutes) * time.Minute
	policies := []cronjob.ConcurrencyPolicy{cronjob.AllowConcurrent, cronjob.ForbidConcurrent, cronjob.ReplaceConcurrent}
	b.CronJob = cronjob.New("c", fmt.Sprintf("*/%d * * * *", minutes), j).WithConcurrencyPolicy(policies[seed%3])
	return b
}

// forecastAt runs the CronJob for the given time, and then until it has a Job whose outcome is open. It returns
// the forecasts of such Jobs, and a text for a failure.
func (b blockedCronJob) forecastAt(t *testing.T, at time.Duration, spans ...span) (jobs []forecast.Job, about string) {
	c := b.obstacle.newCluster(t, b.seed, &b.Spec.JobTemplate.Spec.Template.Spec, spans...)
	require.NoError(t, c.Create(b.CronJob))
	require.NoError(t, c.RunFor(at))
	isOpen := func(j *job.Job) bool { return !j.Status.Finished() && !j.Status.IsTrue(job.FailureTarget) }
	for !slices.ContainsFunc(c.Jobs(""), isOpen) {
		require.NoError(t, c.RunFor(7*time.Second))
	}
	f := forecastOfCluster(t, c)
	about = fmt.Sprintf("seed %d, %s, %s, every %s, deadline %s, spans %v, at %s:\n%s",
		b.seed, b.obstacle.name, b.Spec.ConcurrencyPolicy, b.period, b.deadline, spans, c.Elapsed(), f)
	return slices.DeleteFunc(f.Jobs, func(j forecast.Job) bool { return !isOpen(c.Job("", j.Name)) }), about
}

func TestLastingObstacleOfACronJobIsStuck(t *testing.T) {
	for seed := range slow.Sample(72, 720) {
		r := rand.New(rand.NewPCG(seed, 5))
		b := newBlockedCronJob(r, seed)
		// The obstacle comes between two runs, and up to two healthy runs precede it.
		begins := time.Duration(r.IntN(3))*b.period + 30*time.Second
		at := begins + 5*time.Minute + b.period + time.Duration(r.Int64N(int64(10*time.Minute)))
		jobs, about := b.forecastAt(t, at, span{from: begins})
		for _, j := range jobs {
			assert.Equal(t, "Job "+j.Name+" is stuck.", j.Explanation[0], about)
			assert.Empty(t, j.DependsOn, about)
		}
	}
}

func TestObstacleThatEachRunGetsPastIsNeverStuck(t *testing.T) {
	heldUp := map[string]bool{}
	for seed := range slow.Sample(48, 480) {
		r := rand.New(rand.NewPCG(seed, 6))
		b := newBlockedCronJob(r, seed)
		// Retries come at doubling intervals, so a run may need twice as long as the obstacle lasts.
		lifetime := min(b.period, 5*time.Minute)
		if b.deadline > 0 {
			lifetime = min(lifetime, b.deadline)
		}
		lasts := 2*time.Second + time.Duration(r.Int64N(int64(lifetime/2-10*time.Second)))
		var spans []span
		for due := b.period; due <= 6*time.Minute+2*b.period; due += b.period {
			spans = append(spans, span{from: due - time.Second, until: due + lasts})
		}
		at := spans[len(spans)-1].until - time.Duration(1+r.Int64N(int64(lasts-time.Second))) // the last run is still waiting
		jobs, about := b.forecastAt(t, at, spans...)
		for _, j := range jobs {
			assert.Equal(t, "Job "+j.Name+" is held up.", j.Explanation[0], about)
			assert.Equal(t, "NewObstacle", j.DependsOn, about)
			heldUp[b.obstacle.name] = true
		}
	}
	assert.Len(t, heldUp, len(obstaclesWithEvents), "each obstacle must hold up some run")
}
