package timeline_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/timeline"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestRunningPodsAreCountedOnce(t *testing.T) {
	for _, j := range []*job.Job{shards, shards.WithSidecar("proxy", "envoy"), shards.WithContainer("other", "app")} {
		c := simtest.New(t, oneMinute, j)
		r := timeline.Record(c)
		require.NoError(t, c.Run())
		assert.Regexp(t, `(?m)^running .* at most 40, average 33$`, textOf(t, r.Picture()))
	}
}

// randomJob returns a Job that may have an init container, a sidecar and a second container, each
// of which sometimes fails. Half of the Jobs have so many pods that a picture counts them.
func randomJob(r *rand.Rand) (*job.Job, workload.Workload) {
	j := job.New("main", "app").WithBackoffLimit(1000).WithCompletions(1 + r.Int32N(4)).WithParallelism(1 + r.Int32N(3))
	for _, option := range []func(){
		func() { j = j.WithCompletions(51 + r.Int32N(10)).WithParallelism(5 + r.Int32N(30)) },
		func() { j = j.WithSidecar("proxy", "envoy") },
		func() { j = j.WithInitContainer("fetch", "curl") },
		func() { j = j.WithContainer("other", "app") },
		func() { j = j.WithRestartPolicy(pod.RestartOnFailure) },
		func() { j = j.WithCompletionMode(job.Indexed) },
		func() { j = j.WithActiveDeadlineSeconds(30 + r.Int64N(600)) },
	} {
		if r.IntN(2) == 0 {
			option()
		}
	}
	work := workload.AfterUniform(5*time.Second, 40*time.Second, workload.Chance(0.1, workload.Fail(), workload.Succeed()))
	sidecar := workload.Chance(0.3, workload.AfterUniform(time.Second, 30*time.Second, workload.Exit(143)), workload.Hang())
	if r.IntN(2) == 0 {
		sidecar = workload.IgnoreTerm(sidecar)
	}
	return j, workload.IfSidecar(sidecar, work)
}

// mostRunningPods returns the largest number of pods in which a container ran at the same time.
func mostRunningPods(runs []sim.ContainerRun) int {
	most := 0
	for _, first := range runs {
		pods := map[string]bool{}
		for _, r := range runs {
			if r.Start <= first.Start && first.Start < r.End {
				pods[r.Pod] = true
			}
		}
		most = max(most, len(pods))
	}
	return most
}

// sidecarEnds counts the sidecar runs that ended before the last other run of their pod, and the rest.
func sidecarEnds(runs []sim.ContainerRun) (crashed, stopped int) {
	workEnd := map[string]time.Duration{}
	for _, r := range runs {
		if r.Container != "proxy" {
			workEnd[r.Pod] = max(workEnd[r.Pod], r.End)
		}
	}
	for _, r := range runs {
		switch {
		case r.Container != "proxy":
		case r.End < workEnd[r.Pod]:
			crashed++
		default:
			stopped++
		}
	}
	return crashed, stopped
}

func TestCountsAgreeWithTheResult(t *testing.T) {
	seen := map[string]bool{}
	for seed := range slow.Sample(60, 300) {
		j, work := randomJob(rand.New(rand.NewPCG(seed, 0)))
		c := simtest.New(t, sim.Config{Seed: seed, Workload: work}, j)
		recorder := timeline.Record(c)
		require.NoError(t, c.Run())
		p, result := recorder.Picture(), c.Result("default", "main")
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			checkRuns(t, p, result)
			checkPods(t, p, result, seen)
			checkSidecars(t, p, result, seen)
		})
	}
	for _, shape := range []string{"counted main", "counted other", "counted proxy", "counted fetch", "restarts", "crashed sidecar", "stopped sidecar"} {
		assert.True(t, seen[shape], "no Job had this shape: %s", shape)
	}
}

// checkRuns checks that each container run has a bar with its container's name, and the summary's number of runs.
func checkRuns(t *testing.T, p *timeline.Picture, result sim.Result) {
	want, got := map[string]int{}, map[string]int{}
	for _, r := range result.Runs {
		want[r.Pod+" "+r.Container]++
	}
	for _, s := range append(spansOf(p, timeline.RunSucceeded), spansOf(p, timeline.RunFailed)...) {
		got[s.Pod+" "+cmp.Or(s.Container, "main")]++
	}
	assert.Equal(t, want, got)
	var total []string
	if result.Restarts > 0 {
		total = []string{strconv.Itoa(len(result.Runs))}
	}
	assert.Equal(t, total, matches(`(\d+) container runs`, p.Groups[0].Summary))
}

// checkPods checks the number of pods, and the rows that count them if the picture has such rows.
func checkPods(t *testing.T, p *timeline.Picture, result sim.Result, seen map[string]bool) {
	assert.Regexp(t, fmt.Sprintf(`; %d pods?\b`, result.Pods), p.Groups[0].Summary)
	seen["restarts"] = seen["restarts"] || result.Restarts > 0
	if len(p.Groups[0].Lanes) <= 50 {
		return
	}
	text := textOf(t, p)
	assert.Regexp(t, fmt.Sprintf(`(?m)^running .* at most %d,`, mostRunningPods(result.Runs)), text)
	if result.Status == job.Complete {
		assert.Regexp(t, fmt.Sprintf(`(?m)^succeeded .* %d in all`, result.Succeeded), text)
	}
	for _, r := range result.Runs {
		seen["counted "+r.Container] = true
	}
}

// checkSidecars checks that a sidecar is drawn as a failure only if it ended before its pod's work.
func checkSidecars(t *testing.T, p *timeline.Picture, result sim.Result, seen map[string]bool) {
	if result.Status != job.Complete { // a deleted pod's sidecar may be stopped between two runs of the work
		return
	}
	shutdown := map[bool]int{}
	for _, s := range spansOf(p, timeline.RunFailed) {
		if s.Container == "proxy" {
			shutdown[s.Shutdown]++
		}
	}
	crashed, stopped := sidecarEnds(result.Runs)
	assert.Equal(t, crashed, shutdown[false], "crashed")
	assert.Equal(t, stopped, shutdown[true], "stopped")
	seen["crashed sidecar"] = seen["crashed sidecar"] || crashed > 0
	seen["stopped sidecar"] = seen["stopped sidecar"] || stopped > 0
}
