package forecast_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/forecast"
	"github.com/jobsim/jobsim/sim/workload"
)

func clusterAfter(t *testing.T, o jobsim.Object, does string, d time.Duration) *sim.Cluster {
	t.Helper()
	c, err := sim.New(sim.Config{Workload: workload.MustParseRun(does), NumberedPods: true})
	require.NoError(t, err)
	require.NoError(t, c.Create(o))
	require.NoError(t, c.RunFor(d))
	return c
}

func TestText(t *testing.T) {
	never := job.New("j", "busybox:1").WithRestartPolicy(pod.RestartNever)
	onFailure := never.WithRestartPolicy(pod.RestartOnFailure)
	perIndex := never.WithCompletions(2).WithParallelism(2).WithCompletionMode(job.Indexed).WithBackoffLimitPerIndex(2)
	unschedulable := never.WithActiveDeadlineSeconds(600)
	unschedulable.Spec.Template.Spec.NodeSelector = map[string]string{"kubernetes.io/hostname": "other"}
	cron := cronjob.New("c", "*/5 * * * *", never)
	const fails = "fail after 20s"
	for name, test := range map[string]struct {
		object   jobsim.Object
		does     string
		seconds  time.Duration
		omit, do string // omit is a kind or a name
		want     []string
	}{
		"back-off": {object: never, does: fails, seconds: 105, want: []string{
			"failed 3 of its 7 attempts; exit code 1", "next pod is due at 00:02:10 (in 25s), 40s after the last failure",
			"fails after about 20s, as they have so far, the Job fails at 00:12:51 (in 11m6s), after 4 more pods: BackoffLimitExceeded",
		}},
		"running": {object: never, does: fails, seconds: 75, want: []string{"since 00:01:10", "fails at 00:12:51", "In that case, the next pod is due at 00:02:10"}},
		"crash loop": {object: onFailure, does: "oomKilled after 20s", seconds: 115, want: []string{
			"3 restarts (it fails at restart 6); exit code 137 (OOMKilled)", "The next restart is due at 00:02:30 (in 35s), 40s after", "fails at 00:07:12",
		}},
		"outlasts":      {object: never, does: "fail after 20s, hang", seconds: 300, want: []string{"has outlasted the usual 20s"}},
		"per index":     {object: perIndex, does: fails, seconds: 55, want: []string{"Index 1 has had 2 failed pods (it fails at 3)", "FailedIndexes (0,1)"}},
		"mixed":         {object: never.WithCompletions(9), does: "fail after 5s, succeed after 5s", seconds: 35, want: []string{"succeeds after about 5s, as some have", "in different ways"}},
		"decided":       {object: never.WithActiveDeadlineSeconds(120), does: fails, seconds: 105, want: []string{"already decided: the Job fails at 00:02:00"}},
		"no attempt":    {object: never, does: "hang", seconds: 60, want: []string{"no finished attempt", "If they hang, the Job never ends."}},
		"image":         {object: never, does: "imageCannotBePulled", seconds: 60, want: []string{"(ImagePullBackOff)", "If nothing changes, the Job never ends."}},
		"image fixed":   {object: never, does: "imageCannotBePulled", seconds: 60, do: "succeed", want: []string{"completes at 00:01:01", "do so now"}},
		"unschedulable": {object: unschedulable, does: "succeed", seconds: 60, want: []string{"Pending without a node: 0/1 nodes", "fails at 00:10:01 (in 9m1s): DeadlineExceeded"}},
		"suspended":     {object: never.WithSuspend(true), does: fails, seconds: 60, want: []string{"The Job is suspended."}},
		"finished":      {object: never, does: "succeed", seconds: 60, want: []string{"already completed at 2026-01-01T00:00:01Z", "nothing left to forecast"}},
		"no limit":      {object: never.WithBackoffLimit(1 << 30), does: fails, seconds: 25, want: []string{"where the simulation stops"}},
		"deleted pod": {object: never, does: fails, seconds: 105, omit: "j-00001", do: "fail x3, succeed after 1s", want: []string{
			"counts 1 finished pod that the input does not have", "next pod is due at 00:02:10", "completes at 00:02:11",
		}},
		"without pods": {object: never, does: "hang", seconds: 60, omit: pod.Kind, want: []string{"counts 1 active pod"}},
		"forbid": {object: cron.WithConcurrencyPolicy(cronjob.ForbidConcurrent), does: fails, seconds: 405, want: []string{
			"skips its run at 00:10:00 (in 3m15s), because concurrencyPolicy is Forbid", "next Job starts at 00:17:51 (in 11m6s), for the run of 00:15:00",
		}},
		"forbid, late":      {object: cron.WithConcurrencyPolicy(cronjob.ForbidConcurrent), does: fails, seconds: 750, want: []string{"starts its run of 00:15:00 late"}},
		"replace":           {object: cron.WithConcurrencyPolicy(cronjob.ReplaceConcurrent), does: fails, seconds: 405, want: []string{"is replaced by the next Job of its CronJob at 00:10:00"}},
		"without CronJob":   {object: cron, does: fails, seconds: 405, omit: cronjob.Kind, want: []string{"fails at 00:17:51", "CronJob c is not in the input"}},
		"only CronJob":      {object: cron, does: fails, seconds: 405, omit: job.Kind, want: []string{"starts its next Job at 00:10:00", "assumes that it has ended"}},
		"suspended CronJob": {object: cron.WithSuspend(true), does: fails, seconds: 60, want: []string{"is suspended, so it has no next run"}},
	} {
		t.Run(name, func(t *testing.T) {
			c := clusterAfter(t, test.object, test.does, test.seconds*time.Second)
			objects := slices.DeleteFunc(export(t, c), func(o jobsim.Object) bool {
				return o.GetTypeMeta().Kind == test.omit || o.GetObjectMeta().Name == test.omit
			})
			o := forecast.Options{Now: c.Now()}
			if test.do != "" {
				o.Workload = workload.MustParseRun(test.do)
			}
			f, err := forecast.From(objects, o)
			require.NoError(t, err)
			for _, want := range test.want {
				assert.Contains(t, f.String(), want)
			}
		})
	}
}

func TestTerminatingPod(t *testing.T) {
	w := workload.IgnoreTerm(workload.MustParseRun("fail after 10m"))
	c, err := sim.New(sim.Config{Workload: w, NumberedPods: true})
	require.NoError(t, err)
	require.NoError(t, c.Create(job.New("j", "busybox:1").WithRestartPolicy(pod.RestartNever).WithBackoffLimit(1)))
	require.NoError(t, c.RunFor(time.Minute))
	require.NoError(t, c.DeletePod("", "j-00001", nil))
	require.NoError(t, c.RunFor(5*time.Second))
	f, err := forecast.From(export(t, c), forecast.Options{Now: c.Now(), Workload: w})
	require.NoError(t, err)
	require.NoError(t, c.Run())
	assert.Contains(t, f.String(), "Pod j-00001 is being deleted")
	assert.Equal(t, 1, f.Jobs[0].End.NewPods)
	assert.WithinDuration(t, c.Start().Add(c.Result("", "j").Duration), f.Jobs[0].End.At, 2*time.Second)
}

// Someone who looks into a failing Job may have run kubectl debug on its pod.
func TestEphemeralContainer(t *testing.T) {
	objects := export(t, clusterAfter(t, job.New("j", "busybox:1"), "hang", time.Minute))
	const spec = `{"nodeName": "real", "containers": [{"name": "j", "image": "busybox:1"}], "ephemeralContainers": [{"name": "debugger", "image": "busybox:1"}]}`
	require.NoError(t, objects[1].(*pod.Pod).Spec.UnmarshalJSON([]byte(spec)))
	f, err := forecast.From(objects, forecast.Options{})
	require.NoError(t, err)
	assert.Contains(t, f.String(), "has been running container j")
}

func TestOdds(t *testing.T) {
	j := job.New("j", "busybox:1").WithRestartPolicy(pod.RestartNever).WithBackoffLimit(1)
	c := clusterAfter(t, j, "hang", time.Minute)
	w := workload.Chance(0.5, workload.MustParseRun("fail after 2m"), workload.MustParseRun("succeed after 10s"))
	f, err := forecast.From(export(t, c), forecast.Options{Now: c.Now(), Workload: w})
	require.NoError(t, err)
	// The running attempt is too old to succeed, so only the second attempt can.
	assert.InDelta(t, 0.5, f.Jobs[0].Odds.Complete.P, 0.05)
	assert.Equal(t, c.Start().Add(251*time.Second), f.Jobs[0].Odds.P95)
}

func TestBadInput(t *testing.T) {
	const aJob = "{apiVersion: batch/v1, kind: Job, metadata: {name: j, creationTimestamp: '2026-01-01T00:00:00Z'}}\n"
	for input, want := range map[string]string{
		"":                                 "no Job or CronJob",
		"NAME READY\nj 0/1":                "in.yaml:1: not a Kubernetes object",
		"{kind: Job, metadata: {name: j}}": "Job j has no creationTimestamp",
		"{kind: JobList, items: [{spec: {backoffLimit: x}}]}": "items[0]: Job:",
		"---\n" + aJob + "---\n" + aJob:                       "Job j is in the input twice",
		"---\n" + aJob:                                        "is before the latest time in the input",
	} {
		objects, err := forecast.Read("in.yaml", []byte(input))
		if err == nil {
			_, err = forecast.From(objects, forecast.Options{Now: sim.DefaultStart.Add(-time.Hour)})
		}
		assert.ErrorContains(t, err, want)
	}
}
