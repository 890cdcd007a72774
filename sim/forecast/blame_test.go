package forecast_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/forecast"
	"github.com/jobsim/jobsim/sim/workload"
)

// TestBlameMatchesTheSimulation fails random Jobs by crashes, evictions and deadlines, and exports them with all
// their events. It takes the truth from the revisions of the pods, and not from the simulator's explanation.
func TestBlameMatchesTheSimulation(t *testing.T) {
	reached := map[string]int{}
	for seed := range slow.Sample(70, 10_000) {
		r := rand.New(rand.NewPCG(seed, 2))
		c, truth := disruptedRun(t, r)
		if c.Result("", "j").Status != job.Failed {
			continue
		}
		objects := objectsOf(c)
		for _, e := range c.Events("") {
			objects = append(objects, &e)
		}
		f, err := forecast.Read(forecast.Options{Now: c.Now()}, export(t, objects))
		require.NoError(t, err, "seed %d", seed)
		about := fmt.Sprintf("seed %d:\n%s\n\n%s", seed, f, c.Result("", "j"))

		spec := c.Job("", "j").Spec
		if spec.Template.Spec.RestartPolicy == pod.RestartOnFailure && f.Jobs[0].Reason == job.ReasonBackoffLimitExceeded {
			restartsReachedLimit := truth.restartsAtDecision() >= max(1, *spec.BackoffLimit)
			if strings.Contains(f.String(), "Restarts of its containers used up") {
				reached["restarts are blamed"]++
				assert.True(t, restartsReachedLimit, about)
			} else {
				reached["failed pods are blamed"]++
				assert.Greater(t, len(truth.evicted), int(*spec.BackoffLimit), about)
			}
		}
		if cause := causeIn(f); cause.Pod != "" {
			reached[cause.Kind]++
			assert.True(t, truth.hadTrouble(cause), "%+v in %s", cause, about)
		}
	}
	for _, want := range []string{"restarts are blamed", "failed pods are blamed", "CrashLoop", "Exited", "Deleted", "Running"} {
		assert.Positive(t, reached[want], want)
	}
}

// disruptedRun runs a random Job for less time than events last, and evicts some of its pods. The Job has so few
// pods that Kubernetes drops none of its events.
func disruptedRun(t *testing.T, r *rand.Rand) (*sim.Cluster, *podTruth) {
	width := 1 + r.Int32N(3)
	j := job.New("j", "app:1").WithBackoffLimit(r.Int32N(3)).WithCompletions(width).WithParallelism(width).WithCompletionMode(job.Indexed)
	j = j.WithRestartPolicy([]pod.RestartPolicy{pod.RestartOnFailure, pod.RestartOnFailure, pod.RestartNever}[r.IntN(3)])
	if r.IntN(3) == 0 {
		j = j.WithActiveDeadlineSeconds(600)
	}
	badIndex := r.IntN(int(width) + 1) // the last value is no index
	crash := workload.Outcome{ExitCode: 3, After: time.Duration(10+r.IntN(200)) * time.Second}
	c, err := sim.New(sim.Config{NumberedPods: true, Workload: workload.Func(func(a workload.Attempt) workload.Outcome {
		if a.Index == badIndex {
			return crash
		}
		return workload.Outcome{Hang: true}
	})})
	require.NoError(t, err)
	truth := &podTruth{last: map[string]*pod.Pod{}, ended: map[string]time.Duration{}, evicted: map[string]bool{}}
	c.Watch(truth.observe)
	require.NoError(t, c.Create(j))
	for range r.IntN(4) {
		require.NoError(t, c.RunFor(time.Duration(20+r.IntN(100))*time.Second))
		if active := slices.DeleteFunc(c.Pods(""), func(p *pod.Pod) bool { return !p.IsActive() }); len(active) > 0 {
			name := active[r.IntN(len(active))].Name
			truth.evicted[name] = true
			require.NoError(t, c.EvictByAPI("", name))
		}
	}
	require.NoError(t, c.RunFor(20*time.Minute))
	return c, truth
}

// podTruth records what happened to the pods of one Job. Its maps are keyed by the pod's name.
type podTruth struct {
	last    map[string]*pod.Pod      // the revision with which the pod stopped being active, or else its latest
	ended   map[string]time.Duration // when the pod stopped being active
	evicted map[string]bool
	decided time.Duration // when the Job's failure was decided
}

func (truth *podTruth) observe(e sim.WatchEvent) {
	switch o := e.Object.(type) {
	case *job.Job:
		if truth.decided == 0 && o.Status.IsTrue(job.FailureTarget) {
			truth.decided = e.At
		}
	case *pod.Pod:
		if _, hasEnded := truth.ended[o.Name]; hasEnded {
			return
		}
		truth.last[o.Name] = o
		if !o.IsActive() {
			truth.ended[o.Name] = e.At
		}
	}
}

// restartsAtDecision returns the restarts of the pods that were active when the Job failed.
func (truth *podTruth) restartsAtDecision() (n int32) {
	for name, p := range truth.last {
		if truth.ended[name] < truth.decided || truth.evicted[name] {
			continue
		}
		for status := range p.Status.AllContainers() {
			n += status.RestartCount
		}
	}
	return n
}

// hadTrouble reports whether the pod that the cause names had that trouble.
func (truth *podTruth) hadTrouble(c forecast.Cause) bool {
	status := truth.last[c.Pod].Status.ContainerStatuses[0]
	switch c.Kind {
	case "CrashLoop":
		return status.LastTerminationState.Terminated != nil
	case "Exited":
		return status.State.Terminated != nil && status.State.Terminated.ExitCode == c.ExitCode
	case "Deleted":
		return truth.evicted[c.Pod]
	case "Running": // this explains only a missed deadline
		return status.State.Running != nil && truth.decided >= 600*time.Second
	}
	return false
}
