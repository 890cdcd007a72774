package forecast_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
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

func objectsOf(c *sim.Cluster) []jobsim.Object {
	return slices.Concat(c.Objects(cronjob.Kind, ""), c.Objects(job.Kind, ""), c.Objects(pod.Kind, ""))
}

// export returns the JSON that kubectl prints for the objects.
func export(t *testing.T, items []jobsim.Object) io.Reader {
	t.Helper()
	data, err := json.Marshal(map[string]any{"apiVersion": "v1", "kind": "List", "items": items})
	require.NoError(t, err)
	return bytes.NewReader(data)
}

// randomJob returns a Job and a workload whose outcomes depend only on the attempt.
func randomJob(r *rand.Rand) (*job.Job, workload.Workload) {
	j := job.New("j", "busybox:1").WithBackoffLimit(r.Int32N(8))
	if r.IntN(3) == 0 {
		j = j.WithRestartPolicy(pod.RestartOnFailure)
	} else {
		j = j.WithRestartPolicy(pod.RestartNever)
	}
	if r.IntN(2) == 0 {
		j = j.WithCompletions(1 + r.Int32N(5)).WithParallelism(1 + r.Int32N(3))
		if r.IntN(2) == 0 {
			j = j.WithCompletionMode(job.Indexed)
			if j.Spec.Template.Spec.RestartPolicy == pod.RestartNever && r.IntN(3) > 0 {
				j = j.WithBackoffLimitPerIndex(r.Int32N(4))
				j.Spec.BackoffLimit = nil
			}
		}
	}
	if r.IntN(4) == 0 {
		j = j.WithActiveDeadlineSeconds(20 + r.Int64N(600))
	}
	if r.IntN(4) == 0 {
		j = j.WithInitContainer("init", "busybox:1")
	}
	if r.IntN(6) == 0 {
		j.Spec.Template.Spec.ActiveDeadlineSeconds = new(10 + r.Int64N(100))
	}
	if r.IntN(6) == 0 {
		j = j.WithSidecar("sidecar", "busybox:1")
	}
	seed, failures, longest := r.Uint64(), 0.3+0.7*r.Float64(), []int{30, 120, 900}[r.IntN(3)]
	return j, workload.Func(func(a workload.Attempt) workload.Outcome {
		r := rand.New(rand.NewPCG(seed, uint64((a.Index+1)<<24|a.Replica<<16|a.Run<<8|len(a.Container))))
		o := workload.Outcome{After: time.Duration(3+r.IntN(longest)) * time.Second, Hang: a.Container == "sidecar"}
		if r.Float64() < failures && (a.Container != "init" || r.IntN(3) == 0) {
			o.ExitCode = 1
		}
		return o
	})
}

// TestForecastMatchesTheRestOfTheRun cuts random runs at random instants.
func TestForecastMatchesTheRestOfTheRun(t *testing.T) {
	for seed := range slow.Sample(40, 10_000) {
		r := rand.New(rand.NewPCG(seed, 0))
		j, w := randomJob(r)
		whole, err := sim.RunJob(j, w)
		require.NoError(t, err)
		// The workload depends on the order of the pods, which only their names show within one second.
		c, err := sim.New(sim.Config{Workload: w, NumberedPods: true})
		require.NoError(t, err)
		require.NoError(t, c.Create(j))
		require.NoError(t, c.RunFor(time.Duration(r.Int64N(int64(whole.Duration)))))

		f, err := forecast.Read(forecast.Options{Now: c.Now(), Workload: w}, export(t, objectsOf(c)))
		require.NoError(t, err, "seed %d", seed)
		end := f.Jobs[0]
		about := fmt.Sprintf("seed %d at %s:\n%s\n%s", seed, c.Elapsed(), f, whole)
		assert.Equal(t, []any{whole.Status, whole.Reason, whole.Pods}, []any{outcomeOf(end).Status, outcomeOf(end).Reason, c.Result("", "j").Pods + end.NewPods}, about)
		assert.Equal(t, whole.Restarts, c.Result("", "j").Restarts+end.NewRestarts, about)
		assert.WithinDuration(t, c.Start().Add(whole.Duration), outcomeOf(end).End, 2*time.Second, about)
		if next := f.Jobs[0].Next; !next.IsZero() {
			before := c.Result("", "j")
			require.NoError(t, c.RunUntil(func(c *sim.Cluster) bool {
				after := c.Result("", "j")
				return after.Pods > before.Pods || after.Restarts > before.Restarts || after.Status != sim.JobRunning
			}), about)
			assert.WithinDuration(t, c.Now(), next, 2*time.Second, about)
		}
	}
}

// A liveness probe kills every run. The forecast gets no workload, and starts at each minute after the probe first fails.
func TestForecastOfRepeatedProbeKills(t *testing.T) {
	w := workload.Outcome{Hang: true, Health: &workload.Health{UnhealthyAfter: time.Second}, Term: &workload.Termination{Ignore: true}}
	for _, test := range []struct {
		delay, period, limit int32
		until                time.Duration
	}{
		{delay: 120, period: 30, limit: 6},
		{delay: 120, period: 30, limit: 8},
		{delay: 15, period: 10, limit: 6},
		{delay: 30, period: 30, limit: 8, until: 13 * time.Minute}, // later, throttled events hide how often the probe has failed
	} {
		j := job.New("j", "app:1").WithRestartPolicy(pod.RestartOnFailure).WithBackoffLimit(test.limit)
		probe := fmt.Appendf(nil, `{"tcpSocket": {"port": 80}, "initialDelaySeconds": %d, "periodSeconds": %d}`, test.delay, test.period)
		require.NoError(t, json.Unmarshal(probe, &j.Spec.Template.Spec.Containers[0].LivenessProbe))
		whole, err := sim.RunJob(j, w)
		require.NoError(t, err)
		c, err := sim.New(sim.Config{Workload: w})
		require.NoError(t, err)
		require.NoError(t, c.Create(j))
		require.NoError(t, c.RunFor(time.Duration(test.delay)*time.Second))
		for c.Elapsed()+time.Minute < cmp.Or(test.until, whole.Duration) {
			require.NoError(t, c.RunFor(time.Minute))
			objects := objectsOf(c)
			for _, e := range c.Events("") {
				objects = append(objects, &e)
			}
			f, err := forecast.Read(forecast.Options{Now: c.Now()}, export(t, objects))
			require.NoError(t, err)
			assert.WithinDuration(t, c.Start().Add(whole.Duration), f.Jobs[0].End, 2*time.Second, "%+v at %s", test, c.Elapsed())
		}
	}
}

// troubledRun starts a random Job whose pods fail in several ways, and which may lack an object, a
// quota, an image or a node.
func troubledRun(t *testing.T, r *rand.Rand) *sim.Cluster {
	j, base := randomJob(r)
	spec := &j.Spec.Template.Spec
	failure := workload.MustParseRun([]string{"exit 1", "exit 42", "oomKilled"}[r.IntN(3)])
	config := sim.Config{NumberedPods: true, Workload: workload.Func(func(a workload.Attempt) workload.Outcome {
		o := base.Run(a)
		if end := failure.Run(a); o.ExitCode != 0 {
			o.ExitCode, o.Reason = end.ExitCode, end.Reason
		}
		return o
	})}
	switch r.IntN(12) {
	case 0:
		spec.Extra, config.Missing = &pod.ExtraSpec{ServiceAccountName: "absent"}, []sim.Reference{{Kind: "ServiceAccount", Name: "absent"}}
	case 1:
		spec.Extra = &pod.ExtraSpec{}
		require.NoError(t, json.Unmarshal([]byte(`[{"name": "v", "secret": {"secretName": "absent"}}]`), &spec.Extra.Volumes))
		require.NoError(t, json.Unmarshal([]byte(`{"name": "j", "image": "busybox:1", "volumeMounts": [{"name": "v", "mountPath": "/v"}]}`), &spec.Containers[0]))
		config.Missing = []sim.Reference{{Kind: "Secret"}}
	case 2:
		require.NoError(t, json.Unmarshal([]byte(`{"name": "j", "image": "busybox:1", "envFrom": [{"configMapRef": {"name": "absent"}}]}`), &spec.Containers[0]))
		config.Missing = []sim.Reference{{Kind: "ConfigMap"}}
	case 3, 4:
		config.Quotas = []sim.PodQuota{{Name: "q", Pods: r.IntN(3)}}
	case 5:
		config.Workload = workload.MustParseRun("imageCannotBePulled")
	case 6:
		spec.NodeSelector = map[string]string{"kubernetes.io/hostname": "other"}
	}
	c, err := sim.New(config)
	require.NoError(t, err)
	require.NoError(t, c.Create(j))
	return c
}

// causePhrases find the words that name a cause, without the counts, times and pod names around them.
var causePhrases = []string{
	`(init )?container \w+ exited with code \d+`, `(init )?container \w+ ran out of memory`, `exceeded its own activeDeadlineSeconds`,
	`waiting for a node [^\n]*`, `waiting for image [^\n]*`, `waiting to start [^\n]*`, `waiting in ContainerCreating for a volume [^\n]*`,
	`exceeded quota`, `serviceaccount "\w+" not found`,
}

var causePhrase = regexp.MustCompile("(?i)" + strings.Join(causePhrases, "|"))

func causesIn(text string) []string {
	return causePhrase.FindAllString(strings.ToLower(strings.ReplaceAll(text, "their own", "its own")), -1)
}

// TestCauseMatchesTheSimulation cuts random runs, also after their end, and gives the forecast no workload.
func TestCauseMatchesTheSimulation(t *testing.T) {
	kinds, phrases := map[string]int{}, map[string]bool{}
	for seed := range slow.Sample(80, 10_000) {
		r := rand.New(rand.NewPCG(seed, 1))
		c := troubledRun(t, r)
		require.NoError(t, c.RunFor(time.Duration(r.Int64N(int64(time.Minute<<r.IntN(8))))))
		f := checkCause(t, c, fmt.Sprint("seed ", seed), false)
		kinds[causeIn(f).Kind]++
		for _, phrase := range causesIn(f.String()) {
			phrases[phrase] = true
		}
	}
	found := strings.Join(slices.Sorted(maps.Keys(phrases)), "\n")
	for _, pattern := range causePhrases {
		assert.Regexp(t, "(?i)"+pattern, found, "nothing matched this phrase, so it is not compared")
	}
	for _, kind := range []string{"Exited", "OOMKilled", "PodDeadline", "FailedCreate", "FailedMount", "CannotStart", "ImagePull", "Unschedulable"} {
		assert.Positive(t, kinds[kind], kind)
	}
}

// No random run is overdue. This Job was refused so often that the controller drops the event of a later refusal.
func TestCauseOfARefusalWithoutAnEvent(t *testing.T) {
	c, err := sim.New(sim.Config{Workload: workload.MustParseRun("succeed after 1s")})
	require.NoError(t, err)
	noPods := &policy.ResourceQuota{ObjectMeta: jobsim.ObjectMeta{Name: "q"}, Spec: policy.QuotaSpec{Hard: pod.ResourceList{"pods": "0"}}}
	require.NoError(t, c.Create(noPods))
	require.NoError(t, c.Create(job.New("j", "busybox:1").WithCompletions(2)))
	require.NoError(t, c.RunFor(61*time.Minute)) // one event gets through every five minutes, and the last one was just now
	require.NoError(t, c.Delete(policy.KindResourceQuota, "default", "q", jobsim.DeleteOptions{}))
	require.NoError(t, c.RunUntil(func(c *sim.Cluster) bool { return c.Result("", "j").Pods == 1 }))
	require.NoError(t, c.Create(noPods))
	require.NoError(t, c.RunFor(2*time.Minute))
	f := checkCause(t, c, "second refusal", true)
	assert.True(t, f.Jobs[0].Overdue, f)
	assert.Contains(t, f.String(), "The controller may be down, or its pods refused.")
}

// checkCause returns a forecast for the Job in c. It compares the forecast's causes with the simulation's causes.
// If isCauseHidden is true, the export cannot show the cause, so the forecast need not name it.
func checkCause(t *testing.T, c *sim.Cluster, name string, isCauseHidden bool) *forecast.Forecast {
	objects := objectsOf(c)
	for _, e := range c.Events("") {
		objects = append(objects, &e)
	}
	f, err := forecast.Read(forecast.Options{Now: c.Now()}, export(t, objects))
	require.NoError(t, err, name)
	result, got, cause := c.Result("", "j"), f.Jobs[0], causeIn(f)
	report, explanation := f.String(), result.String()
	about := fmt.Sprintf("%s at %s:\n%s\n\n%s", name, c.Elapsed(), report, explanation)

	simulated, exported := causesIn(explanation), causesIn(report)
	complete := result.Pods == len(c.Objects(pod.Kind, "")) && !isCauseHidden
	if len(result.Explanation) < 9 && !strings.Contains(explanation, "reason") && !strings.Contains(explanation, " cause") { // otherwise it is abridged
		assert.Subset(t, simulated, exported, about)
	}
	if complete && result.Restarts == 0 && !strings.Contains(explanation, "refused to create a pod") && len(simulated) > 0 {
		assert.Contains(t, exported, simulated[0], about)
		assert.NotEmpty(t, cause.Kind, about)
	}
	if got.Overdue { // the controller drops repeated events, so a refusal may not show
		assert.Contains(t, explanation, "refuses to create", about)
	}
	assert.NotRegexp(t, "no back-off|older release", report, about)
	isThrottled := got.AfterFix != nil // such a Job may complete, and TestForecastUnderALastingObstacle checks it
	if got.Finished {
		assert.Equal(t, result.Explanation[0], got.Explanation[0], about)
	} else if slices.Contains([]string{"FailedCreate", "FailedMount", "CannotStart", "ImagePull", "Unschedulable"}, cause.Kind) && !got.IfFixed && !isThrottled {
		assert.NotEqual(t, job.Complete, outcomeOf(got).Status, about)
	}
	return f
}
