package forecast_test

import (
	"slices"
	"strings"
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
			"has had 3 failed pods. It gives up at 7 failed pods", "next attempt is due at 00:02:10 (in 25s), 40s after the last failure",
			"fails with exit code 1 after about 20s, as they have so far, the Job fails at 00:12:51 (in 11m6s), after 4 more attempts: BackoffLimitExceeded",
		}},
		"running": {object: never, does: fails, seconds: 75, want: []string{"since 00:01:10", "fails at 00:12:51", "In that case, the next attempt is due at 00:02:10"}},
		"crash loop": {object: onFailure, does: "oomKilled after 20s", seconds: 115, want: []string{
			"3 restarts. It gives up at 6 restarts", "exit code 137 (OOMKilled)", "The next attempt is due at 00:02:30 (in 35s), 40s after", "fails at 00:07:12",
		}},
		"outlasts":      {object: never, does: "fail after 20s, hang", seconds: 300, want: []string{"longer than the runs that failed"}},
		"per index":     {object: perIndex, does: fails, seconds: 55, want: []string{"gives up on an index at 3 failed pods", "FailedIndexes (0,1)"}},
		"mixed":         {object: never.WithCompletions(9), does: "fail after 5s, succeed after 5s", seconds: 35, want: []string{"succeeds after about 5s, as only some have"}},
		"decided":       {object: never.WithActiveDeadlineSeconds(120), does: fails, seconds: 105, want: []string{"already decided: the Job fails at 00:02:00"}},
		"no attempt":    {object: never, does: "hang", seconds: 60, want: []string{"end is unknown", "end is unknown"}},
		"image":         {object: never, does: "imageCannotBePulled", seconds: 60, want: []string{"could not be pulled (ImagePullBackOff: ", "If nothing changes, the Job never ends."}},
		"image fixed":   {object: never, does: "imageCannotBePulled", seconds: 60, do: "succeed", want: []string{"completes at 00:01:01", "if that is fixed now"}},
		"unschedulable": {object: unschedulable, does: "succeed", seconds: 60, want: []string{"Pending for 1m, and is waiting for a node (0/1 nodes", "fails at 00:10:01 (in 9m1s): DeadlineExceeded"}},
		"suspended":     {object: never.WithSuspend(true), does: fails, seconds: 60, want: []string{"Job j is suspended."}},
		"finished":      {object: never, does: "succeed", seconds: 60, want: []string{"Job j completed after 1s: 1 pod succeeded.", "It finished at 2026-01-01T00:00:01Z"}},
		"no limit":      {object: never.WithBackoffLimit(1 << 30), does: fails, seconds: 25, want: []string{"where the simulation stops"}},
		"deleted pod": {object: never, does: fails, seconds: 105, omit: "j-00001", do: "fail x3, succeed after 1s", want: []string{
			"counts 1 finished pod that the input does not have", "next attempt is due at 00:02:10", "completes at 00:02:11",
		}},
		"without pods": {object: never, does: "hang", seconds: 60, omit: pod.Kind, want: []string{"counts 1 active pod", "To export the pods too"}},
		"forbid": {object: cron.WithConcurrencyPolicy(cronjob.ForbidConcurrent), does: fails, seconds: 405, want: []string{
			"skips its run at 00:10:00 (in 3m15s), because concurrencyPolicy is Forbid", "next Job at 00:17:51 (in 11m6s), late for the run of 00:15:00",
		}},
		"forbid, late":      {object: cron.WithConcurrencyPolicy(cronjob.ForbidConcurrent), does: fails, seconds: 750, want: []string{"late for the run of 00:15:00, because"}},
		"replace":           {object: cron.WithConcurrencyPolicy(cronjob.ReplaceConcurrent), does: fails, seconds: 405, want: []string{"is replaced by the next Job of its CronJob at 00:10:00"}},
		"without CronJob":   {object: cron, does: fails, seconds: 405, omit: cronjob.Kind, want: []string{"fails at 00:17:51", "CronJob c is not in the input"}},
		"only CronJob":      {object: cron, does: fails, seconds: 405, omit: job.Kind, want: []string{"starts its next Job at 00:10:00", "assumes that it has ended"}},
		"suspended CronJob": {object: cron.WithSuspend(true), does: fails, seconds: 60, want: []string{"is suspended, so it has no next run"}},
	} {
		t.Run(name, func(t *testing.T) {
			c := clusterAfter(t, test.object, test.does, test.seconds*time.Second)
			objects := slices.DeleteFunc(objectsOf(c), func(o jobsim.Object) bool {
				return o.GetTypeMeta().Kind == test.omit || o.GetObjectMeta().Name == test.omit
			})
			o := forecast.Options{Now: c.Now()}
			if test.do != "" {
				o.Workload = workload.MustParseRun(test.do)
			}
			f, err := forecast.Read(o, export(t, objects))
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
	f, err := forecast.Read(forecast.Options{Now: c.Now(), Workload: w}, export(t, objectsOf(c)))
	require.NoError(t, err)
	require.NoError(t, c.Run())
	assert.Contains(t, f.String(), "Pod j-00001 is terminating")
	assert.Equal(t, 1, f.Jobs[0].NewPods)
	assert.WithinDuration(t, c.Start().Add(c.Result("", "j").Duration), f.Jobs[0].End, 2*time.Second)
}

// The export lacks the CronJob, and the Job's name does not show it either.
func TestARuleForACronJobCoversAJobMadeByHand(t *testing.T) {
	j := job.New("by-hand", "busybox:1").WithBackoffLimit(0)
	c := clusterAfter(t, cronjob.New("backup", "@yearly", j), "hang", 0)
	j.OwnerReferences = append(j.OwnerReferences, c.CronJob("default", "backup").ControllerReference())
	require.NoError(t, c.Create(j))
	require.NoError(t, c.RunFor(time.Minute))
	w := &workload.Script{Rules: []workload.ScriptRule{{Job: "backup", Run: workload.MustParseRun("fail after 10m")}}}
	objects := slices.DeleteFunc(objectsOf(c), func(o jobsim.Object) bool { _, isCronJob := o.(*cronjob.CronJob); return isCronJob })
	f, err := forecast.Read(forecast.Options{Now: c.Now(), Workload: w, AllowUnmatched: true}, export(t, objects))
	require.NoError(t, err)
	assert.Contains(t, f.String(), "With this workload, the Job fails at 00:10:01")
}

// Someone who looks into a failing Job may have run kubectl debug on its pod.
func TestEphemeralContainer(t *testing.T) {
	objects := objectsOf(clusterAfter(t, job.New("j", "busybox:1"), "hang", time.Minute))
	const spec = `{"nodeName": "real", "containers": [{"name": "j", "image": "busybox:1"}], "ephemeralContainers": [{"name": "debugger", "image": "busybox:1"}]}`
	require.NoError(t, objects[1].(*pod.Pod).Spec.UnmarshalJSON([]byte(spec)))
	f, err := forecast.Read(forecast.Options{}, export(t, objects))
	require.NoError(t, err)
	assert.Contains(t, f.String(), "has been running since")
}

func TestOdds(t *testing.T) {
	j := job.New("j", "busybox:1").WithRestartPolicy(pod.RestartNever).WithBackoffLimit(1)
	c := clusterAfter(t, j, "hang", time.Minute)
	w := workload.Chance(0.5, workload.MustParseRun("fail after 2m"), workload.MustParseRun("succeed after 10s"))
	f, err := forecast.Read(forecast.Options{Now: c.Now(), Workload: w}, export(t, objectsOf(c)))
	require.NoError(t, err)
	// The running attempt is too old to succeed, so only the second attempt can.
	assert.InDelta(t, 0.5, f.Jobs[0].Odds.P, 0.05)
	assert.Regexp(t, `probability of [45]\d\.\d% .*\nIn one of the simulations, the Job `, f.String())
}

func TestBadInput(t *testing.T) {
	for input, want := range map[string]string{
		"":                               "empty: must be the output of kubectl get",
		"NAME READY\nj 0/1":              "this is a table",
		"kind: List\nitems: []":          "no Job or CronJob",
		"kind: Job\nmetadata: {name: j}": "use jobsim run",
		`{"kind": "Job", "metadata": {"name": "j"}}`:                                "Job j has no creationTimestamp",
		"kind: JobList\nitems: [{spec: {backoffLimit: x}}]":                         "items[0]: Job:",
		"kind: Job\nmetadata: {name: j, creationTimestamp: '2026-01-01T00:00:00Z'}": "is before the latest time in the input",
	} {
		_, err := forecast.Read(forecast.Options{Now: sim.DefaultStart.Add(-time.Hour)}, strings.NewReader(input))
		assert.ErrorContains(t, err, want)
	}
}

func TestOldExport(t *testing.T) {
	c := clusterAfter(t, job.New("j", "busybox:1").WithRestartPolicy(pod.RestartNever), "fail after 20s", 105*time.Second)
	f, err := forecast.Read(forecast.Options{Now: c.Now().Add(time.Hour)}, export(t, objectsOf(c)))
	require.NoError(t, err)
	assert.Contains(t, f.String(), "lacked a pod for 1h0m15s. That is overdue")
}

// Containers on Windows have exit codes above 255.
func TestLargeExitCode(t *testing.T) {
	objects := objectsOf(clusterAfter(t, job.New("j", "busybox:1").WithRestartPolicy(pod.RestartNever), "fail after 20s", 25*time.Second))
	objects[1].(*pod.Pod).Status.ContainerStatuses[0].State.Terminated.ExitCode = -1073741819
	f, err := forecast.Read(forecast.Options{}, export(t, objects))
	require.NoError(t, err)
	assert.Equal(t, 6, f.Jobs[0].NewPods)
}

// A Job that finished long ago must not stretch the axis.
func TestTimelineOmitsFinishedJobs(t *testing.T) {
	c := clusterAfter(t, job.New("old", "busybox:1"), "succeed after 1m", 24*time.Hour)
	require.NoError(t, c.Create(job.New("new", "busybox:1")))
	require.NoError(t, c.RunFor(10*time.Second))
	f, err := forecast.Read(forecast.Options{Now: c.Now()}, export(t, objectsOf(c)))
	require.NoError(t, err)
	assert.Len(t, f.Timeline.Groups, 1)
	assert.Equal(t, c.Start().Add(24*time.Hour), f.Timeline.Start)
}
