package forecast_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/forecast"
	"github.com/jobsim/jobsim/sim/policy"
	"github.com/jobsim/jobsim/sim/workload"
)

// troubledCronJob starts a random CronJob. During one period within d, its Jobs may be refused, it
// may be suspended, or its controller may be down. interrupted reports the last two.
func troubledCronJob(t *testing.T, r *rand.Rand, d time.Duration) (c *sim.Cluster, interrupted bool) {
	j := job.New("j", "busybox:1").WithRestartPolicy(pod.RestartNever).WithBackoffLimit(r.Int32N(2))
	if r.IntN(5) == 0 {
		j.Spec.TTLSecondsAfterFinished = new(100 * r.Int32N(2))
	}
	policies := []cronjob.ConcurrencyPolicy{cronjob.AllowConcurrent, cronjob.ForbidConcurrent, cronjob.ForbidConcurrent, cronjob.ReplaceConcurrent}
	cj := cronjob.New("c", []string{"* * * * *", "*/5 * * * *", "1,4,30 * * * *"}[r.IntN(3)], j).WithConcurrencyPolicy(policies[r.IntN(4)])
	cj.Spec.FailedJobsHistoryLimit, cj.Spec.SuccessfulJobsHistoryLimit = new(r.Int32N(2)), new(r.Int32N(4))
	if r.IntN(2) == 0 {
		cj.Spec.StartingDeadlineSeconds = new(10 * r.Int64N(20))
	}
	does := fmt.Sprintf("30%% fail after 5s..%[1]ds else succeed after 5s..%[1]ds", []int{30, 200, 900}[r.IntN(3)])
	c, err := sim.New(sim.Config{Seed: r.Uint64(), Workload: workload.MustParseRun(does)})
	require.NoError(t, err)
	require.NoError(t, c.Create(cj))
	from, trouble := time.Duration(r.Int64N(int64(d))), r.IntN(4)
	for at, on := range map[time.Duration]bool{from: true, from + 1 + time.Duration(r.Int64N(int64(d/2))): false} {
		c.At(at, func(c *sim.Cluster) error {
			switch {
			case trouble == 0 && on:
				noJobs := policy.QuotaSpec{Hard: pod.ResourceList{"count/jobs.batch": "0"}}
				return c.Create(&policy.ResourceQuota{ObjectMeta: jobsim.ObjectMeta{Name: "q"}, Spec: noJobs})
			case trouble == 0:
				return c.Delete(policy.KindResourceQuota, "default", "q", jobsim.DeleteOptions{})
			case trouble == 1:
				return c.UpdateCronJob("", "c", func(cj *cronjob.CronJob) { cj.Spec.Suspend = &on })
			case trouble == 2 && on:
				return c.StopCronJobController()
			case trouble == 2:
				return c.StartCronJobController()
			}
			return nil
		})
	}
	return c, trouble == 1 || trouble == 2
}

// TestPastRunsMatchTheSlots cuts random runs of CronJobs, and checks each past run of the forecast.
func TestPastRunsMatchTheSlots(t *testing.T) {
	seen := map[string]int{}
	for seed := range slow.Sample(24, 300) {
		r := rand.New(rand.NewPCG(seed, 2))
		d := time.Duration(120+r.IntN(3000))*time.Second + 500*time.Millisecond
		c, interrupted := troubledCronJob(t, r, d)
		cut := cronJobCut{name: fmt.Sprint("seed ", seed), after: d, interrupted: interrupted, withEvents: r.IntN(4) > 0}
		for _, run := range checkPastRuns(t, c, cut).Runs {
			if seen[run.Outcome]++; run.Holdup != nil {
				seen[run.Holdup.Kind]++
			}
		}
	}
	for _, word := range []string{"Complete", "Failed", "Unfinished", "NoSuccess", "Missed", "Unknown", "HeldBack", "FailedCreate", "MissedDeadline"} {
		assert.Positive(t, seen[word], word)
	}
}

// Few random runs end with a Job that is overdue for no known reason, so this test has a fixed run that does.
func TestPastRunsWhileTheControllerIsDown(t *testing.T) {
	c := clusterAfter(t, cronjob.New("c", "*/5 * * * *", job.New("j", "busybox:1")), "succeed after 10s", 0)
	c.At(6*time.Minute, (*sim.Cluster).StopCronJobController)
	got := checkPastRuns(t, c, cronJobCut{name: "stopped controller", after: 23 * time.Minute, interrupted: true, withEvents: true})
	assert.Equal(t, &forecast.Cause{Kind: "AwaitsNextSync"}, got.Cause)
}

// A cronJobCut says when and how a run of a CronJob is exported.
type cronJobCut struct {
	name        string
	after       time.Duration
	interrupted bool // the CronJob may have been suspended, or its controller stopped
	withEvents  bool
}

// checkPastRuns runs c until the cut, and returns the forecast for its CronJob. It compares the forecast with the slots.
func checkPastRuns(t *testing.T, c *sim.Cluster, cut cronJobCut) forecast.CronJob {
	var all []sim.Slot
	for s, err := range c.Slots("default", "c", cut.after) {
		require.NoError(t, err)
		all = append(all, s)
	}
	objects := objectsOf(c)
	for _, e := range c.Events("") {
		if cut.withEvents {
			objects = append(objects, &e)
		}
	}
	f, err := forecast.Read(forecast.Options{Now: c.Now()}, export(t, objects))
	require.NoError(t, err, cut.name)
	got, about := f.CronJobs[0], fmt.Sprintf("%s:\n%s", cut.name, f)
	for _, run := range got.Runs {
		i := slices.IndexFunc(all, func(s sim.Slot) bool { return s.Time.Equal(run.Scheduled) })
		require.GreaterOrEqual(t, i, 0, "%s: %v is no slot", cut.name, run)
		checkRun(t, run, all[:i+1], cut.interrupted, fmt.Sprintf("%+v %+v\n%+v\n%s", run, run.Holdup, all[i], about))
	}
	if n := len(all); n > 0 && all[n-1].Job == "" && c.Now().Sub(all[n-1].Time) > time.Minute {
		require.NotEmpty(t, got.Runs, about)
		assert.Equal(t, "Missed", got.Runs[len(got.Runs)-1].Outcome, about)
		assert.NotRegexp(t, "next Job now", f.String(), about)
	}
	if got.Cause != nil && got.Cause.Kind == "AwaitsNextSync" && cut.withEvents {
		assert.True(t, cut.interrupted, about)
	}
	return got
}

// checkRun compares a run with the last of the slots.
func checkRun(t *testing.T, run forecast.Run, slots []sim.Slot, interrupted bool, about string) {
	s := slots[len(slots)-1]
	if run.Job != "" || run.Outcome != "Unknown" || run.Holdup != nil && run.Holdup.WaitsFor != "" {
		assert.Equal(t, s.Job, run.Job, about)
	}
	switch run.Outcome {
	case "Complete", "Failed":
		assert.EqualValues(t, run.Outcome, s.Result, about)
	case "Unfinished":
		assert.Equal(t, sim.SlotUnfinished, s.Result, about)
	case "NoSuccess":
		assert.Contains(t, []sim.SlotResult{sim.SlotFailed, sim.SlotReplaced, sim.SlotDeleted}, s.Result, about)
	}
	if run.Holdup == nil {
		return
	}
	if s.Job != "" {
		assert.NotEqual(t, "MissedDeadline", run.Holdup.Kind, about)
		assert.Greater(t, s.Start.Sub(s.Time), 100*time.Millisecond, about)
	} else if !interrupted {
		// A slot keeps one outcome, although it may have been held back, then refused, and then too late.
		want := map[string][]cronjob.SlotOutcome{
			"HeldBack":       {cronjob.SlotIsForbidden, cronjob.SlotMissesDeadline, cronjob.SlotFails},
			"FailedCreate":   {cronjob.SlotFails, cronjob.SlotMissesDeadline, cronjob.SlotIsForbidden},
			"MissedDeadline": {cronjob.SlotMissesDeadline, cronjob.SlotFails, cronjob.SlotIsForbidden, cronjob.SlotIsSuperseded, sim.SlotIsUnseen},
		}
		assert.Contains(t, want[run.Holdup.Kind], s.Outcome, about)
	}
	if run.Holdup.Kind == "FailedCreate" {
		assert.Contains(t, run.Holdup.Message, "exceeded quota", about)
	}
	if name := run.Holdup.WaitsFor; name != "" {
		blocker := slots[slices.IndexFunc(slots, func(s sim.Slot) bool { return s.Job == name })]
		assert.True(t, blocker.End.IsZero() || blocker.End.After(s.Time), about)
	}
}
